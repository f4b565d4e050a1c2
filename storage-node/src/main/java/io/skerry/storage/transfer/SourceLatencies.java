package io.skerry.storage.transfer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Estimates the round-trip time to other storage nodes as the minimum response time ever observed.
/// If a link's latency later grows, the estimate is too low, which only slows down fetching.
/// Thread-safe.
final class SourceLatencies {
  /// Shorter times are the processing time of a nearby source.
  private static final long MIN_FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Longer times indicate queuing or low bandwidth.
  private static final long MAX_FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// Keyed by node name, so bounded by the cluster's size.
  private final Map<String, Long> quickestNanos = new ConcurrentHashMap<>();

  /// @param nanos time from the request to the first frame
  void answered(String source, long nanos) {
    quickestNanos.merge(source, nanos, Math::min);
  }

  /// Returns the minimum time to fetch this many bytes: one round trip per flow control window.
  long lineNanos(String source, int bytes) {
    long nanos = Math.min(quickestNanos.getOrDefault(source, 0L), MAX_FAR_NANOS);
    return nanos < MIN_FAR_NANOS ? 0 : nanos * Math.ceilDiv(bytes, PeerChannels.WINDOW_BYTES);
  }
}
