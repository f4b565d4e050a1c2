package io.skerry.metadata.rules.permission;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.NamespaceRole;

/// The one rule for deleting permanently: only a file's owner, an owner of the namespace or an
/// administrator may. In a home directory or bucket, its owner counts as an owner of the namespace.
/// The rule adds to the permission that an ordinary deletion needs.
public record PurgeRights(StateReader state, Caller caller, int namespace) {
  /// Returns whether the caller may purge everybody's files in a live or deleted directory.
  public boolean coversAll(InodeId directory) {
    return caller.isRoot()
        || state
            .get(Namespace.key(namespace))
            .filter(it -> Permissions.userRole(caller, it) == NamespaceRole.OWNER)
            .isPresent()
        || TreeOwnership.isHost(state, caller, namespace, directory);
  }

  /// Returns whether the caller may purge an entry of a directory, with all that is below it.
  ///
  /// @param history whether the file versions below it are purged too
  /// @throws RejectedException RETRY while a large tree is being read
  public boolean covers(InodeId directory, Inode entry, boolean history) throws RejectedException {
    return coversAll(entry.isDirectory() && directory.equals(InodeId.ROOT) ? entry.id() : directory)
        || ownsAll(entry, history);
  }

  /// Like [#covers], for the caller's ownership alone.
  public boolean ownsAll(Inode entry, boolean history) throws RejectedException {
    return entry.ownership().uid() == caller.uid()
        && (!entry.isDirectory() || TreeSurvey.owners(state, caller, entry, history).size() == 1);
  }

  /// Requires [#covers], including the versions.
  public void require(InodeId directory, Inode entry) throws RejectedException {
    if (!covers(directory, entry, /* history= */ true)) {
      throw denial();
    }
  }

  public static RejectedException denial() {
    return Denials.denied(
        "only a file's owner, the namespace's owner or an administrator may delete it permanently");
  }
}
