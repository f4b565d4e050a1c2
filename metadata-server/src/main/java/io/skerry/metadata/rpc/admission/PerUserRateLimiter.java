package io.skerry.metadata.rpc.admission;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/// A token bucket for each user, implemented with the generic cell rate algorithm. Thread-safe.
public final class PerUserRateLimiter {
  private final int burst;
  private final long refillNanos;
  private final Map<String, Long> fullAtNanos = new HashMap<>();

  /// @param refill the time in which a bucket gains one token
  public PerUserRateLimiter(int burst, Duration refill) {
    this.burst = burst;
    this.refillNanos = refill.toNanos();
  }

  /// Returns a limiter for events of any origin, which callers count under one name.
  public static PerUserRateLimiter perSecond(int events) {
    return new PerUserRateLimiter(events, Duration.ofSeconds(1).dividedBy(events));
  }

  public synchronized boolean hasToken(String user, long nowNanos) {
    return fullAtNanos.getOrDefault(user, nowNanos) - nowNanos <= (burst - 1) * refillNanos;
  }

  /// Takes a token if there is one.
  ///
  /// @param user an existing user; only [#release] removes buckets
  /// @param nowNanos a monotonic time
  public boolean tryAcquire(String user, long nowNanos) {
    return tryAcquire(user, 1, nowNanos);
  }

  /// Takes several tokens, or none if there are too few.
  public synchronized boolean tryAcquire(String user, int tokens, long nowNanos) {
    long untilFull =
        Math.max(0, fullAtNanos.getOrDefault(user, nowNanos) - nowNanos) + tokens * refillNanos;
    if (untilFull > burst * refillNanos) {
      return false;
    }
    fullAtNanos.put(user, nowNanos + untilFull);
    return true;
  }

  /// Returns a token that was taken, and forgets the buckets that are full.
  public synchronized void release(String user, long nowNanos) {
    fullAtNanos.computeIfPresent(user, (_, fullAt) -> fullAt - refillNanos);
    fullAtNanos.values().removeIf(fullAt -> fullAt - nowNanos <= 0);
  }
}
