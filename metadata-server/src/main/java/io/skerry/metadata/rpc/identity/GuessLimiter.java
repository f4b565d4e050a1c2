package io.skerry.metadata.rpc.identity;

import io.skerry.metadata.rpc.admission.PerUserRateLimiter;
import java.time.Duration;
import java.util.HexFormat;

/// Limits the guesses at a password so that one network cannot lock out the others. A network is an
/// IPv4 address or an IPv6 /64. It has ten guesses, and then one a minute; all networks together
/// have ten times that. Not thread-safe.
final class GuessLimiter {
  private static final int NETWORK_BYTES = 8;

  private final PerUserRateLimiter byNetwork = new PerUserRateLimiter(10, Duration.ofMinutes(1));
  private final PerUserRateLimiter overall = new PerUserRateLimiter(100, Duration.ofSeconds(6));

  /// Counts an attempt, unless there were too many.
  ///
  /// @param subject what the password protects
  boolean tryAcquire(String subject, byte[] address, long nowNanos) {
    if (!byNetwork.tryAcquire(key(subject, address), nowNanos)) {
      return false;
    }
    boolean admitted = overall.tryAcquire(subject, nowNanos);
    if (!admitted) {
      byNetwork.release(key(subject, address), nowNanos);
    }
    return admitted;
  }

  /// Stops counting an attempt that succeeded.
  void release(String subject, byte[] address, long nowNanos) {
    byNetwork.release(key(subject, address), nowNanos);
    overall.release(subject, nowNanos);
  }

  private static String key(String subject, byte[] address) {
    int length = Math.min(address.length, NETWORK_BYTES);
    return subject + '/' + HexFormat.of().formatHex(address, 0, length);
  }
}
