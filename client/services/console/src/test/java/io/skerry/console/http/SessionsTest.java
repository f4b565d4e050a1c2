package io.skerry.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private static final Download FILE = new Download("file", target -> target.open(0));

  private Instant now = Instant.EPOCH;
  private final Sessions sessions = new Sessions(() -> now);
  private final String session = sessions.logIn(sessions.newLoginToken()).orElseThrow();

  @Test
  void ticketsLoginTokensAndSessionsExpire() {
    String login = sessions.newLoginToken();
    String ticket = sessions.newTicket(session, FILE);
    now = now.plus(Duration.ofMinutes(1));
    assertEquals(Optional.empty(), sessions.redeem(ticket));
    assertTrue(sessions.canLogIn(login));
    now = now.plus(Duration.ofMinutes(9));
    assertEquals(Optional.empty(), sessions.logIn(login));
    assertTrue(sessions.isValid(session));
    now = Instant.EPOCH.plus(Duration.ofHours(12));
    assertFalse(sessions.isValid(session));
  }

  @Test
  void ticketWorksOnceAndEndsWithItsSession() {
    String used = sessions.newTicket(session, FILE);
    String unused = sessions.newTicket(session, FILE);
    assertFalse(sessions.isValid(used));
    assertEquals(Optional.of(FILE), sessions.redeem(used));
    assertEquals(Optional.empty(), sessions.redeem(used));
    sessions.logOut(session);
    assertEquals(Optional.empty(), sessions.redeem(unused));
  }

  @Test
  void unusedTicketsAreBounded() {
    String oldest = sessions.newTicket(session, FILE);
    for (int i = 0; i < TokenStore.MAX_TOKENS; i++) {
      sessions.newTicket(session, FILE);
    }
    assertEquals(Optional.empty(), sessions.redeem(oldest));
  }
}
