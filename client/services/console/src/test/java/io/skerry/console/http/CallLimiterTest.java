package io.skerry.console.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class CallLimiterTest {
  private final CallLimiter limiter = new CallLimiter(1, Duration.ofMillis(50));

  @Test
  void refusesCallsBeyondTheLimit() throws Exception {
    ApiException e =
        assertThrows(ApiException.class, () -> limiter.run(() -> limiter.run(() -> 1)));
    assertEquals("BUSY", e.body().get("code"));
    assertEquals(2, limiter.run(() -> 2));
  }

  @Test
  void interruptsBlockedQuery() throws Exception {
    AtomicReference<Thread> thread = new AtomicReference<>();
    Callable<Object> blocked =
        () -> {
          thread.set(Thread.currentThread());
          return new CompletableFuture<>().get();
        };
    while (thread.get() == null) { // a query may time out before it starts
      assertEquals(503, assertThrows(ApiException.class, () -> limiter.query(blocked)).status());
    }
    assertTrue(Objects.requireNonNull(thread.get()).join(Duration.ofMinutes(1)));
    assertEquals(2, limiter.run(() -> 2));
  }
}
