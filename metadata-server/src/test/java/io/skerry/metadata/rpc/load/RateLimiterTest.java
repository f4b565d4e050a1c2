package io.skerry.metadata.rpc.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// With the real clock, asserts only upper bounds on rates, which a slow machine cannot violate.
@Timeout(60)
final class RateLimiterTest {
  private static final long RATE = 1_000;

  private final RateLimiter limiter = new RateLimiter();
  private final AtomicLong nanos = new AtomicLong();
  private final RateLimiter simulated = new RateLimiter(nanos::get, nanos::addAndGet);

  @Test
  void burstIsOneSecond() {
    assertFalse(limiter.tryAcquire(RATE, RATE + 1));
    assertTrue(limiter.tryAcquire(RATE, RATE));
  }

  @Test
  void largeRequestKeepsItsProgressBetweenAttempts() {
    assertFalse(simulated.collect(RATE, "alice", "request", 2_400));
    assertTrue(simulated.collect(RATE, "alice", "request", 2_400));
    assertEquals(1.4, nanos.get() / 1e9, 0.01);
  }

  @Test
  void userWithOneThreadIsServedBesideAUserWithMany() {
    long start = System.nanoTime();
    AtomicLong taken = new AtomicLong();
    AtomicBoolean done = new AtomicBoolean();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 64; i++) {
        threads.execute(() -> {
          while (!done.get()) {
            taken.addAndGet(limiter.acquire(10 * RATE, "heavy", 100));
          }
        });
      }
      while (taken.get() < 11 * RATE) {
        Thread.onSpinWait();
      }
      long before = taken.get();
      long light = 0;
      while (light < 1_000) {
        light += limiter.acquire(10 * RATE, "light", 100);
      }
      long heavy = taken.get() - before;
      done.set(true);
      assertEquals(1_000, light);
      // In arrival order, each of the ten turns would wait for 64 others.
      assertTrue(heavy < 10 * 64 * 100 / 2, "heavy user took " + heavy);
    }
    assertTrue(taken.get() <= 10 * RATE * (1 + (System.nanoTime() - start) / 1e9));
  }

  /// At one token per second, only the deposit can satisfy the request.
  @Test
  void anotherUserCanNeitherTakeNorDisplaceCollectedTokens() {
    simulated.deposit("alice", "request", 1_000);
    for (int i = 0; i < 100_000; i++) {
      simulated.deposit("bob", i, 1);
    }

    assertFalse(simulated.collect(1, "bob", "request", 1_000));
    assertTrue(simulated.collect(1, "alice", "request", 1_000));
  }
}
