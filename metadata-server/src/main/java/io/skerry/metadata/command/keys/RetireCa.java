package io.skerry.metadata.command.keys;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.identity.CredentialRules;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.IssuedCredential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import java.util.HexFormat;
import java.util.Set;
import java.util.TreeSet;

/// Ends the overlap: drops the previous CA and every token that was not recorded during the
/// overlap. Does nothing if the rotation is already complete.
///
/// @param certificate the [Secret.Kind#CA_CERTIFICATE] row with only the newest certificate
public record RetireCa(Secret certificate, long nowMillis) implements ClientCommand.Administration {
  @Override
  public Outcome execute(Overlay state) {
    if (state.get(certificate.key()).filter(row -> !row.equals(certificate)).isEmpty()) {
      return Outcome.done();
    }
    state.put(certificate);
    state.delete(Counter.key(Counter.Kind.CA_RETIREMENT, 0));
    Set<String> recorded = new TreeSet<>();
    state.scanAll(IssuedCredential.all()).forEach(row -> recorded.add(row.id()));
    HexFormat hex = HexFormat.of();
    for (Token token : state.scanAll(Token.all())) {
      if (recorded.contains(hex.formatHex(token.hash()))) {
        continue;
      }
      if (token.use().filter(use -> recorded.contains(hex.formatHex(use.key()))).isPresent()) {
        // The row is needed to revoke a server that has a new certificate but has not registered.
        state.put(token.expiringAt(0));
      } else {
        state.delete(token.key());
      }
    }
    for (Credential row : state.scanAll(Credential.of(CredentialKind.TOKEN))) {
      // An imported token pins the CA of its own cluster.
      if (row.origin().isImported()
          || (row.detail() instanceof Credential.AccessToken token
              && recorded.contains(token.hash()))) {
        continue;
      }
      if (row.isValidAt(nowMillis)) {
        CredentialRules.revoke(state, row, nowMillis);
      } else {
        state.delete(row.key());
      }
    }
    // A holder of the old key could have signed in as an administrator.
    state.scanAll(Credential.of(CredentialKind.SESSION)).stream()
        .filter(session -> session.role() != Role.USER)
        .forEach(session -> CredentialRules.revoke(state, session, nowMillis));
    return Outcome.done();
  }
}
