package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.rules.cluster.MacSecrets;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;

/// Ends a phase of a MAC secret rotation. Ending the overlap revokes the tokens derived from the
/// previous secret, because its holder can compute them; many tokens take several commands.
///
/// @param expected the command does nothing if the state has changed
public record AdvanceMacRotation(long nowMillis, MacRotation expected) implements Command {
  private static final int MAX_TOKENS = 1_000;

  @Override
  public Outcome execute(Overlay state) {
    if (!expected.isRunning() || !expected.equals(MacSecrets.rotation(state))) {
      return Outcome.done();
    }
    if (expected.phase() == MacRotation.Phase.DISTRIBUTING) {
      state.put(expected.enter(MacRotation.Phase.OVERLAP, nowMillis));
      return Outcome.done();
    }
    List<Row> tokens = MacSecrets.oldTokens(state, nowMillis);
    tokens.stream().limit(MAX_TOKENS).forEach(token -> revoke(state, token));
    if (tokens.size() <= MAX_TOKENS) {
      state.delete(state.scan(Secret.of(Secret.Kind.MAC), 1).getFirst().key());
      state.put(expected.enter(MacRotation.Phase.DONE, nowMillis));
    }
    return Outcome.done();
  }

  private void revoke(Overlay state, Row row) {
    switch (row) {
      case Credential token -> CredentialRules.revoke(state, token, nowMillis);
      // The row may be the only record of a server's certificate.
      case Token token when token.use().isPresent() -> state.put(token.expiringAt(nowMillis));
      default -> state.delete(row.key());
    }
  }
}
