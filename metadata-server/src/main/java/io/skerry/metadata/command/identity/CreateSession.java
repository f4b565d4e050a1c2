package io.skerry.metadata.command.identity;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.account.CredentialTerms;
import io.skerry.metadata.model.cluster.Token;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ErrorCode;
import java.nio.charset.StandardCharsets;

/// Redeems a user's join token for a browser session. Fails with TOKEN_REFUSED if the token is
/// unknown, expired or was redeemed for anything else.
///
/// @param hash SHA-256 of the session's secret, in hex
/// @param note describes the browser, unless the token does
@SuppressWarnings("ArrayRecordComponent") // passed through; commands are never compared
public record CreateSession(byte[] tokenHash, String hash, long nowMillis, String note)
    implements Command {
  @Override
  public Outcome execute(Overlay state) throws RejectedException {
    // As text, it cannot equal the hash of a device's key.
    byte[] applicant = hash.getBytes(StandardCharsets.US_ASCII);
    Token token =
        state
            .get(Token.key(tokenHash))
            .filter(it -> it.role().isUser() && it.isRedeemableBy(applicant, nowMillis))
            .orElseThrow(() ->
                new RejectedException(
                    ErrorCode.TOKEN_REFUSED, "This sign-in link has expired or was already used"));
    if (token.use().isPresent()) {
      return Outcome.done();
    }
    // A session ends with the user's own device or browser that signed it in, but outlives an
    // inviter's.
    String creator = token.terms().createdBy();
    boolean own = CredentialRules.deviceOrSession(state, token.name(), creator).isPresent();
    CredentialTerms terms =
        new CredentialTerms(
                token.terms().note(),
                token.terms().scope(),
                own ? creator : "",
                token.terms().origin())
            .withDefaultNote(CredentialRules.isValidNote(note) ? note : "");
    state.put(token.usedBy(new Token.Use(applicant, nowMillis)));
    BrowserSessions.store(
        state, BrowserSessions.row(token.role(), token.name(), hash, terms, nowMillis));
    RedeemToken.deleteExpired(state, token, nowMillis);
    return Outcome.done();
  }
}
