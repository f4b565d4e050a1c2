package io.skerry.storage.transfer;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// How far away other storage nodes are: as far as their quickest answer ever took. A node that has
/// moved away seems nearer than it is, which only makes fetching from it slower.
final class SourceLatencies {
  /// Less is the work of a source near by.
  private static final long MIN_FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  /// More is a queue or a thin line.
  private static final long MAX_FAR_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

  /// By name, so one for each node of the cluster at most.
  private final Map<String, Long> quickestNanos = new ConcurrentHashMap<>();

  /// @param nanos from the question to the first frame
  void answered(String source, long nanos) {
    quickestNanos.merge(source, nanos, Math::min);
  }

  /// The least that so many bytes take from there: a round trip for each window of a stream.
  long lineNanos(String source, int bytes) {
    long nanos = Math.min(quickestNanos.getOrDefault(source, 0L), MAX_FAR_NANOS);
    return nanos < MIN_FAR_NANOS ? 0 : nanos * Math.ceilDiv(bytes, PeerChannels.WINDOW_BYTES);
  }
}
