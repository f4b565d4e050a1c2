package io.skerry.console.http;

import java.time.Duration;
import java.time.InstantSource;

/// The login tokens and sessions of a personal console, which all have the same endpoints. They are
/// in memory, so that signing in needs no server. Thread-safe.
public final class Sessions implements Authenticator {
  /// How long an unused login token is valid.
  public static final Duration LOGIN_LIFETIME = Duration.ofMinutes(10);

  private static final Duration SESSION_LIFETIME = Duration.ofHours(12);

  private final TokenStore<Routes> logins;
  private final TokenStore<Routes> sessions;
  private final Routes routes;

  public Sessions(Routes routes, InstantSource clock) {
    this.routes = routes;
    logins = new TokenStore<>(LOGIN_LIFETIME, clock);
    sessions = new TokenStore<>(SESSION_LIFETIME, clock);
  }

  /// Returns a secret that can be exchanged for one session.
  public String newLoginToken() {
    return logins.issue(routes);
  }

  /// Returns whether a login token is unused and has not expired.
  public boolean canLogIn(String loginToken) {
    return logins.find(loginToken).isPresent();
  }

  @Override
  public String logIn(String loginToken, Browser browser) {
    return logins
        .take(loginToken)
        .map(sessions::issue)
        .orElseThrow(
            () -> ApiException.noSession("This login link has expired or was already used"));
  }

  @Override
  public Access open(String token) {
    Routes found =
        sessions.find(token).orElseThrow(() -> ApiException.noSession("Your session has ended"));
    return () -> found;
  }

  @Override
  public void logOut(String token) {
    sessions.take(token);
  }
}
