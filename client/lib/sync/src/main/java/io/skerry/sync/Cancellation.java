package io.skerry.sync;

import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;

/// Cancels blocking calls from another thread, by interrupting them. Thread-safe.
public final class Cancellation {
  private final Set<Thread> running = new HashSet<>();
  private volatile boolean cancelled;

  /// A supplier that may perform I/O.
  public interface Call<R> {
    R run() throws IOException;
  }

  /// Interrupts the running calls and rejects later ones.
  public synchronized void cancel() {
    cancelled = true;
    running.forEach(Thread::interrupt);
  }

  /// Throws `CancellationException` after [#cancel] or an interrupt.
  public void checkCancelled() {
    if (cancelled || Thread.currentThread().isInterrupted()) {
      throw new CancellationException("the sync was cancelled");
    }
  }

  /// Runs `call` on this thread, which [#cancel] may interrupt in the meantime. Calls may nest.
  public <R> R cancellable(Call<R> call) throws IOException {
    boolean outermost;
    synchronized (this) {
      checkCancelled();
      outermost = running.add(Thread.currentThread());
    }
    try {
      return call.run();
    } catch (IOException e) {
      checkCancelled();
      throw e;
    } finally {
      if (outermost) {
        synchronized (this) {
          running.remove(Thread.currentThread());
          if (cancelled) {
            Thread.interrupted();
          }
        }
      }
    }
  }
}
