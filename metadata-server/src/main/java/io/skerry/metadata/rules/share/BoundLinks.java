package io.skerry.metadata.rules.share;

import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.permission.Ancestry;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Ends the share links of what is deleted, so that restoring it publishes nothing.
public final class BoundLinks {
  private BoundLinks() {}

  /// Returns an inode without its links.
  public static Inode ended(Inode inode) {
    return inode.sharing().links().isEmpty()
        ? inode
        : inode.withSharing(inode.sharing().withLinks(List.of()));
  }

  /// Ends the links into a tree that has just returned from the trash. They were out of reach
  /// there, because deleting a tree changes only its root.
  public static void endBelow(Overlay state, Inode root) {
    if (root.children() == 0) {
      return;
    }
    int namespace = root.namespace();
    for (ShareIndex row : state.scanAll(ShareIndex.of(namespace, ShareIndex.Kind.LINK))) {
      Ancestry.of(state, namespace, new InodeId(row.inode()), ShareCoverage.MAX_DEPTH)
          .filter(it -> it.contains(root.id()))
          .ifPresent(it -> state.put(ended(it.inode())));
    }
  }
}
