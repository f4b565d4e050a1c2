package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.Sharing;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.TokenScope;
import java.util.List;
import java.util.Optional;

/// The further limits of a caller that holds a share link. The link's file or directory is the root
/// of all its paths.
///
/// @param id the ID of the credential
/// @param file the name that a file had when its link was created, by which visitors address it;
///   empty for a directory
public record LinkScope(String id, Optional<Name> file) {
  private static final int MAX_COPIES = 256;

  /// Returns the inode that the link publishes; empty once that has been deleted.
  ///
  /// @param scope that of the credential, which decides for a link of format level 1 until it is
  ///   bound
  public Optional<Inode> target(StateReader state, int namespace, TokenScope scope) {
    if (areBound(state, namespace)) {
      return boundTarget(state, namespace);
    }
    InodeId directory = new InodeId(scope.directory());
    Optional<RowKey<Inode>> key =
        file.isEmpty()
            ? Optional.of(Inode.key(namespace, directory))
            : state
                .get(Dentry.key(namespace, directory, file.get()))
                .filter(it -> it.type() == FileType.REGULAR)
                .map(Dentry::childKey);
    return key.flatMap(state::get).filter(it -> it.links() > 0);
  }

  /// A mirror can leave an earlier copy of the target in a deleted tree, which keeps its binding.
  private Optional<Inode> boundTarget(StateReader state, int namespace) {
    var range = ShareIndex.of(namespace, ShareIndex.Kind.LINK, Sharing.Link.idOf(id));
    List<ShareIndex> rows = state.scan(range, MAX_COPIES);
    return rows.reversed().stream()
        .flatMap(it -> state.get(it.inodeKey()).stream())
        .filter(it -> it.links() > 0 && it.isDirectory() == file.isEmpty())
        .filter(it -> rows.size() == 1 || hasPath(state, it))
        .findFirst();
  }

  private static boolean hasPath(StateReader state, Inode inode) {
    InodeId directory = inode.isDirectory() ? inode.id() : new InodeId(inode.parent());
    return Ancestry.of(state, inode.namespace(), directory, Permissions.MAX_DEPTH).isPresent();
  }

  /// Returns the link as the inode stores it, if the inode is its target.
  public Optional<Sharing.Link> binding(Inode inode) {
    return inode.sharing().link(Sharing.Link.idOf(id));
  }

  /// Returns whether the inodes of a namespace record their links.
  public static boolean areBound(StateReader state, int namespace) {
    return state.counter(Counter.Kind.LINKS_BOUND, namespace) != 0;
  }
}
