package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.session.Lock;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.lock.FileLocks;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;

/// Releases an owner's locks in a range, even if the file no longer exists. Outcome: the number of
/// locks that the owner still holds on the file, the session's fencing token or 0 if it has ended.
public record ReleaseLocks(
    Caller caller, int namespace, InodeId inode, Lock.Owner owner, Lock.Range range)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.CLEANUP, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, owner.session());
    FileLocks.Remaining remaining =
        new FileLocks(state, namespace, inode).release(state, owner, range);
    return Outcome.done((long) remaining.locks(), remaining.fencingToken());
  }
}
