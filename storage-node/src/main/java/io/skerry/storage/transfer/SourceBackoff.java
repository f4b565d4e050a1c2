package io.skerry.storage.transfer;

import io.skerry.storage.chunk.ChunkKey;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Applies exponential backoff to reading a chunk from a source whose copy was corrupt, because the
/// leader resends a failed task with every heartbeat. Thread-safe.
final class SourceBackoff {
  private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long MAX_NANOS = TimeUnit.MINUTES.toNanos(30);
  private static final int MAX_ENTRIES = 32_768;

  private final LongSupplier nanoClock;
  private final SequencedMap<Copy, Delay> delays = new LinkedHashMap<>();

  private record Copy(ChunkKey key, String source) {}

  private record Delay(long startNanos, long nanos) {}

  /// @param nanoClock a monotonic clock
  SourceBackoff(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  synchronized void recordCorrupt(ChunkKey key, String source) {
    Copy copy = new Copy(key, source);
    Delay last = delays.get(copy);
    long nanos = last == null ? MIN_NANOS : Math.min(2 * last.nanos(), MAX_NANOS);
    delays.putLast(copy, new Delay(nanoClock.getAsLong(), nanos));
    if (delays.size() > MAX_ENTRIES) {
      delays.pollFirstEntry();
    }
  }

  synchronized boolean isDue(ChunkKey key, String source) {
    Delay delay = delays.get(new Copy(key, source));
    return delay == null || nanoClock.getAsLong() - delay.startNanos() >= delay.nanos();
  }
}
