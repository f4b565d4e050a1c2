package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Restarts the idle time of a user's browser session, unless that has ended.
public record ExtendSession(RowKey<Credential> session, long nowMillis) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(session)
        .filter(it -> it.isValidAt(nowMillis) && BrowserSessions.isExtensionDue(it, nowMillis))
        .ifPresent(
            it -> state.put(it.expiringAt(nowMillis + BrowserSessions.IDLE_LIFETIME.toMillis())));
    return Outcome.done();
  }
}
