package io.skerry.console;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.error.SkerryException;
import io.skerry.console.files.VisitorRoutes;
import io.skerry.console.http.ApiException;
import io.skerry.console.http.Authenticator;
import io.skerry.console.http.Browser;
import io.skerry.console.http.Routes;
import io.skerry.proto.types.ErrorCode;
import io.skerry.web.ClientCache;
import io.skerry.web.ConcurrencyLimit;
import io.skerry.web.Work;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.eclipse.jetty.http.HttpStatus;

/// Admits the visitors of share links, and passes other tokens on to the sessions. All visitors of
/// a link share one client. The cache and the queue are apart from those of sessions, so visitors
/// cannot displace users. Thread-safe.
///
/// A visitor's token is `link.SECRET`. If the link has a password, the visitor logs in with
/// `link.SECRET.PASSWORD`, the password being percent-encoded, and receives another token.
final class LinkVisits implements Authenticator, AutoCloseable {
  private static final String PREFIX = "link.";
  private static final int MAX_CLIENTS = 128;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

  /// Protects the root leader from a flood of invalid links or of passwords.
  private static final int MAX_LEADER_CALLS = 4;

  private final ClientCache<Visit> visits =
      new ClientCache<>(MAX_CLIENTS, IDLE_TIMEOUT, it -> it.link().client().close());
  private final ConcurrencyLimit openings =
      new ConcurrencyLimit(MAX_LEADER_CALLS, LinkVisits::busy);
  private final ConcurrencyLimit unlockings =
      new ConcurrencyLimit(MAX_LEADER_CALLS, LinkVisits::busy);
  private final ConsoleGateway gateway;
  private final Authenticator sessions;

  private record Visit(ConsoleGateway.OpenLink link, Routes routes) {}

  private record Use(ClientCache<Visit>.Entry entry) implements Access {
    @Override
    public Routes routes() {
      return entry.client().routes();
    }

    @Override
    public void refused() {
      entry.evict();
    }

    @Override
    public void close() {
      entry.close();
    }
  }

  LinkVisits(ConsoleGateway gateway, Authenticator sessions) {
    this.gateway = gateway;
    this.sessions = sessions;
  }

  @Override
  public String logIn(String loginToken, Browser browser) throws IOException {
    if (!loginToken.startsWith(PREFIX)) {
      return sessions.logIn(loginToken, browser);
    }
    String[] parts = loginToken.split("\\.", 3);
    String password = parts.length < 3 ? "" : URLDecoder.decode(parts[2], StandardCharsets.UTF_8);
    return PREFIX
        + ask(unlockings, () -> gateway.unlockLink(parts[1], password, browser.address()));
  }

  @Override
  public Access open(String token) throws IOException {
    if (!token.startsWith(PREFIX)) {
      return sessions.open(token);
    }
    var cached = visits.find(token);
    if (cached.isPresent()) {
      // With an expired certificate, the client would report an outage.
      if (cached.get().client().link().expires().isAfter(Instant.now())) {
        return new Use(cached.get());
      }
      cached.get().evict();
      cached.get().close();
    }
    var link = ask(openings, () -> gateway.openLink(token.substring(PREFIX.length())));
    Visit created = new Visit(link, new Routes());
    new VisitorRoutes(link).register(created.routes());
    var entry = visits.get(token, () -> created);
    if (!entry.client().equals(created)) {
      link.client().close(); // another request was faster
    }
    return new Use(entry);
  }

  private static SkerryException busy() {
    return new SkerryException(ErrorCode.BUSY, "", "too many links are being opened");
  }

  private static <T> T ask(ConcurrencyLimit limit, Work<T> call) throws IOException {
    try {
      return limit.run(call);
    } catch (SkerryException e) {
      throw switch (e.errorCode()) {
        case NOT_FOUND -> ApiException.noSession("This link has expired or was revoked");
        case TOKEN_REFUSED ->
            new ApiException(HttpStatus.UNAUTHORIZED_401, "PASSWORD_REQUIRED", e.reason());
        case QUOTA_EXCEEDED ->
            new ApiException(
                HttpStatus.TOO_MANY_REQUESTS_429,
                "TOO_MANY_ATTEMPTS",
                "Too many wrong passwords were tried. Wait a minute");
        case INVALID_ARGUMENT -> ApiException.badRequest(e.reason());
        // Other messages name servers, which are of no concern to a visitor.
        default ->
            new ApiException(
                HttpStatus.SERVICE_UNAVAILABLE_503, "UNAVAILABLE", "Try again in a few minutes");
      };
    }
  }

  @Override
  public void logOut(String token) throws IOException {
    if (!token.startsWith(PREFIX)) {
      sessions.logOut(token);
    }
  }

  @Override
  public void close() {
    visits.close();
  }
}
