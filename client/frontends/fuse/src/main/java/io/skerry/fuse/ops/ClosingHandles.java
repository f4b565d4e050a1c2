package io.skerry.fuse.ops;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Tracks handles that own locks (flock or OFD) and have just had a descriptor closed.
///
/// If that was the last descriptor, the locks are dropped by an asynchronous RELEASE after `close`
/// returns, and must not cause the next lock request to fail. FLUSH does not indicate whether it
/// was the last, so conflicting requests wait briefly.
final class ClosingHandles {
  private final long timeoutNanos;
  private final Map<Long, Closing> byHandle = new ConcurrentHashMap<>();

  private record Closing(long node, long deadlineNanos, CountDownLatch released) {}

  /// @param timeout how long after `close` to wait for the RELEASE
  ClosingHandles(Duration timeout) {
    this.timeoutNanos = timeout.toNanos();
  }

  void onClose(long handle, long node) {
    long deadline = System.nanoTime() + timeoutNanos;
    byHandle.compute(
        handle,
        (_, old) ->
            new Closing(node, deadline, old == null ? new CountDownLatch(1) : old.released()));
  }

  /// Signals that the handle's locks have been released.
  void released(long handle) {
    Closing closing = byHandle.remove(handle);
    if (closing != null) {
      closing.released().countDown();
    }
  }

  /// Returns whether another handle on the node may be about to be released.
  boolean hasPending(long node, long callerHandle) {
    return !others(node, callerHandle).isEmpty();
  }

  private List<Closing> others(long node, long callerHandle) {
    long now = System.nanoTime();
    return byHandle.entrySet().stream()
        .filter(other -> other.getKey() != callerHandle)
        .map(Map.Entry::getValue)
        .filter(closing -> closing.node() == node && closing.deadlineNanos() - now > 0)
        .toList();
  }

  /// Waits until the node's other closing handles are released or time out.
  void await(long node, long callerHandle) {
    try {
      for (Closing closing : others(node, callerHandle)) {
        var _ =
            closing
                .released()
                .await(closing.deadlineNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
