package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Revokes share links that have expired or lost their target. Idempotent.
public record EndLinks(long nowMillis, List<RowKey<Credential>> links) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    for (RowKey<Credential> key : links) {
      state.get(key).ifPresent(link -> CredentialRules.revoke(state, link, nowMillis));
    }
    return Outcome.done();
  }
}
