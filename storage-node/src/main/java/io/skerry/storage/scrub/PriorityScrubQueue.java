package io.skerry.storage.scrub;

import io.skerry.storage.chunk.ChunkKey;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Suspect chunks to be scrubbed ahead of schedule. If the queue is full, a chunk is dropped and
/// left to the regular pass. Thread-safe.
public final class PriorityScrubQueue {
  private static final int MAX_WAITING = 1_024;

  /// Client reports of the same chunk are accepted once per interval, so that repeating them cannot
  /// overload the disk.
  private static final long CLIENT_REPORT_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LongSupplier nanoClock;
  private final BlockingQueue<ChunkKey> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final Map<ChunkKey, Long> clientReports = new LinkedHashMap<>();

  /// @param nanoClock a monotonic clock
  public PriorityScrubQueue(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// Queues a chunk for which this node detected a checksum mismatch.
  public void add(ChunkKey key) {
    if (!waiting.contains(key)) {
      boolean _ = waiting.offer(key);
    }
  }

  /// Queues a chunk that a client reported as corrupt, subject to rate limiting.
  public synchronized void addClientReport(ChunkKey key) {
    long now = nanoClock.getAsLong();
    Iterator<Long> oldest = clientReports.values().iterator();
    while (oldest.hasNext() && now - oldest.next() >= CLIENT_REPORT_INTERVAL_NANOS) {
      oldest.remove();
    }
    if (clientReports.size() < MAX_WAITING && clientReports.putIfAbsent(key, now) == null) {
      add(key);
    }
  }

  boolean hasPending() {
    return !waiting.isEmpty();
  }

  /// Returns the next chunk, waiting up to `millis` for one.
  Optional<ChunkKey> poll(long millis) throws InterruptedException {
    return Optional.ofNullable(waiting.poll(millis, TimeUnit.MILLISECONDS));
  }
}
