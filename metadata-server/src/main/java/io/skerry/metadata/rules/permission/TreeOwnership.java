package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BucketNamespace;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.HomeNamespace;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.List;
import java.util.Optional;

/// Protects buckets and home directories. Everybody is a writer in their namespaces, but only in
/// order to create such a top-level directory. In another user's, a caller is like the member of a
/// share, whose damage can be undone.
public final class TreeOwnership {
  private TreeOwnership() {}

  /// Returns whether a name in a directory is that of the caller's home directory, which the caller
  /// may create without permission to write to the root. Nobody else can therefore take the name.
  public static boolean isHome(StateReader state, Caller caller, Inode directory, Name name) {
    return directory.id().equals(InodeId.ROOT)
        && name.value().equals(caller.names().user(caller.uid()))
        && state
            .get(Namespace.key(directory.namespace()))
            .filter(it -> it.name().equals(HomeNamespace.NAME))
            .isPresent();
  }

  /// Returns whether a live or deleted directory is in another user's bucket or home directory.
  public static boolean isGuest(
      StateReader state, Caller caller, int namespace, InodeId directory) {
    return !caller.superuser()
        && !directory.equals(InodeId.ROOT)
        && namespace(state, namespace)
            .filter(it -> Permissions.userRole(caller, it) != NamespaceRole.OWNER)
            .isPresent()
        && !ownsTop(state, caller, namespace, directory);
  }

  /// Returns whether this is another user's directory inside the caller's bucket or home directory.
  /// Its mode and ACL do not bind the caller. Otherwise a guest could take the caller's files by
  /// moving them there.
  public static boolean isHostOf(StateReader state, Caller caller, Inode directory) {
    return directory.isDirectory()
        && directory.id().isLive()
        && directory.ownership().uid() != caller.uid()
        && caller.link().isEmpty()
        && isHost(state, caller, directory.namespace(), directory.id());
  }

  /// Returns whether a live or deleted directory is in the caller's bucket or home directory.
  static boolean isHost(StateReader state, Caller caller, int namespace, InodeId directory) {
    return namespace(state, namespace).isPresent() && ownsTop(state, caller, namespace, directory);
  }

  private static Optional<Namespace> namespace(StateReader state, int id) {
    return state
        .get(Namespace.key(id))
        .filter(it -> List.of(BucketNamespace.NAME, HomeNamespace.NAME).contains(it.name()));
  }

  private static boolean ownsTop(
      StateReader state, Caller caller, int namespace, InodeId directory) {
    return top(state, namespace, directory)
        .filter(it -> it.ownership().uid() == caller.uid())
        .isPresent();
  }

  /// Refuses a guest's share or link, which could pass on the owner's files.
  public static void requireMayShare(
      StateReader state, Caller caller, int namespace, InodeId directory) throws RejectedException {
    if (isGuest(state, caller, namespace, directory)) {
      throw RejectedException.notPermitted(
          "Only the owner of this home directory or bucket can share or publish anything in it");
    }
  }

  /// Refuses a guest's move of an entry to where the guest could purge it.
  ///
  /// @throws RejectedException CROSS_NAMESPACE, which makes `mv` copy and delete instead
  public static void requireMayMove(StateReader state, Caller caller, InodeId from, Inode to)
      throws RejectedException {
    int namespace = to.namespace();
    if (!from.equals(to.id())
        && isGuest(state, caller, namespace, from)
        && !top(state, namespace, from)
            .map(Inode::id)
            .equals(top(state, namespace, to.id()).map(Inode::id))) {
      throw new RejectedException(
          ErrorCode.CROSS_NAMESPACE,
          "Cannot move an entry out of another user's bucket or home directory; copy and delete"
              + " it instead");
    }
  }

  /// Returns the top-level directory at or above a directory, if its path is known.
  private static Optional<Inode> top(StateReader state, int namespace, InodeId directory) {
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
