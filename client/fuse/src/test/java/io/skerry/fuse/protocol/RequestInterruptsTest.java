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
    signals.come();
    assertFalse(Thread.currentThread().isInterrupted(), "a commit would be");
    assertThrows(InterruptedException.class, () -> signals.heardBy(() -> 1));
  }

  @Test
  void whoWaitsIsInterrupted() {
    CountDownLatch never = new CountDownLatch(1);
    assertThrows(
        InterruptedException.class,
        () ->
            signals.heardBy(
                () -> {
                  signals.come();
                  never.await();
                  return 1;
                }));
    assertFalse(Thread.currentThread().isInterrupted());
  }

  @Test
  void oneThatComesTooLateLeavesNoTrace() throws InterruptedException {
    int got =
        signals.heardBy(
            () -> {
              signals.come();
              return 1;
            });
    assertEquals(1, got);
    assertFalse(Thread.currentThread().isInterrupted());
  }
}
