package io.skerry.fuse.protocol;

import org.jspecify.annotations.Nullable;

/// Delivers FUSE interrupts to one request. Only code run through {@link #runInterruptibly} is
/// interrupted, because interrupting a commit would lose writes.
public final class RequestInterrupts {
  private @Nullable Thread waiter;
  private boolean interrupted;

  /// A blocking call that is safe to interrupt.
  ///
  /// @param <T> the result type
  /// @param <E> the checked exception type
  public interface InterruptibleCall<T, E extends Exception> {
    T run() throws E, InterruptedException;
  }

  /// Records that the calling process received a signal.
  synchronized void interrupt() {
    interrupted = true;
    if (waiter != null) {
      waiter.interrupt();
    }
  }

  /// Runs a call that an earlier or concurrent interrupt aborts. An interrupt that arrives too late
  /// has no effect.
  ///
  /// @throws InterruptedException if the request was interrupted
  public <T, E extends Exception> T runInterruptibly(InterruptibleCall<T, E> call)
      throws E, InterruptedException {
    synchronized (this) {
      if (interrupted) {
        throw new InterruptedException();
      }
      waiter = Thread.currentThread();
    }
    try {
      return call.run();
    } finally {
      synchronized (this) {
        waiter = null;
        Thread.interrupted(); // the call has finished; clear a late interrupt
      }
    }
  }
}
