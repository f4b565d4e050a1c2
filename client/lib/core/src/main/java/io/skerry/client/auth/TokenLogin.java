package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.PartnerSite;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Authenticates with an access token; pass it to `ClientConfig.ofToken`. The token is exchanged
/// for a certificate that expires within an hour and is renewed at half its lifetime. Thread-safe.
public final class TokenLogin implements Login {
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(10);

  /// A rejection is usually permanent, but may be caused by a wrong server clock.
  private static final Duration REJECTION_BACKOFF = Duration.ofMinutes(1);

  private TokenCertificate certificate;
  private long issuedAtNanos;
  private long issuedAtMillis;
  private Supplier<Optional<String>> tokenSource = Optional::empty;

  /// Earliest retry of each rejected token, in `System.nanoTime()` units.
  private final Map<String, Long> retryAtNanos = new HashMap<>();

  private TokenLogin(TokenCertificate first) {
    install(first);
  }

  /// Exchanges a token for its first certificate.
  ///
  /// @param text a token from `skerry token create access` or `ClusterAdmin.createAccessToken`
  /// @param timeout maximum time to wait for a response
  /// @throws SkerryException INVALID_ARGUMENT if the token is malformed; TOKEN_REFUSED if it is
  ///   expired or revoked; UNAVAILABLE if no server responds
  public static TokenLogin login(String text, Duration timeout) throws SkerryException {
    return new TokenLogin(TokenCertificate.of(parse(text), timeout));
  }

  /// Like [#login(String, Duration)], at a mirror partner of the token's cluster.
  public static TokenLogin login(String text, PartnerSite partner, Duration timeout)
      throws SkerryException {
    AccessToken token = parse(text);
    JoinToken address = PartnerAddress.of(partner, token.joinToken().secret());
    return new TokenLogin(TokenCertificate.of(new AccessToken(token.user(), address), timeout));
  }

  @Override
  public TokenLogin at(PartnerSite partner, Duration timeout) throws SkerryException {
    TokenLogin there = login(text(), partner, timeout);
    Supplier<Optional<String>> source;
    synchronized (this) {
      source = tokenSource;
    }
    there.setTokenSource(() -> source.get().map(there::withOwnAddress));
    return there;
  }

  private synchronized String withOwnAddress(String text) {
    AccessToken token = AccessToken.parse(text);
    JoinToken own = certificate.token().joinToken();
    String secret = token.joinToken().secret();
    var address = new JoinToken(own.cluster(), own.caFingerprint(), own.servers(), secret);
    return new AccessToken(token.user(), address).text();
  }

  private static AccessToken parse(String text) throws SkerryException {
    try {
      return AccessToken.parse(text);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
  }

  private void install(TokenCertificate next) {
    certificate = next;
    issuedAtNanos = System.nanoTime();
    issuedAtMillis = System.currentTimeMillis();
  }

  /// Enables token rotation: switches to a new token for the same user and cluster when `source`
  /// supplies one.
  ///
  /// @param source supplies the newest token; polled every few seconds
  public synchronized void setTokenSource(Supplier<Optional<String>> source) {
    tokenSource = source;
  }

  /// Returns the current token, which is a secret.
  public synchronized String text() {
    return certificate.token().text();
  }

  /// Returns the token's public ID, used to revoke it.
  public synchronized String id() {
    return certificate.id();
  }

  /// Returns the user that the token authenticates as.
  public synchronized String user() {
    return certificate.token().user();
  }

  @Override
  public synchronized String cluster() {
    return certificate.token().joinToken().cluster();
  }

  @Override
  public synchronized List<String> servers() {
    return certificate.servers();
  }

  /// Returns the token's expiry time.
  @Override
  public synchronized Instant expiresAt() {
    return certificate.tokenExpiresAt();
  }

  @Override
  public synchronized MutualTls tls() {
    return certificate.tls();
  }

  @Override
  public synchronized MutualTls renewIfDue() {
    Optional<AccessToken> replacement = replacementToken().filter(this::mayTry);
    if (replacement.isPresent()) {
      exchange(replacement.get());
    } else if (!certificate.last() && isRenewalDue() && mayTry(certificate.token())) {
      exchange(certificate.token());
    }
    return certificate.tls();
  }

  private Optional<AccessToken> replacementToken() {
    try {
      return tokenSource
          .get()
          .filter(text -> !text.equals(text()))
          .map(AccessToken::parse)
          .filter(
              next -> next.user().equals(user()) && next.joinToken().cluster().equals(cluster()));
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // malformed; keep the current token
    }
  }

  private boolean mayTry(AccessToken token) {
    Long until = retryAtNanos.get(token.text());
    return until == null || until - System.nanoTime() <= 0;
  }

  private void exchange(AccessToken token) {
    retryAtNanos.values().removeIf(until -> until - System.nanoTime() <= 0);
    try {
      install(TokenCertificate.of(token, RENEWAL_TIMEOUT));
    } catch (SkerryException e) {
      // Not reported here: requests fail with the server's error once the old certificate is
      // rejected.
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        retryAtNanos.put(token.text(), System.nanoTime() + REJECTION_BACKOFF.toNanos());
      }
    }
  }

  /// Checks both clocks: the monotonic clock stops during suspend, and the wall clock can be set
  /// back.
  private boolean isRenewalDue() {
    Duration half = certificate.ttl().dividedBy(2);
    return System.nanoTime() - issuedAtNanos >= half.toNanos()
        || System.currentTimeMillis() - issuedAtMillis >= half.toMillis();
  }

  @Override
  public synchronized String toString() {
    return "TokenLogin[" + certificate.token() + ']';
  }
}
