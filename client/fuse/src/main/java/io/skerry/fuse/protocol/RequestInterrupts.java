package io.skerry.fuse.protocol;

import org.jspecify.annotations.Nullable;

/// Delivers FUSE interrupts to one request. Only code run through {@link #runInterruptibly} is
/// interrupted, because interrupting a commit would lose writes.
public final class RequestInterrupts {
  private @Nullable Thread hearing;
  private boolean came;

  /// A blocking call that is safe to interrupt.
  ///
  /// @param <T> the result type
  /// @param <E> the checked exception type
  public interface Wait<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  /// Records that the calling process received a signal.
  synchronized void come() {
    came = true;
    if (hearing != null) {
      hearing.interrupt();
    }
  }

  /// Runs a call that an earlier or concurrent interrupt aborts. An interrupt that arrives too late
  /// has no effect.
  ///
  /// @throws InterruptedException if the request was interrupted
  public <T, E extends Exception> T heardBy(Wait<T, E> wait) throws E, InterruptedException {
    synchronized (this) {
      if (came) {
        throw new InterruptedException();
      }
      hearing = Thread.currentThread();
    }
    try {
      return wait.run();
    } finally {
      synchronized (this) {
        hearing = null;
        Thread.interrupted(); // the call has finished; clear a late interrupt
      }
    }
  }
}
