package io.skerry.metadata.command.session;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import java.util.List;

/// Notes in which placement groups the members that leave are to wait for the commits of a session
/// (ADR 0104). Outcome: nothing.
///
/// @param groups all of them, in place of those before
public record AwaitSession(Caller caller, long session, List<Integer> groups) implements Command {
  public AwaitSession {
    groups = List.copyOf(groups);
  }

  @Override
  public Outcome decide(Overlay state) throws RejectedException {
    ChunkAllocation.requireSession(state, caller, session);
    state.put(state.get(Session.key(session)).orElseThrow().withAwaitedIn(groups));
    return new Outcome.Done(List.of(), List.of());
  }
}
