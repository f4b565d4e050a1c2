package io.skerry.store;

import static io.skerry.store.StoreAssertions.assertFails;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.store.StoreException.Kind;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class StallGuardTest {
  private static final StoreDescriptor STORE = StoreDescriptor.ofUrl("file:/nas", "", "");

  @Test
  void hungRequestsAreAbandonedButTheirNumberIsBounded() {
    CompletableFuture<Boolean> hang = new CompletableFuture<>();
    // The threads hang even if their request is cancelled before it starts.
    var guard =
        new StallGuard(
            STORE,
            task ->
                Thread.ofVirtual()
                    .unstarted(() -> {
                      hang.join();
                      task.run();
                    }),
            Duration.ZERO);
    try {
      for (int i = 0; i < 256; i++) {
        assertFails(Kind.UNAVAILABLE, "no response", () -> guard.run(_ -> true));
      }
      assertFails(Kind.UNAVAILABLE, "too many requests", () -> guard.run(_ -> true));
    } finally {
      hang.complete(true);
    }
  }

  @Test
  void interruptEndsTheWaitAndReachesTheRequest() throws InterruptedException {
    Thread caller = Thread.currentThread();
    CountDownLatch interrupted = new CountDownLatch(1);
    StallGuard.Request<Boolean> request =
        _ -> {
          caller.interrupt();
          try {
            new CountDownLatch(1).await();
          } catch (InterruptedException e) {
            interrupted.countDown();
          }
          return true;
        };
    var guard = new StallGuard(STORE, Thread.ofVirtual().factory(), Duration.ofDays(1));
    assertFails(Kind.UNAVAILABLE, "interrupted", () -> guard.run(request));
    assertTrue(Thread.interrupted());
    interrupted.await();
  }
}
