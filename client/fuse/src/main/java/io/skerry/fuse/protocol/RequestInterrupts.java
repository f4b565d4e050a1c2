package io.skerry.fuse.protocol;

import org.jspecify.annotations.Nullable;

/// Signals of the program that made a request. They break off only what is made to hear them: a
/// commit that was broken off would lose what had been written.
public final class RequestInterrupts {
  private @Nullable Thread hearing;
  private boolean came;

  /// What may be broken off.
  ///
  /// @param <T> what it answers
  /// @param <E> how it fails
  public interface Wait<T, E extends Exception> {
    /// Does it.
    T run() throws E, InterruptedException;
  }

  /// The program got one.
  synchronized void come() {
    came = true;
    if (hearing != null) {
      hearing.interrupt();
    }
  }

  /// Runs what a signal interrupts, also one that came before. One that comes too late leaves no
  /// trace.
  ///
  /// @throws InterruptedException if it was interrupted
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
        Thread.interrupted(); // what was done is done
      }
    }
  }
}
