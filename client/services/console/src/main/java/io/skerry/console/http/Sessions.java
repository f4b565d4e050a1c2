package io.skerry.console.http;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;

/// Login tokens, sessions and download tickets, all in memory. Thread-safe.
public final class Sessions {
  /// How long an unused login token is valid.
  public static final Duration LOGIN_LIFETIME = Duration.ofMinutes(10);

  private static final Duration SESSION_LIFETIME = Duration.ofHours(12);
  private static final Duration TICKET_LIFETIME = Duration.ofMinutes(1);

  private record Ticket(String session, Download download) {}

  private final TokenStore<Boolean> logins;
  private final TokenStore<Boolean> sessions;
  private final TokenStore<Ticket> tickets;

  public Sessions(InstantSource clock) {
    logins = new TokenStore<>(LOGIN_LIFETIME, clock);
    sessions = new TokenStore<>(SESSION_LIFETIME, clock);
    tickets = new TokenStore<>(TICKET_LIFETIME, clock);
  }

  /// Returns a secret that can be exchanged for one session.
  public String newLoginToken() {
    return logins.issue(true);
  }

  /// Returns whether a login token is unused and has not expired.
  public boolean canLogIn(String loginToken) {
    return logins.find(loginToken).isPresent();
  }

  Optional<String> logIn(String loginToken) {
    return logins.take(loginToken).map(sessions::issue);
  }

  boolean isValid(String session) {
    return sessions.find(session).isPresent();
  }

  void logOut(String session) {
    sessions.take(session);
  }

  String newTicket(String session, Download download) {
    return tickets.issue(new Ticket(session, download));
  }

  Optional<Download> redeem(String ticket) {
    return tickets.take(ticket).filter(it -> isValid(it.session())).map(Ticket::download);
  }
}
