package io.skerry.sync.internal.plan;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.TreePath;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// The items whose base has an inode that is no longer at their path on one side. Several can have
/// the same ID: hard links, and on Windows all entries that were created in one clock tick.
public final class Departures {
  /// Bounds the time to tell entries with one ID apart.
  private static final int MAX_CANDIDATES = 1000;

  private final ItemTree tree;
  private final Side side;
  private final Map<Long, List<Item>> byId = new HashMap<>();

  public Departures(ItemTree tree, Side side) {
    this.tree = tree;
    this.side = side;
    for (Item item : tree.all()) {
      long id = item.base().on(side).id();
      if (id != 0 && id != item.on(side).id()) {
        byId.computeIfAbsent(id, key -> new ArrayList<>()).add(item);
      }
    }
  }

  public List<Item> all() {
    return byId.values().stream().flatMap(List::stream).toList();
  }

  boolean contains(long id) {
    return byId.containsKey(id);
  }

  /// Returns the item at which the entry of `to` was last synchronized; empty if that is unknown or
  /// ambiguous.
  public Optional<Item> originOf(Item to) {
    Entry entry = to.on(side);
    List<Item> candidates = byId.getOrDefault(entry.id(), List.of());
    if (entry.attributes().hasMode() && !candidates.isEmpty()) {
      candidates = List.of(candidates.get(candidates.size() - 1)); // Any name of the inode will do.
    } else if (candidates.size() > MAX_CANDIDATES) {
      return Optional.empty();
    }
    candidates =
        candidates.stream().filter(it -> it.base().on(side).type() == entry.type()).toList();
    if (candidates.isEmpty() && entry.isDirectory() && !entry.attributes().hasMode()) {
      return originOfChildren(to);
    }
    List<Predicate<Item>> evidence =
        List.of(
            from -> from.base().on(side).resembles(entry),
            from -> childNames(from).equals(childNames(to)),
            from -> !Collections.disjoint(childNames(from), childNames(to)),
            from -> TreePath.name(from.path()).equals(TreePath.name(to.path())));
    for (int i = 0; i < evidence.size() && candidates.size() > 1; i++) {
      List<Item> matching = candidates.stream().filter(evidence.get(i)).toList();
      candidates = matching.isEmpty() ? candidates : matching;
    }
    return candidates.size() == 1 ? Optional.of(candidates.get(0)) : Optional.empty();
  }

  /// Recognizes a directory by its entries, because some disks have no stable ID for it. As a new
  /// directory, it would lose the mode that only the other side stores.
  private Optional<Item> originOfChildren(Item to) {
    if (byId.isEmpty() || to.hasBase()) {
      return Optional.empty();
    }
    return tree.children(to.path()).stream()
        .flatMap(child -> originOf(child).stream())
        .findFirst()
        .flatMap(child -> tree.find(TreePath.parent(child.path())))
        .filter(from -> from.on(side).isAbsent() && childNames(from).equals(childNames(to)));
  }

  private Set<String> childNames(Item directory) {
    return tree.children(directory.path()).stream()
        .filter(child -> child.hasBase() || child.on(side).isPresent())
        .map(child -> TreePath.name(child.path()))
        .collect(Collectors.toSet());
  }
}
