package io.skerry.fuse.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

final class RequestInterruptsTest {
  private final RequestInterrupts interrupts = new RequestInterrupts();

  @Test
  void affectsOnlyInterruptibleCalls() {
    interrupts.interrupt();
    assertFalse(Thread.currentThread().isInterrupted(), "an interrupt here could abort a commit");
    assertThrows(InterruptedException.class, () -> interrupts.runInterruptibly(() -> 1));
  }

  @Test
  void interruptsBlockedCall() {
    CountDownLatch never = new CountDownLatch(1);
    assertThrows(
        InterruptedException.class,
        () ->
            interrupts.runInterruptibly(() -> {
              interrupts.interrupt();
              never.await();
              return 1;
            }));
    assertFalse(Thread.currentThread().isInterrupted());
  }

  @Test
  void lateInterruptIsCleared() throws InterruptedException {
    int result =
        interrupts.runInterruptibly(() -> {
          interrupts.interrupt();
          return 1;
        });
    assertEquals(1, result);
    assertFalse(Thread.currentThread().isInterrupted());
  }
}
