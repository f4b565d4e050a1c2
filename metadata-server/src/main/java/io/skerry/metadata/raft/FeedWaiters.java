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
  private final Map<Integer, Long> coming = new ConcurrentHashMap<>();

  /// The latest event number per namespace that is in the store.
  private final Map<Integer, Long> there = new ConcurrentHashMap<>();

  private final Map<Integer, CompletableFuture<Boolean>> signals = new ConcurrentHashMap<>();
  private final AtomicInteger readers = new AtomicInteger();
  private final AtomicLong lost = new AtomicLong();
  private Slowest slowest = new Slowest(0, 0, 0);

  /// The maximum reader lag, in events, in one period and in the preceding period.
  private record Slowest(long period, long events, long before) {}

  /// Scans backwards because feed rows come last in an entry.
  @Override
  public void applying(long index, List<EncodedChange> changes) {
    for (int i = changes.size() - 1; i >= 0 && changes.get(i).table() == Table.FEED; i--) {
      EncodedChange change = changes.get(i);
      if (!change.delete()) {
        ByteBuffer key = ByteBuffer.wrap(change.key());
        coming.put(key.getInt(), key.getLong());
      }
    }
  }

  /// Wakes readers once the pending events are in the store. Runs on the apply thread and is cheap
  /// when no reader is waiting.
  void applied() {
    for (int namespace : List.copyOf(coming.keySet())) {
      Optional.ofNullable(coming.remove(namespace))
          .ifPresent(number -> there.merge(namespace, number, Math::max));
      Optional.ofNullable(signals.remove(namespace)).ifPresent(signal -> signal.complete(true));
    }
  }

  /// Waits until the namespace has an event after `number` or the timeout elapses.
  public void await(int namespace, long number, long millis) throws InterruptedException {
    CompletableFuture<Boolean> signal =
        signals.computeIfAbsent(namespace, any -> new CompletableFuture<>());
    if (there.getOrDefault(namespace, 0L) > number) {
      return;
    }
    try {
      signal.get(millis, TimeUnit.MILLISECONDS);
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
  public void reading(int delta) {
    readers.addAndGet(delta);
  }

  /// Records how many events a reader has yet to read.
  public synchronized void behind(long events) {
    long now = System.nanoTime() / PERIOD_NANOS;
    slowest =
        slowest.period() == now
            ? new Slowest(now, Math.max(events, slowest.events()), slowest.before())
            : new Slowest(now, events, slowest.period() == now - 1 ? slowest.events() : 0);
  }

  /// Returns the maximum reader lag, in events, over the current and the previous period.
  public synchronized long behind() {
    long now = System.nanoTime() / PERIOD_NANOS;
    if (slowest.period() == now) {
      return Math.max(slowest.events(), slowest.before());
    }
    return slowest.period() == now - 1 ? slowest.events() : 0;
  }

  /// Returns the number of reads rejected because their cursor had expired.
  public long lost() {
    return lost.get();
  }

  public void placeLost() {
    lost.incrementAndGet();
  }
}
