package io.skerry.metadata.command.staging;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.StagedInode;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;

/// Identifies a staged file in a request.
///
/// @param destination includes the caller's uid, so other users' files cannot be named
/// @param version the data version that the writer's last request created
public record StagedTarget(
    Caller caller, StagedInode.Destination destination, InodeId inode, long version) {
  RowKey<StagedInode> key() {
    return destination.key(inode);
  }

  /// The user's other credentials stage files under the same uid.
  boolean isInScope(StateReader state, Inode file) {
    return new PathWalk(state, caller).isInScope(file, /* open= */ false);
  }

  /// Like [#resolve], and ends the staging. The caller must give the file a name or another owner.
  public Inode take(Overlay state) throws RejectedException {
    Inode file = resolve(state);
    state.delete(key());
    return file;
  }

  /// Returns the file, provided that it is still staged and no other writer has changed it.
  Inode resolve(StateReader state) throws RejectedException {
    Inode file = state.require(state.require(key(), ErrorCode.STALE).inodeKey(), ErrorCode.STALE);
    if (!isInScope(state, file)) {
      throw new RejectedException(ErrorCode.STALE);
    }
    if (file.version() != version) {
      throw new RejectedException(
          ErrorCode.VERSION_CONFLICT, "Another writer has resumed the upload");
    }
    return file;
  }
}
