package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class RequestInterruptsTest {
  private final RequestInterrupts signals = new RequestInterrupts();

  @Test
  void onlyWhatHearsThemIsBrokenOff() {
    signals.interrupt();
    assertFalse(Thread.currentThread().isInterrupted(), "a commit would be");
    assertThrows(InterruptedException.class, () -> signals.runInterruptibly(() -> 1));
  }

  @Test
  void whoWaitsIsInterrupted() {
    CountDownLatch never = new CountDownLatch(1);
    assertThrows(
        InterruptedException.class,
        () ->
            signals.runInterruptibly(
                () -> {
                  signals.interrupt();
                  never.await();
                  return 1;
                }));
    assertFalse(Thread.currentThread().isInterrupted());
  }

  @Test
  void oneThatComesTooLateLeavesNoTrace() throws InterruptedException {
    int got =
        signals.runInterruptibly(
            () -> {
              signals.interrupt();
              return 1;
            });
    assertEquals(1, got);
    assertFalse(Thread.currentThread().isInterrupted());
  }
}
