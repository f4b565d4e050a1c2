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
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;

/// Clones a byte range, copy-on-write, into another file or a disjoint range of the same file.
/// Outcome: the target's inode ID and version.
///
/// @param offset start of the range, which must lie entirely within the source
/// @param targetOffset destination offset; the target grows if necessary
/// @param session the requesting session; 0 if none
public record CloneRange(
    long nowNanos,
    Caller caller,
    FileTarget source,
    long offset,
    long length,
    FileTarget target,
    long targetOffset,
    long session)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(
        Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.ifOpen(target, session));
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    source.requireSameNamespace(target);
    PathWalk walk = new PathWalk(state, caller);
    Inode original = FileTypeChecks.requireRegular(walk.resolveToRead(source));
    Permissions.require(state, caller, original, Permissions.READ);
    Inode file = FileTypeChecks.requireRegular(walk.resolve(target));
    new WritePermission(caller, target, session).require(state, file);
    requireRange(original, file);
    new FileContent(state, file, nowNanos).removeRange(targetOffset, targetOffset + length);
    new FileContent(state, original, nowNanos)
        .cloneInto(offset, offset + length, file, targetOffset - offset);
    Inode written =
        file.withOwnership(Permissions.afterWrite(caller, file.ownership()))
            .withContent(
                state.versionFloor(file),
                Math.max(file.size(), targetOffset + length),
                nowNanos,
                nowNanos);
    Restrictions restrictions = Restrictions.ofCopy(state, original, file);
    // Elsewhere a write changes no permissions, as POSIX requires.
    boolean restricts =
        !restrictions.equals(Restrictions.NONE)
            && (file.sharing().isPublished() || ShareCoverage.of(state, file).isShared());
    state.put(restricts ? restrictions.applyTo(state, caller, written) : written);
    return Outcome.done(written.id().value(), written.version());
  }

  private void requireRange(Inode original, Inode file) throws RejectedException {
    if (offset < 0 || length <= 0 || length > original.size() - offset) {
      throw invalid(
          "The source has "
              + original.size()
              + " bytes; cannot clone "
              + length
              + " bytes at offset "
              + offset);
    }
    if (targetOffset < 0 || targetOffset > CommitFile.MAX_FILE_BYTES - length) {
      throw new RejectedException(ErrorCode.FILE_TOO_LARGE);
    }
    if (original.id().equals(file.id()) && Math.abs(targetOffset - offset) < length) {
      throw invalid("The source and target ranges overlap");
    }
  }
}
