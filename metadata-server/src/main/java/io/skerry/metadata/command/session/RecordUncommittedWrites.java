package io.skerry.metadata.command.session;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Records the placement groups in which a session has uncommitted chunks on a node that is being
/// removed from the group. The removal waits until the session commits them (ADR 0017).
///
/// @param groups replaces the previous list
public record RecordUncommittedWrites(Caller caller, long session, List<Integer> groups)
    implements Command {
  public RecordUncommittedWrites {
    groups = List.copyOf(groups);
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    state.put(state.get(Session.key(session)).orElseThrow().withBlockedGroups(groups));
    return Outcome.done();
  }
}
