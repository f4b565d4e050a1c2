package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.WritePermission;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Sets the size of a file. Outcome: inode ID, version.
///
/// @param session the requesting session; 0 if none
public record Truncate(long nowNanos, Caller caller, FileTarget target, long size, long session)
    implements NamespaceCommand {
  /// Creates a command for a caller without an open handle.
  public Truncate(long nowNanos, Caller caller, FileTarget target, long size) {
    this(nowNanos, caller, target, size, 0);
  }

  @Override
  public CommandProperties properties() {
    SpaceUse space = size == 0 ? SpaceUse.FREES : SpaceUse.USES;
    return new CommandProperties(Effect.FILE_CHANGE, space, WritingSession.ifOpen(target, session));
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (size < 0 || size > CommitFile.MAX_FILE_BYTES) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    new WritePermission(caller, target, session).require(state, file);
    Inode truncated = file.withOwnership(Permissions.afterWrite(caller, file.ownership()));
    if (size < file.size()) {
      new FileContent(state, file, nowNanos).removeRange(size, Long.MAX_VALUE);
    }
    if (size == file.size()) {
      truncated =
          truncated.withTimes(new Inode.Times(file.times().atimeNanos(), nowNanos, nowNanos));
    } else {
      truncated = truncated.withContent(state.versionFloor(truncated), size, nowNanos, nowNanos);
    }
    state.put(truncated);
    return Outcome.done(truncated.id().value(), truncated.version());
  }
}
