package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Signs a browser out. The credentials that were created in it remain.
public record EndBrowserSession(RowKey<Credential> session, long nowMillis) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    state
        .get(session)
        .ifPresent(
            row -> new CredentialTree(state).end(state, CredentialTree.signOut(row), nowMillis));
    return Outcome.done();
  }
}
