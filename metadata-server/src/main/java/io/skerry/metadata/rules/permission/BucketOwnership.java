package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;
import java.util.Optional;

/// Protects the buckets that users create. Everybody is a writer in their namespace, but only in
/// order to create buckets. In another user's bucket, a caller is like the member of a share, whose
/// damage can be undone.
public final class BucketOwnership {
  private BucketOwnership() {}

  /// Returns whether a live or deleted directory is in another user's bucket.
  public static boolean isGuest(
      StateReader state, Caller caller, int namespace, InodeId directory) {
    return !caller.superuser()
        && !directory.equals(InodeId.ROOT)
        && state
            .get(Namespace.key(namespace))
            .filter(it -> it.name().equals(BucketNamespace.NAME))
            .filter(it -> Permissions.userRole(caller, it) != NamespaceRole.OWNER)
            .isPresent()
        && bucket(state, namespace, directory)
            .filter(it -> it.ownership().uid() == caller.uid())
            .isEmpty();
  }

  /// Refuses an irreversible deletion in another user's bucket.
  public static void requireMayPurge(
      StateReader state, Caller caller, int namespace, InodeId directory) throws RejectedException {
    if (isGuest(state, caller, namespace, directory)) {
      throw Denials.denied("only the bucket's owner or an administrator may delete permanently");
    }
  }

  /// Refuses to move an entry out of another user's bucket, to where the caller could purge it.
  ///
  /// @throws RejectedException CROSS_NAMESPACE, which makes `mv` copy and delete instead
  public static void requireMayMove(StateReader state, Caller caller, InodeId from, Inode to)
      throws RejectedException {
    int namespace = to.namespace();
    if (!from.equals(to.id())
        && isGuest(state, caller, namespace, from)
        && !bucket(state, namespace, from)
            .map(Inode::id)
            .equals(bucket(state, namespace, to.id()).map(Inode::id))) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "Cannot move an entry out of another user's bucket; copy and delete it instead");
    }
  }

  /// Returns the top-level directory at or above a directory, if its path is known.
  private static Optional<Inode> bucket(StateReader state, int namespace, InodeId directory) {
    HistoryPermissions locations = new HistoryPermissions(state, Caller.SERVICE);
    Optional<Inode> current = locations.present(namespace, directory);
    for (int depth = 0; depth < Permissions.MAX_DEPTH && current.isPresent(); depth++) {
      long parent = current.get().parent();
      if (parent == InodeId.ROOT.value()) {
        return current;
      }
      current = parent == 0 ? Optional.empty() : locations.present(namespace, new InodeId(parent));
    }
    return Optional.empty();
  }
}
