package io.skerry.metadata.rpc.identity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuessLimiterTest {
  private final GuessLimiter limiter = new GuessLimiter();

  private boolean guess(String address, long second) {
    return limiter.tryAcquire(
        "link", InetAddress.ofLiteral(address).getAddress(), Duration.ofSeconds(second).toNanos());
  }

  @Test
  void oneNetworkThatKeepsGuessingDoesNotLockOutAnother() {
    long admitted = 0;
    for (int second = 0; second < 3_600; second++) {
      admitted += guess("2001:db8::" + Integer.toHexString(second), second) ? 1 : 0;
      if (second % 300 == 0) {
        assertTrue(guess("2001:db8:0:1::1", second));
        assertTrue(guess("192.0.2.1", second));
      }
    }
    assertEquals(10 + 59, admitted);
  }

  @Test
  void manyNetworksShareOneLimit() {
    assertEquals(100, IntStream.range(0, 250).filter(i -> guess("192.0.2." + i, 0)).count());
    assertEquals(10, IntStream.range(0, 250).filter(i -> guess("192.0.2." + i, 60)).count());
  }

  @Test
  void correctPasswordsAreNotCounted() {
    for (int i = 0; i < 200; i++) {
      assertTrue(guess("192.0.2.1", 0));
      limiter.release("link", InetAddress.ofLiteral("192.0.2.1").getAddress(), 0);
    }
  }
}
