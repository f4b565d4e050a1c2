package io.skerry.metadata.rules.conversion;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.state.Overlay;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;

/// Until the conversion, a tree in the trash has the ACL entries of the shares as they were when it
/// was deleted. Restoring it must not bring back what has been withdrawn since.
public final class RestoredEntries {
  /// The limit of format level 1. Bounds the time for which the commit loop is blocked.
  private static final int MAX_ENTRIES = 2_000;

  private RestoredEntries() {}

  /// Updates a tree that has just returned from the trash.
  public static void update(Overlay state, RowKey<Inode> restored, long nowNanos) {
    Inode root = state.get(restored).orElseThrow();
    Namespace namespace = state.get(Namespace.key(root.namespace())).orElseThrow();
    if (namespace.roles().shares().isEmpty()) {
      return;
    }
    LegacyShares legacy = new LegacyShares(namespace);
    List<Inode> above = InodeConverter.path(state, namespace.id(), root.parent());
    Deque<List<Inode>> pending = new ArrayDeque<>();
    pending.add(extended(legacy, above, root));
    for (int left = MAX_ENTRIES; !pending.isEmpty(); ) {
      List<Inode> path = pending.remove();
      Inode inode = state.get(path.getLast().key()).orElseThrow();
      if (inode.sharing().offer() == Sharing.Offer.INHERITED) {
        Inode limited =
            EntryAccess.of(state, inode)
                .withoutWithdrawn(ShareEntries.of(legacy, path, true), true)
                .applyTo(state, inode);
        if (!limited.equals(inode)) {
          state.put(FileKeys.markExposedIfRestricted(inode, limited).withCtime(nowNanos));
        }
      }
      if (inode.children() > 0 && left > 0) {
        for (Dentry entry : state.scan(Dentry.of(namespace.id(), inode.id()), left)) {
          pending.add(extended(legacy, path, state.get(entry.childKey()).orElseThrow()));
          left--;
        }
      }
    }
  }

  /// Returns the shared directories of a path, followed by an entry of its last directory.
  private static List<Inode> extended(LegacyShares legacy, List<Inode> path, Inode entry) {
    return Stream.concat(path.stream().filter(it -> !legacy.at(it).isEmpty()), Stream.of(entry))
        .toList();
  }
}
