package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Checks permission to modify a file's data.
///
/// @param session the requesting session; 0 if none
public record WritePermission(Caller caller, FileTarget target, long session) {
  /// Requires write permission, unless the caller already has the file open for writing. As with
  /// commits, an open handle survives mode changes.
  public void require(Overlay state, Inode file) throws RejectedException {
    if (!hasOpen(state, file)) {
      Permissions.require(state, caller, file, Permissions.WRITE);
    }
  }

  private boolean hasOpen(Overlay state, Inode file) {
    if (!target.openProof().isForWrite()) {
      return false;
    }
    Allocation handle = Allocation.handle(session, file.namespace(), file.id());
    return Permissions.isOwnerOrSuperuser(caller, file) || state.get(handle.key()).isPresent();
  }
}
