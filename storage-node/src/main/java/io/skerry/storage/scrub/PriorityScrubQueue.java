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

/// Chunks that are to be read before their turn, since somebody got something wrong of them. What
/// finds it full is dropped: the chunk has its turn all the same.
public final class PriorityScrubQueue {
  private static final int MAX_WAITING = 1_024;

  /// What clients say of a chunk is followed up once in this time, so that nobody keeps the disk
  /// busy by saying it again and again.
  private static final long HEARD_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final LongSupplier nanoClock;
  private final BlockingQueue<ChunkKey> waiting = new ArrayBlockingQueue<>(MAX_WAITING);
  private final Map<ChunkKey, Long> heard = new LinkedHashMap<>();

  /// @param nanoClock monotonic
  public PriorityScrubQueue(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /// The node itself has read a block that is not what was written.
  public void noticed(ChunkKey key) {
    if (!waiting.contains(key)) {
      boolean _ = waiting.offer(key);
    }
  }

  /// A client says that what it got of the chunk was damaged.
  public synchronized void heard(ChunkKey key) {
    long now = nanoClock.getAsLong();
    Iterator<Long> oldest = heard.values().iterator();
    while (oldest.hasNext() && now - oldest.next() >= HEARD_NANOS) {
      oldest.remove();
    }
    if (heard.size() < MAX_WAITING && heard.putIfAbsent(key, now) == null) {
      noticed(key);
    }
  }

  boolean any() {
    return !waiting.isEmpty();
  }

  /// The next one, if there is one or one comes in time.
  Optional<ChunkKey> next(long millis) throws InterruptedException {
    return Optional.ofNullable(waiting.poll(millis, TimeUnit.MILLISECONDS));
  }
}
