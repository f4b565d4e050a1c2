package io.skerry.metadata.command.session;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Releases what others wait for in the session of an unreachable client: a batch of its locks or,
/// if it has none, its claims on leaving placement group members. Allocations and outcomes remain,
/// so the client can resume (ADR 0039). Outcome: 1 if locks remain, otherwise 0.
public record ExpireSession(long session) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    if (!EndSession.releaseLocks(state, session)) {
      state.get(Session.key(session)).ifPresent(row -> state.put(row.withBlockedGroups(List.of())));
    }
    return Outcome.done(
        state.get(Session.key(session)).filter(row -> row.locks() > 0).isPresent() ? 1L : 0L);
  }
}
