package io.skerry.metadata.command.share;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.rules.permission.ShareCoverage;
import io.skerry.metadata.rules.share.ShareAcls;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Restores the ACL entries of the enclosing shares on one of the caller's inodes. Does nothing
/// outside a shared directory. Outcome: the inode ID.
///
/// @param keepMask whether the present mask is a deliberate restriction
public record ReapplyShares(long nowNanos, Caller caller, FileTarget target, boolean keepMask)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.FILE_CHANGE, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Inode inode = new PathWalk(state, caller).resolve(target);
    Permissions.requireOwner(caller, inode);
    if (inode.parent() != 0) {
      InodeId directory = inode.isDirectory() ? inode.id() : new InodeId(inode.parent());
      ShareCoverage coverage = ShareCoverage.of(state, inode.namespace(), directory);
      if (coverage.isShared()) {
        var update = new ShareAcls.Update(coverage, coverage.grantees(), List.of(), keepMask);
        var _ = new ShareAcls(state, caller, nowNanos).apply(inode, update);
      }
    }
    return Outcome.done(inode.id().value());
  }
}
