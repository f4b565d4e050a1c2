package io.skerry.metadata.rpc.admission;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/// A pool of permits for calls or bytes. A stalled client can hold permits indefinitely, so one
/// user is limited to 3/4 of the pool, and the last 1/8 is reserved for servers and administrators.
/// Thread-safe.
final class PerUserPermits {
  private final long max;
  private final Map<String, Long> byUser = new HashMap<>();
  private long inUse;

  PerUserPermits(long max) {
    this.max = max;
  }

  /// @param user empty for servers and administrators
  /// @return whether the permits were acquired
  synchronized boolean tryAcquire(Optional<String> user, long count) {
    boolean available =
        user.isEmpty()
            ? inUse + count <= max
            : inUse + count <= max - max / 8
                && byUser.getOrDefault(user.get(), 0L) + count <= max - max / 4;
    if (available) {
      inUse += count;
      user.ifPresent(name -> byUser.merge(name, count, Long::sum));
    }
    return available;
  }

  synchronized void release(Optional<String> user, long count) {
    inUse -= count;
    user.ifPresent(
        name ->
            byUser.computeIfPresent(
                name, (key, current) -> current == count ? null : current - count));
  }

  synchronized long inUse() {
    return inUse;
  }
}
