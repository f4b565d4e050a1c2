package io.skerry.metadata.command.fs;

import static io.skerry.metadata.state.RejectedException.invalid;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Offers;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.share.LockoutCheck;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.PosixId;

/// Changes the mode, owner, group or timestamps. Outcome: the inode ID.
public record SetAttributes(long nowNanos, Caller caller, FileTarget target, AttributeChange change)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode before = new PathWalk(state, caller).resolve(target);
    Inode.Ownership ownership = withMode(before, withOwner(before, before.ownership()));
    Inode after =
        FileKeys.markExposedIfRestricted(before, before.withOwnership(ownership))
            .withTimes(times(state, before));
    if (!change.isEmpty()) {
      boolean permissionsChanged = !ownership.equals(before.ownership());
      if (permissionsChanged) {
        var lockout = new LockoutCheck(state, caller);
        lockout.requireRestrictable(after, lockout.access(before));
      }
      Inode changed = permissionsChanged ? Trash.withWatermark(state, after) : after;
      state.put(
          (permissionsChanged || change.mode().isPresent()
                  ? new Offers(state, caller).offeredInPlace(changed)
                  : changed)
              .withCtime(nowNanos));
    }
    return Outcome.done(before.id().value());
  }

  private Inode.Ownership withOwner(Inode inode, Inode.Ownership ownership)
      throws RejectedException {
    if (change.uid().isEmpty() && change.gid().isEmpty()) {
      return ownership;
    }
    Permissions.requireOwner(caller, inode);
    int uid = change.uid().orElse(ownership.uid());
    int gid = change.gid().orElse(ownership.gid());
    if (uid == PosixId.INVALID || gid == PosixId.INVALID) {
      throw invalid(PosixId.RULE);
    }
    Permissions.requireChown(caller, ownership, uid, gid);
    int mode = inode.isDirectory() ? ownership.mode() : Permissions.withoutSetId(caller, ownership);
    return ownership.withOwner(uid, gid).withMode(mode);
  }

  private Inode.Ownership withMode(Inode inode, Inode.Ownership ownership)
      throws RejectedException {
    if (change.mode().isEmpty()) {
      return ownership;
    }
    Permissions.requireOwner(caller, inode);
    if (inode.type() == FileType.SYMBOLIC_LINK) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, "Permissions cannot be set on a symbolic link");
    }
    int mode = Permissions.modeForChmod(caller, change.mode().getAsInt(), ownership.gid());
    return new Inode.Ownership(ownership.uid(), ownership.gid(), mode);
  }

  private Inode.Times times(Overlay state, Inode inode) throws RejectedException {
    if (change.atimeNow() && change.mtimeNow()) {
      if (!Permissions.isOwnerOrSuperuser(caller, inode)) {
        Permissions.require(state, caller, inode, Permissions.WRITE);
      }
    } else if (change.setsTimes()) {
      Permissions.requireOwner(caller, inode);
    }
    Inode.Times times = inode.times();
    long atime = change.atimeNow() ? nowNanos : change.atimeNanos().orElse(times.atimeNanos());
    long mtime = change.mtimeNow() ? nowNanos : change.mtimeNanos().orElse(times.mtimeNanos());
    return new Inode.Times(atime, mtime, times.ctimeNanos());
  }
}
