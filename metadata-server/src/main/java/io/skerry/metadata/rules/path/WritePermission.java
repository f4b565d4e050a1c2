package io.skerry.metadata.rules.path;

import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// The right to change the content of a file that a target names.
///
/// @param session that asks; 0: none
public record WritePermission(Caller caller, FileTarget target, long session) {
  /// Refuses whom the file's mode refuses. But whoever has it open for writing goes on, whatever
  /// its mode is now, as in a commit.
  public void require(Overlay state, Inode file) throws RejectedException {
    if (!hasOpen(state, file)) {
      Permissions.require(state, caller, file, Permissions.WRITE);
    }
  }

  private boolean hasOpen(Overlay state, Inode file) {
    if (!target.opened().toWrite()) {
      return false;
    }
    Allocation handle = Allocation.handle(session, file.namespace(), file.id());
    return Permissions.ownerOrSuperuser(caller, file) || state.get(handle.key()).isPresent();
  }
}
