package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.inode.ExactAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.share.LockoutCheck;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Applies exact attributes to an existing file. Outcome: the inode ID.
public record SetExactAttributes(
    long nowNanos, Caller caller, FileTarget target, ExactAttributes attributes)
    implements ClientCommand.FileChange {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode inode = new PathWalk(state, caller).resolve(target);
    var lockout = new LockoutCheck(state, caller);
    LockoutCheck.Access before = lockout.access(inode);
    lockout.requireRestrictable(attributes.apply(state, caller, inode, nowNanos), before);
    return Outcome.done(inode.id().value());
  }
}
