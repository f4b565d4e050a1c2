package io.skerry.sync.internal.engine.failover;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/// Finds the remote renames that a device had not seen when the remote side moved to a mirror.
/// Without inode IDs, a file is recognized by its size and time, and a directory by such a file.
final class RenameMatcher {
  private RenameMatcher() {}

  /// Returns a base whose remote entry has the ID and stamp of `found`.
  static Entries bound(Entries base, Entry found) {
    Entry old = base.remote();
    return base.with(Side.REMOTE, found.withAttributes(old.attributes()).withDigest(old.digest()));
  }

  /// Binds the bases of renamed entries to their destinations, so that they are planned as moves.
  static void bind(Map<String, Item> items) {
    Set<String> taken = new HashSet<>();
    match(items, taken, item -> TreePath.name(item.path()));
    match(items, taken, item -> "");
  }

  /// Pairs the files whose size, time and `name` are unique on both sides of the rename.
  private static void match(
      Map<String, Item> items, Set<String> taken, Function<Item, String> name) {
    Map<String, List<Item>> departed = new HashMap<>();
    Map<String, List<Item>> arrived = new HashMap<>();
    for (Item item : items.values()) {
      Entry file = item.hasBase() ? item.base().remote() : item.on(Side.REMOTE);
      long mtime = file.attributes().mtime();
      if (file.isFile()
          && !file.hasCoarseTime()
          && (item.hasBase() ? hasDeparted(item) : !taken.contains(item.path()))) {
        (item.hasBase() ? departed : arrived)
            .computeIfAbsent(
                file.size() + " " + mtime + " " + name.apply(item), key -> new ArrayList<>())
            .add(item);
      }
    }
    departed.forEach((key, from) -> {
      List<Item> to = arrived.getOrDefault(key, List.of());
      if (from.size() == 1 && to.size() == 1) {
        bind(items, taken, from.get(0).path(), to.get(0).path());
      }
    });
  }

  private static boolean hasDeparted(Item item) {
    return item.base().remote().isUnbound() && item.on(Side.REMOTE).isAbsent();
  }

  private static void bind(Map<String, Item> items, Set<String> taken, String from, String to) {
    Item source = items.get(from);
    Item target = items.get(to);
    if (source != null
        && target != null
        && hasDeparted(source)
        && !target.hasBase()
        && taken.add(to)) {
      items.put(
          from, new Item(from, bound(source.base(), target.on(Side.REMOTE)), source.current()));
      if (TreePath.name(from).equals(TreePath.name(to))) {
        bind(items, taken, TreePath.parent(from), TreePath.parent(to));
      }
    }
  }
}
