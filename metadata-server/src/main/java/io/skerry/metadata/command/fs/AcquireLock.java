package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.lock.FileLocks;
import io.skerry.metadata.rules.lock.LockRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.FileTypeChecks;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;

/// Acquires a lock unless another owner holds a conflicting one. Atomically replaces the owner's
/// existing locks in the range, so reacquiring succeeds. Outcome: inode ID, fence, the session's
/// fencing token.
public record AcquireLock(Caller caller, FileTarget target, LockRequest request)
    implements NamespaceCommand {
  @Override
  public CommandProperties properties() {
    Effect effect = request.exclusive() ? Effect.FILE_CHANGE : Effect.READ;
    return new CommandProperties(effect, SpaceUse.USES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, request.owner().session());
    NamespaceRole role = request.exclusive() ? NamespaceRole.WRITER : NamespaceRole.READER;
    Inode file = FileTypeChecks.requireRegular(new PathWalk(state, caller).lookUp(target, role));
    FileLocks.requirePermission(state, caller, target, file, request);
    FileLocks locks = new FileLocks(state, file.namespace(), file.id());
    if (!locks.conflicts(request).isEmpty()) {
      throw new RejectedException(ErrorCode.LOCKED);
    }
    long fence = state.next(Counter.Kind.FENCE, 0);
    long fencingToken = locks.grant(state, request, fence);
    return Outcome.done(file.id().value(), fence, fencingToken);
  }
}
