package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.RevokeUnregisteredNode;
import io.skerry.metadata.model.account.Credential;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// Redeems a join token. Fails with TOKEN_REFUSED if it is unknown, expired or was redeemed by
/// another applicant. The same applicant may retry until the token expires, in case the response
/// was lost.
///
/// @param applicant SHA-256 of the public key for the certificate
/// @param hostName describes the new device, unless the token does
@SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
public record RedeemToken(byte[] hash, byte[] applicant, long nowMillis, String hostName)
    implements Command {
  /// Number of rows after the redeemed token that are checked for expiry. Hashes are uniformly
  /// distributed, so every row is checked eventually.
  private static final int MAX_SWEPT = 100;

  /// Creates a command for an applicant that gave no host name.
  public RedeemToken(byte[] hash, byte[] applicant, long nowMillis) {
    this(hash, applicant, nowMillis, "");
  }

  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    Optional<Token> token =
        state.get(Token.key(hash)).filter(row -> row.isRedeemableBy(applicant, nowMillis));
    if (token.isEmpty()) {
      throw new RejectedException(
          ErrorCode.TOKEN_REFUSED,
          "The join token is unknown, already used or expired; ask an administrator for a new one");
    }
    if (token.get().use().isPresent()) {
      return Outcome.done();
    }
    state.put(token.get().usedBy(new Token.Use(applicant, nowMillis)));
    if (token.get().role() == Role.MIRROR && state.get(User.key(token.get().name())).isEmpty()) {
      state.put(User.mirror(token.get().name(), token.get().grant().laterNamespacesFrom()));
    }
    if (token.get().deviceKey().isPresent()) {
      state.put(device(token.get()));
    }
    deleteExpired(state, token.get(), nowMillis);
    return Outcome.done();
  }

  private Credential device(Token token) {
    return new Credential(
        token.deviceId(),
        token.role(),
        token.name(),
        nowMillis,
        Credential.NEVER,
        token.terms().withDefaultNote(CredentialRules.isValidNote(hostName) ? hostName : ""),
        Credential.Device.of(HexFormat.of().formatHex(applicant)));
  }

  static void deleteExpired(Overlay state, Token redeemed, long nowMillis) {
    List<Token> tokens = state.scan(Token.all().after(redeemed.key()), MAX_SWEPT);
    // A redeemed token is the only record that an unregistered server has a certificate.
    List<Token> retained =
        RevokeUnregisteredNode.unregisteredTokens(
            state, tokens.stream().filter(it -> it.use().isPresent()).toList());
    for (Token other : tokens) {
      if (other.expiresAtMillis() <= nowMillis && !retained.contains(other)) {
        state.delete(other.key());
      }
    }
  }
}
