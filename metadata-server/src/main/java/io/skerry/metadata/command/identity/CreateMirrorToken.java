package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.CommandProperties;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.cluster.MirrorGrant;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.MirrorAccount;
import java.util.Optional;

/// Stores a mirror token whose identity may link later namespaces to the same partner (ADR 0073).
/// Until the upgrade is finalized, it is an ordinary token. Outcome: that of `token`.
///
/// @param sponsored present if a mirror service asks, which passes on its own grant
public record CreateMirrorToken(CreateToken token, Optional<MirrorGrant> sponsored)
    implements ClientCommand {
  @Override
  public CommandProperties properties() {
    return token.properties();
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    if (sponsored.isPresent()) {
      requireNoOtherService(state);
    }
    Outcome outcome = token.execute(state);
    if (state.hasFormat(FormatLevel.RELEASE_0_2)) {
      int next = (int) state.counter(Counter.Kind.NAMESPACE, 0) + 1;
      MirrorGrant grant = sponsored.orElse(new MirrorGrant(next, Optional.empty()));
      state.put(state.get(Token.key(token.hash())).orElseThrow().withGrant(grant));
    }
    return outcome;
  }

  /// An unexpired token reserves the namespace, so that a service and its standby do not each
  /// obtain one side of the link.
  private void requireNoOtherService(Overlay state) throws RejectedException {
    String namespace = namespaceOf(token.name());
    long nowMillis = token.expiresAtMillis() - MirrorGrant.SPONSORED_TTL.toMillis();
    if (state.scanAll(Token.all()).stream()
        .filter(it -> it.grant().sponsor().isPresent() && it.expiresAtMillis() > nowMillis)
        .anyMatch(it -> namespaceOf(it.name()).equals(namespace))) {
      throw new RejectedException(
          ErrorCode.LOCKED, "Another attempt to link /" + namespace + " began within a minute");
    }
  }

  private static String namespaceOf(String account) {
    return MirrorAccount.parse(account).orElseThrow().namespace();
  }
}
