package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.client.internal.transport.PartnerCall;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/// Authenticates with an access token; pass it to `ClientConfig.ofToken`. Thread-safe.
public final class TokenLogin extends Login {
  private final String user;
  private volatile Supplier<Optional<String>> tokenSource = Optional::empty;

  private TokenLogin(String user, JoinToken credential, Duration timeout) throws SkerryException {
    super(
        credential,
        () -> JoinKey.create().pair(),
        (it, key, millis) -> JoinCall.forToken(user, it, key, millis),
        timeout);
    this.user = user;
  }

  /// Exchanges a token for its first certificate.
  ///
  /// @param text a token from `skerry token create access` or `ClusterAdmin.createAccessToken`
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException INVALID_ARGUMENT if the token is malformed; TOKEN_REFUSED if it is
  ///   expired or revoked; UNAVAILABLE if no server responds
  public static TokenLogin login(String text, Duration timeout) throws SkerryException {
    AccessToken token = parse(text);
    return new TokenLogin(token.user(), token.joinToken(), timeout);
  }

  /// Like [#login(String, Duration)], at a mirror partner of the token's cluster.
  public static TokenLogin login(String text, PartnerSite partner, Duration timeout)
      throws SkerryException {
    AccessToken token = parse(text);
    JoinToken credential = PartnerCall.address(partner, token.joinToken().secret());
    return new TokenLogin(token.user(), credential, timeout);
  }

  @Override
  public TokenLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    TokenLogin there = login(text(), partner, timeout);
    there.tokenSource = () -> tokenSource.get().filter(this::isOwn).map(there::readdress);
    return there;
  }

  private static AccessToken parse(String text) throws SkerryException {
    try {
      return AccessToken.parse(text);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  /// Enables token rotation: switches to a new token for the same user and cluster when `source`
  /// supplies one.
  ///
  /// @param source supplies the newest token; polled every few seconds
  public void setTokenSource(Supplier<Optional<String>> source) {
    tokenSource = source;
  }

  @Override
  JoinToken newestCredential() {
    Optional<String> text = tokenSource.get().filter(this::isOwn);
    return text.isPresent() ? AccessToken.parse(text.get()).joinToken() : credential();
  }

  private boolean isOwn(String text) {
    try {
      AccessToken token = AccessToken.parse(text);
      return token.user().equals(user) && token.joinToken().cluster().equals(cluster());
    } catch (IllegalArgumentException e) {
      return false; // malformed; keep the current token
    }
  }

  /// Returns a token that a mirror link has carried here, with this cluster's address.
  private String readdress(String text) {
    String secret = AccessToken.parse(text).joinToken().secret();
    return new AccessToken(user, credential().withSecret(secret)).text();
  }

  /// Returns the current token, which is a secret.
  public String text() {
    return new AccessToken(user, credential()).text();
  }

  /// Returns the token's public ID, used to revoke it.
  public String id() {
    return reply().getTokenId();
  }

  /// Returns the user that the token authenticates as.
  public String user() {
    return user;
  }
}
