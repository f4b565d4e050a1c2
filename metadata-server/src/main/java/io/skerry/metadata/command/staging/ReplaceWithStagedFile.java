package io.skerry.metadata.command.staging;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.ContentReplacement;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.path.Precondition;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.BoundLinks;
import io.skerry.metadata.rules.share.Restrictions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/// Atomically makes a staged file's data the content of an existing file (ADR 0033). The file also
/// takes the staged file's key, which fences writers that have it open. Outcome: inode ID, version.
///
/// @param mtimeNanos empty uses the current time
/// @param mode new permission bits, which require ownership instead of write permission
/// @param attributes they also require ownership
/// @param restrictions those of the data's source, which are applied last
/// @param endLinks whether the data is that of another file, which share links must not publish
public record ReplaceWithStagedFile(
    long nowNanos,
    Caller caller,
    StagedTarget staged,
    FileTarget target,
    Precondition expected,
    OptionalLong mtimeNanos,
    OptionalInt mode,
    Optional<ExactAttributes> attributes,
    Restrictions restrictions,
    boolean endLinks)
    implements StagingCommand {

  @Override
  public int namespace() {
    return staged.destination().namespace();
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode file =
        FileTypeChecks.requireRegular(new PathWalk(state, caller).resolve(target.onlyIf(expected)));
    if (target.precondition().isPresent()) {
      target.precondition().get().check(file);
    }
    if (mode.isEmpty() && attributes.isEmpty()) {
      Permissions.require(state, caller, file, Permissions.WRITE);
    }
    if (mtimeNanos.isPresent() || mode.isPresent()) {
      Permissions.requireOwner(caller, file);
    }
    Inode data = staged.resolve(state);
    if (FileKeys.isDestroyed(state, namespace(), data.fileKey())) {
      throw new RejectedException(ErrorCode.KEY_DESTROYED);
    }
    state.delete(staged.key());
    Inode replaced =
        new ContentReplacement(state, nowNanos)
            .replace(file, data)
            .withOwnership(ownership(file.ownership()))
            .withContent(
                state.versionFloor(file), data.size(), mtimeNanos.orElse(nowNanos), nowNanos);
    state.put(replaced);
    if (attributes.isPresent()) {
      replaced = attributes.get().apply(state, caller, replaced, nowNanos);
    }
    state.put(
        restrictions.applyTo(state, caller, endLinks ? BoundLinks.ended(replaced) : replaced));
    return Outcome.done(replaced.id().value(), replaced.version());
  }

  private Inode.Ownership ownership(Inode.Ownership old) {
    return mode.isEmpty()
        ? Permissions.afterWrite(caller, old)
        : new Inode.Ownership(
            old.uid(), old.gid(), Permissions.modeForChmod(caller, mode.getAsInt(), old.gid()));
  }
}
