package io.skerry.fuse.ops;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Handles with locks of their own, of which a descriptor was just closed. If that was the last,
/// the locks end with a release that `close` has not waited for: whoever comes next must not be
/// refused for them. The kernel does not say whether it was the last, so he waits a moment.
final class ClosingHandles {
  private final long timeoutNanos;
  private final Map<Long, Closing> byHandle = new ConcurrentHashMap<>();

  private record Closing(long node, long untilNanos, CountDownLatch released) {}

  /// @param timeout for how long after a `close` its release is waited for
  ClosingHandles(Duration timeout) {
    this.timeoutNanos = timeout.toNanos();
  }

  void closed(long handle, long node) {
    long until = System.nanoTime() + timeoutNanos;
    byHandle.compute(
        handle,
        (_, old) -> new Closing(node, until, old == null ? new CountDownLatch(1) : old.released()));
  }

  /// Its locks have ended.
  void released(long handle) {
    Closing closing = byHandle.remove(handle);
    if (closing != null) {
      closing.released().countDown();
    }
  }

  /// Whether another handle of a node may be about to end.
  boolean any(long node, long ownHandle) {
    return !others(node, ownHandle).isEmpty();
  }

  private List<Closing> others(long node, long ownHandle) {
    long now = System.nanoTime();
    return byHandle.entrySet().stream()
        .filter(other -> other.getKey() != ownHandle)
        .map(Map.Entry::getValue)
        .filter(closing -> closing.node() == node && closing.untilNanos() - now > 0)
        .toList();
  }

  /// Waits for those.
  void await(long node, long ownHandle) {
    try {
      for (Closing closing : others(node, ownHandle)) {
        var _ =
            closing
                .released()
                .await(closing.untilNanos() - System.nanoTime(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
