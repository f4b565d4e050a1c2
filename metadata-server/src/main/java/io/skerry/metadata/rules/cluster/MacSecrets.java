package io.skerry.metadata.rules.cluster;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.model.keys.MacRotation;
import io.skerry.metadata.model.keys.Secret;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.stream.Stream;

/// Rules for the versions of the MAC secret and the tokens derived from them.
public final class MacSecrets {
  private MacSecrets() {}

  public static MacRotation rotation(StateReader state) {
    return state.get(MacRotation.singletonKey()).orElse(MacRotation.NONE);
  }

  /// Fails with RETRY if this version was retired after the request had used it.
  public static void requireNotRetired(StateReader state, int version) throws RejectedException {
    if (state.scan(Secret.of(Secret.Kind.MAC), 1).stream()
        .anyMatch(oldest -> oldest.version() > version)) {
      throw new RejectedException(ErrorCode.RETRY, "The MAC secret changed during the request");
    }
  }

  /// Returns the unexpired join and access tokens of the secret that is being replaced.
  public static List<Row> oldTokens(StateReader state, long nowMillis) {
    if (!rotation(state).isRunning()) {
      return List.of();
    }
    int previous = state.scan(Secret.of(Secret.Kind.MAC), 1).getFirst().version();
    return Stream.<Row>concat(
            state.scan(Token.all(), Integer.MAX_VALUE).stream()
                .filter(it -> it.macVersion() <= previous && it.expiresAtMillis() > nowMillis),
            state.scanAll(Credential.of(CredentialKind.TOKEN)).stream()
                .filter(it ->
                    it.detail() instanceof Credential.AccessToken token
                        && token.macVersion() <= previous)
                .filter(it -> it.isValidAt(nowMillis) && !it.origin().isImported()))
        .toList();
  }
}
