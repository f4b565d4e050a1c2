package io.skerry.storage.transfer;

import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.storage.chunk.ChunkKey;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/// Applies exponential backoff to reading a chunk from a source whose copy was corrupt, because the
/// leader resends a failed task with every heartbeat. Thread-safe.
final class SourceBackoff {
  private static final ExponentialBackoff BACKOFF =
      new ExponentialBackoff(Duration.ofSeconds(2), Duration.ofMinutes(30));
  private static final int MAX_ENTRIES = 32_768;

  private final LongSupplier nanoClock;
  private final SequencedMap<Copy, Delay> delays = new LinkedHashMap<>();

  private record Copy(ChunkKey key, String source) {}

  private record Delay(long startNanos, int earlier) {}

  /// @param nanoClock a monotonic clock
  SourceBackoff(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  synchronized void recordCorrupt(ChunkKey key, String source) {
    Copy copy = new Copy(key, source);
    Delay last = delays.get(copy);
    int earlier = last == null ? 0 : last.earlier() + 1;
    delays.putLast(copy, new Delay(nanoClock.getAsLong(), earlier));
    if (delays.size() > MAX_ENTRIES) {
      delays.pollFirstEntry();
    }
  }

  synchronized boolean isDue(ChunkKey key, String source) {
    Delay delay = delays.get(new Copy(key, source));
    return delay == null
        || nanoClock.getAsLong() - delay.startNanos() >= BACKOFF.after(delay.earlier()).toNanos();
  }
}
