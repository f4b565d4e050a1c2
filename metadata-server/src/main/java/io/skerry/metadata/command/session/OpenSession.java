package io.skerry.metadata.command.session;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;

/// Opens a session with this metadata group. Outcome: the session ID.
///
/// @param delegations whether the client will cache metadata
/// @param client see [Session#client]
public record OpenSession(Caller caller, long nowMillis, boolean delegations, String client)
    implements Command {
  /// Creates a command for a client that has not described itself.
  public OpenSession(Caller caller, long nowMillis, boolean delegations) {
    this(caller, nowMillis, delegations, "");
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    long id = state.next(Counter.Kind.SESSION, 0);
    state.put(new Session(id, caller.sessionOwner(), 0, nowMillis, delegations).withClient(client));
    return Outcome.done(id);
  }
}
