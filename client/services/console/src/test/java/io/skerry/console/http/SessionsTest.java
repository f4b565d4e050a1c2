package io.skerry.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class SessionsTest {
  private static final Browser BROWSER = new Browser("", InetAddress.getLoopbackAddress());

  private final Routes routes = new Routes();
  private Instant now = Instant.EPOCH;
  private final Sessions sessions = new Sessions(routes, () -> now);
  private final String session = sessions.logIn(sessions.newLoginToken(), BROWSER);

  @Test
  void loginTokensAndSessionsExpire() {
    String login = sessions.newLoginToken();
    now = now.plus(Duration.ofMinutes(9));
    assertTrue(sessions.canLogIn(login));
    now = now.plus(Duration.ofMinutes(1));
    assertThrows(ApiException.class, () -> sessions.logIn(login, BROWSER));
    assertEquals(routes, sessions.open(session).routes());
    now = Instant.EPOCH.plus(Duration.ofHours(12));
    assertThrows(ApiException.class, () -> sessions.open(session));
  }

  @Test
  void unusedLoginTokensAreBounded() {
    String oldest = sessions.newLoginToken();
    for (int i = 0; i < TokenStore.MAX_TOKENS; i++) {
      assertTrue(sessions.canLogIn(sessions.newLoginToken()));
    }
    assertFalse(sessions.canLogIn(oldest));
  }
}
