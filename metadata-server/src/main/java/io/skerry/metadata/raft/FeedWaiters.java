package io.skerry.metadata.raft;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Table;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// Wakes readers that are waiting for change feed events in one metadata group. Readers fetch
/// events from the store at their own pace, so a slow reader never delays commits and needs no
/// buffer.
public final class FeedWaiters implements ChangeListener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The latest event number per namespace that may not be in the store yet.
  private final Map<Integer, Long> pendingEvents = new ConcurrentHashMap<>();

  /// The latest event number per namespace that is in the store.
  private final Map<Integer, Long> appliedEvents = new ConcurrentHashMap<>();

  private final Map<Integer, CompletableFuture<Boolean>> signals = new ConcurrentHashMap<>();
  private final AtomicInteger readers = new AtomicInteger();
  private final AtomicLong expiredCursors = new AtomicLong();
  private MaxLag maxLag = new MaxLag(0, 0, 0);

  /// The maximum reader lag, in events, in one period and in the preceding period.
  private record MaxLag(long period, long events, long previousEvents) {}

  /// Scans backwards because feed rows come last in an entry.
  @Override
  public void beforeApply(long index, List<EncodedChange> changes) {
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).table() == Table.FEED; i--) {
      EncodedChange change = changes.get(i);
      if (!change.delete()) {
        ByteBuffer key = ByteBuffer.wrap(change.key());
        pendingEvents.put(key.getInt(), key.getLong());
      }
    }
  }

  /// Wakes readers once the pending events are in the store. Runs on the apply thread and is cheap
  /// when no reader is waiting.
  void onApplied() {
    for (int namespace : List.copyOf(pendingEvents.keySet())) {
      Optional.ofNullable(pendingEvents.remove(namespace))
          .ifPresent(number -> appliedEvents.merge(namespace, number, Math::max));
      Optional.ofNullable(signals.remove(namespace)).ifPresent(signal -> signal.complete(true));
    }
  }

  /// Waits until the namespace has an event after `number` or the timeout elapses.
  public void await(int namespace, long number, long timeoutMillis) throws InterruptedException {
    CompletableFuture<Boolean> signal =
        signals.computeIfAbsent(namespace, any -> new CompletableFuture<>());
    if (appliedEvents.getOrDefault(namespace, 0L) > number) {
      return;
    }
    try {
      signal.get(timeoutMillis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // No new events.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the number of calls that are reading a feed or waiting for events.
  public int readers() {
    return readers.get();
  }

  /// Adjusts the reader count when a call starts or ends.
  public void addReaders(int delta) {
    readers.addAndGet(delta);
  }

  /// Records how many events a reader has yet to read.
  public synchronized void readerLag(long events) {
    long now = System.nanoTime() / PERIOD_NANOS;
    maxLag =
        maxLag.period() == now
            ? new MaxLag(now, Math.max(events, maxLag.events()), maxLag.previousEvents())
            : new MaxLag(now, events, maxLag.period() == now - 1 ? maxLag.events() : 0);
  }

  /// Returns the maximum reader lag, in events, over the current and the previous period.
  public synchronized long readerLag() {
    long now = System.nanoTime() / PERIOD_NANOS;
    if (maxLag.period() == now) {
      return Math.max(maxLag.events(), maxLag.previousEvents());
    }
    return maxLag.period() == now - 1 ? maxLag.events() : 0;
  }

  /// Returns the number of reads rejected because their cursor had expired.
  public long expiredCursors() {
    return expiredCursors.get();
  }

  public void recordExpiredCursor() {
    expiredCursors.incrementAndGet();
  }
}
