package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Removes an empty directory. Outcome: inode ID, trash sequence number or 0.
public record RemoveDirectory(long nowNanos, Caller caller, FileTarget target)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    PathWalk walk = new PathWalk(state, caller);
    PathWalk.Slot slot = walk.resolveSlot(target, ErrorCode.INVALID_ARGUMENT);
    Dentry entry = slot.requireEntry();
    Inode child = walk.inode(entry);
    Permissions.requireRemovable(state, caller, slot.directory(), child);
    FileTypeChecks.requireDirectory(child);
    if (child.children() > 0) {
      throw new RejectedException(ErrorCode.DIRECTORY_NOT_EMPTY);
    }
    long number = new Trash(state, nowNanos).remove(caller, entry, child);
    return Outcome.done(child.id().value(), number);
  }
}
