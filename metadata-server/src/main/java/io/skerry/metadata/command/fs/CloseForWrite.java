package io.skerry.metadata.command.fs;

import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.command.Effect;
import io.skerry.metadata.command.SpaceUse;
import io.skerry.metadata.command.WritingSession;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.InodeId;
import java.util.List;

/// Closes write handles on other users' files, which need not exist any more. The session loses
/// write access with the last close. Opens are counted, so a close may arrive after the file was
/// reopened (ADR 0007).
///
/// @param inodes one element per open to close
public record CloseForWrite(Caller caller, long session, int namespace, List<InodeId> inodes)
    implements NamespaceCommand {
  public CloseForWrite {
    inodes = List.copyOf(inodes);
  }

  @Override
  public CommandProperties properties() {
    return new CommandProperties(Effect.CLEANUP, SpaceUse.FREES, WritingSession.NONE);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    for (InodeId inode : inodes) {
      Allocation handle = Allocation.handle(session, namespace, inode);
      int opens = state.get(handle.key()).map(Allocation::openCount).orElse(0);
      if (opens == 1) {
        state.delete(handle.key());
      } else if (opens > 1) {
        state.put(handle.withOpenCount(opens - 1));
      }
    }
    return Outcome.done();
  }
}
