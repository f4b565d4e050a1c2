package io.skerry.client.auth;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.transport.security.AccessToken;
import io.skerry.transport.security.MutualTls;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/// Acting for a user by an access token. The certificate that the token is exchanged for ends
/// within an hour; clients ask here for the present one, which is renewed at half its life.
public final class TokenLogin {
  private static final Duration RENEWAL_TIMEOUT = Duration.ofSeconds(10);

  /// A refusal is mostly for good, but a server's clock may have been wrong.
  private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofMinutes(1);

  private TokenCertificate certificate;
  private long sinceNanos;
  private long sinceMillis;
  private Supplier<Optional<String>> successors = Optional::empty;

  /// By the texts of tokens, as of System.nanoTime().
  private final Map<String, Long> refusedUntilNanos = new HashMap<>();

  private TokenLogin(TokenCertificate first) {
    take(first);
  }

  /// Exchanges a token for the first time.
  ///
  /// @param text from `skerry token create access` or `ClusterAdmin.createAccessToken`
  /// @throws SkerryException TOKEN_REFUSED if it is expired or revoked, UNAVAILABLE if no server
  ///   answered
  public static TokenLogin begin(String text, Duration timeout) throws SkerryException {
    AccessToken token;
    try {
      token = AccessToken.parse(text);
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()), e);
    }
    return new TokenLogin(TokenCertificate.of(token, timeout));
  }

  private void take(TokenCertificate next) {
    certificate = next;
    sinceNanos = System.nanoTime();
    sinceMillis = System.currentTimeMillis();
  }

  /// Goes on with another token of the same user and cluster as soon as there is one.
  ///
  /// @param source of the newest token; asked every few seconds
  public synchronized void follow(Supplier<Optional<String>> source) {
    successors = source;
  }

  /// The token, for whoever shall act for the user, too; a secret.
  public synchronized String text() {
    return certificate.token().text();
  }

  /// The token's id, by which it is revoked.
  public synchronized String id() {
    return certificate.id();
  }

  /// Whom the token acts for.
  public synchronized String user() {
    return certificate.token().user();
  }

  public synchronized String cluster() {
    return certificate.token().place().cluster();
  }

  /// gRPC addresses of metadata servers, host:port.
  public synchronized List<String> servers() {
    return certificate.servers();
  }

  /// When the token ends.
  public synchronized Instant ends() {
    return certificate.tokenEnds();
  }

  /// Returns the current credentials without renewing them.
  public synchronized MutualTls tls() {
    return certificate.tls();
  }

  /// The certificate to use from now on, exchanged for a new one when it is time. Without an answer
  /// the old one stays until the next question.
  public synchronized MutualTls renewed() {
    Optional<AccessToken> successor = successor().filter(this::worthOffering);
    if (successor.isPresent()) {
      exchange(successor.get());
    } else if (!certificate.last() && due() && worthOffering(certificate.token())) {
      exchange(certificate.token());
    }
    return certificate.tls();
  }

  private Optional<AccessToken> successor() {
    try {
      return successors
          .get()
          .filter(text -> !text.equals(text()))
          .map(AccessToken::parse)
          .filter(next -> next.user().equals(user()) && next.place().cluster().equals(cluster()));
    } catch (IllegalArgumentException e) {
      return Optional.empty(); // it is no token; the present one serves as long as it can
    }
  }

  private boolean worthOffering(AccessToken token) {
    Long until = refusedUntilNanos.get(token.text());
    return until == null || until - System.nanoTime() <= 0;
  }

  private void exchange(AccessToken token) {
    refusedUntilNanos.values().removeIf(until -> until - System.nanoTime() <= 0);
    try {
      take(TokenCertificate.of(token, RENEWAL_TIMEOUT));
    } catch (SkerryException e) {
      // Calls fail with the service's words as soon as the old certificate is refused.
      if (e.errorCode() == ErrorCode.TOKEN_REFUSED) {
        refusedUntilNanos.put(token.text(), System.nanoTime() + PAUSE_AFTER_REFUSAL.toNanos());
      }
    }
  }

  /// By either clock: one stands still while a machine sleeps, the other may be set back.
  private boolean due() {
    Duration half = certificate.life().dividedBy(2);
    return System.nanoTime() - sinceNanos >= half.toNanos()
        || System.currentTimeMillis() - sinceMillis >= half.toMillis();
  }

  @Override
  public synchronized String toString() {
    return "TokenLogin[" + certificate.token() + ']';
  }
}
