package io.skerry.metadata.command.fs;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.rules.chunk.FileKeys;
import io.skerry.metadata.rules.inode.AttributeChange;
import io.skerry.metadata.rules.inode.Trash;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;

/// Changes the mode, owner, group or timestamps. Outcome: the inode ID.
public record SetAttributes(long nowNanos, Caller caller, FileTarget target, AttributeChange change)
    implements NamespaceCommand {
  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    Inode before = new PathWalk(state, caller).resolve(target);
    Inode.Ownership owned = withMode(before, withOwner(before, before.ownership()));
    Inode after =
        FileKeys.guarded(before, before.withOwnership(owned)).withTimes(times(state, before));
    if (!change.isEmpty()) {
      boolean rights = !owned.equals(before.ownership());
      state.put((rights ? Trash.marked(state, after) : after).touched(nowNanos));
    }
    return Outcome.done(before.id().value());
  }

  private Inode.Ownership withOwner(Inode inode, Inode.Ownership owned) throws RejectedException {
    if (change.uid().isEmpty() && change.gid().isEmpty()) {
      return owned;
    }
    Permissions.requireOwner(caller, inode);
    int uid = change.uid().orElse(owned.uid());
    int gid = change.gid().orElse(owned.gid());
    if (uid < 0 || gid < 0) {
      throw new RejectedException(ErrorCode.INVALID_ARGUMENT, "IDs must not be negative");
    }
    if (uid != owned.uid()) {
      requireSuperuser("Only an administrator may change a file's owner");
    }
    if (gid != owned.gid() && !caller.in(gid)) {
      requireSuperuser("Only an administrator may set a group that the owner is not in");
    }
    int mode = inode.directory() ? owned.mode() : Permissions.withoutSetId(caller, owned);
    return new Inode.Ownership(uid, gid, mode);
  }

  private Inode.Ownership withMode(Inode inode, Inode.Ownership owned) throws RejectedException {
    if (change.mode().isEmpty()) {
      return owned;
    }
    Permissions.requireOwner(caller, inode);
    if (inode.type() == FileType.SYMBOLIC_LINK) {
      throw new RejectedException(
          ErrorCode.NOT_SUPPORTED, "Permissions cannot be set on a symbolic link");
    }
    int mode = Permissions.granted(caller, change.mode().getAsInt(), owned.gid());
    return new Inode.Ownership(owned.uid(), owned.gid(), mode);
  }

  private Inode.Times times(Overlay state, Inode inode) throws RejectedException {
    if (change.atimeNow() && change.mtimeNow()) {
      if (!Permissions.ownerOrSuperuser(caller, inode)) {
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

  private void requireSuperuser(String otherwise) throws RejectedException {
    if (!caller.superuser()) {
      throw new RejectedException(ErrorCode.NOT_PERMITTED, otherwise);
    }
  }
}
