package io.skerry.sync.internal.engine.guard;

import io.skerry.sync.Side;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.plan.Entries;
import io.skerry.sync.internal.plan.Item;
import io.skerry.sync.internal.plan.ItemTree;
import io.skerry.sync.internal.plan.Step;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/// Continues from the base of a folder that was copied together with its state. The copy may be
/// incomplete, or have older files than its state, so each entry of the base remains *unverified*
/// until a pass has found it intact.
public final class CopiedRoot {
  /// Replaces the inode in an unverified entry.
  private static final long UNVERIFIED = -1;

  private CopiedRoot() {}

  /// Marks the base below a directory as unverified.
  public static void markUnverified(SyncState state, String directory) throws IOException {
    for (Map.Entry<String, Entries> child : state.children(directory).entrySet()) {
      Entry old = child.getValue().local();
      state.put(
          child.getKey(),
          unverified(child.getValue(), old.attributes()),
          state.content(child.getKey()));
      if (old.isDirectory()) {
        markUnverified(state, child.getKey());
      }
    }
  }

  /// Returns a base that holds only if the folder has exactly this content: no file is newer.
  public static Entries guessed(Entries base) {
    Attributes attributes = base.local().attributes();
    return unverified(
        base, base.local().isFile() ? attributes.withMtime(Long.MAX_VALUE) : attributes);
  }

  private static Entries unverified(Entries base, Attributes attributes) {
    Entry old = base.local();
    return base.with(
        Side.LOCAL,
        new Entry(old.type(), UNVERIFIED, 0, old.size(), attributes, old.detail(), old.digest()));
  }

  private static boolean isUnverified(Item item) {
    return item.base().local().id() == UNVERIFIED;
  }

  /// Returns whether a destructive step may only reflect a gap in the copy.
  static boolean isMissing(Step step) {
    return step.target() == Side.REMOTE && isUnverified(step.item());
  }

  /// Keeps the side effects of copying from being taken for edits. Other attributes of an intact
  /// entry are not propagated. A different file that is not newer, or lies in a copy that has
  /// nothing in common with the base, loses its base and becomes a conflict.
  public static ItemTree verify(ItemTree tree) {
    List<Item> files =
        tree.all().stream().filter(it -> isUnverified(it) && it.base().local().isFile()).toList();
    boolean unrelated =
        files.stream().allMatch(it -> it.changed(Side.LOCAL))
            && files.stream().anyMatch(it -> it.on(Side.LOCAL).isAbsent());
    return tree.all().stream().anyMatch(CopiedRoot::isUnverified)
        ? new ItemTree(
            tree.all().stream().map(it -> isUnverified(it) ? verify(it, unrelated) : it).toList())
        : tree;
  }

  private static Item verify(Item item, boolean unrelated) {
    Entry agreed = item.base().local();
    Entry found = item.on(Side.LOCAL);
    if (!item.changed(Side.LOCAL)) {
      Entries base = item.base().with(Side.LOCAL, agreed.withAttributes(found.attributes()));
      return new Item(item.path(), base, item.current());
    }
    boolean doubtful =
        agreed.isFile()
            && found.isFile()
            && (unrelated || found.attributes().mtime() <= agreed.attributes().mtime());
    return doubtful ? new Item(item.path(), Entries.ABSENT, item.current()) : item;
  }
}
