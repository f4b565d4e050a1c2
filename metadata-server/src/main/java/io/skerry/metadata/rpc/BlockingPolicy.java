package io.skerry.metadata.rpc;

/// Defines which threads may block. A call starts on a small pool of platform threads, which may
/// read the database but must not wait for anything else: a few blocked calls would stall all
/// others. A call that needs to block is restarted on its own virtual thread.
public final class BlockingPolicy {
  private BlockingPolicy() {}

  static boolean mayBlock() {
    return Thread.currentThread().isVirtual();
  }

  /// Ensures that the current thread may block. Must be called before the call has any side effect.
  ///
  /// @throws RestartException if the current thread must not block
  public static void requireBlockingThread() {
    if (!mayBlock()) {
      throw new RestartException();
    }
  }

  /// Signals that the call must be restarted on a virtual thread. Control flow, not a failure.
  public static final class RestartException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RestartException() {
      super("restart the call on a thread that may block", null, false, false);
    }
  }
}
