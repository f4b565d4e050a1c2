package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.Optional;

/// Signs a browser out. The credentials that were created in it remain.
public record EndBrowserSession(RowKey<Credential> session, long nowMillis) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    Optional<Credential> row = state.get(session);
    if (row.isPresent()) {
      CredentialRules.revoke(state, row.get(), nowMillis);
      CredentialRules.remember(state, row.get().name(), List.of(row.get()), nowMillis);
    }
    return Outcome.done();
  }
}
