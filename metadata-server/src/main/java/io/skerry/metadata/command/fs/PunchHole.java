package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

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

/// Deallocates a byte range, which then reads as zeros. Outcome: inode ID, version.
///
/// @param session the requesting session; 0 if none
/// @param extend whether to grow the file to the end of the range; otherwise the size is unchanged.
///   With an empty range, this extends a file without the risk of truncating concurrent appends
public record PunchHole(
    long nowNanos,
    Caller caller,
    FileTarget target,
    long offset,
    long length,
    long session,
    boolean extend)
    implements NamespaceCommand {

  /// A hole can split an extent, which adds a row.
  @Override
  public CommandProperties properties() {
    return new CommandProperties(
        Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.ifOpen(target, session));
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (offset < 0 || length < (extend ? 0 : 1)) {
      throw invalid("Invalid hole: " + length + " bytes at offset " + offset);
    }
    if (extend && length > CommitFile.MAX_FILE_BYTES - offset) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target));
    new WritePermission(caller, target, session).require(state, file);
    long size = extend ? Math.max(file.size(), offset + length) : file.size();
    if (length == 0 && size == file.size()) {
      return Outcome.done(file.id().value(), file.version());
    }
    long end = length > file.size() - offset ? file.size() : offset + length;
    if (offset < end) {
      new FileContent(state, file, nowNanos).removeRange(offset, end);
    }
    Inode punched =
        file.withOwnership(Permissions.afterWrite(caller, file.ownership()))
            .withContent(state.versionFloor(file), size, nowNanos, nowNanos);
    state.put(punched);
    return Outcome.done(punched.id().value(), punched.version());
  }
}
