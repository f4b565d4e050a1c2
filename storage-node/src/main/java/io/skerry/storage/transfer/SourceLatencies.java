package io.skerry.storage.transfer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Estimates the round-trip time to other storage nodes as the minimum response time ever observed.
/// If a link's latency later grows, the estimate is too low, which only slows down fetching.
/// Thread-safe.
final class SourceLatencies {
  /// Shorter times are the processing time of a nearby source.
  private static final long MIN_RTT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// Longer times indicate queuing or low bandwidth.
  private static final long MAX_RTT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// Keyed by node name, so bounded by the cluster's size.
  private final Map<String, Long> minNanos = new ConcurrentHashMap<>();

  /// @param nanos time from the request to the first frame
  void record(String source, long nanos) {
    minNanos.merge(source, nanos, Math::min);
  }

  /// Returns the minimum time to fetch this many bytes: one round trip per flow control window.
  long networkNanos(String source, int bytes) {
    long nanos = Math.min(minNanos.getOrDefault(source, 0L), MAX_RTT_NANOS);
    return nanos < MIN_RTT_NANOS ? 0 : nanos * Math.ceilDiv(bytes, PeerChannels.WINDOW_BYTES);
  }
}
