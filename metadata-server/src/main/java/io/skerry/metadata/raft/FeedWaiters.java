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

/// Those who wait for events of a group's change feeds. They are told that there are some and read
/// them from the rows, each at its own pace: nobody who applies or decides waits for a reader, and
/// nothing is kept for one.
public final class FeedWaiters implements ChangeListener {
  private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Numbers of the newest events, by namespace, that may not be in the store yet.
  private final Map<Integer, Long> coming = new ConcurrentHashMap<>();

  /// Those that are.
  private final Map<Integer, Long> there = new ConcurrentHashMap<>();

  private final Map<Integer, CompletableFuture<Boolean>> signals = new ConcurrentHashMap<>();
  private final AtomicInteger readers = new AtomicInteger();
  private final AtomicLong lost = new AtomicLong();
  private Slowest slowest = new Slowest(0, 0, 0);

  /// @param before the same in the period before
  private record Slowest(long period, long events, long before) {}

  /// The rows of feeds are the last of an entry.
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

  /// What was told before is in the store now. Called on the thread that applies, for which this is
  /// little work when nobody waits.
  void applied() {
    for (int namespace : List.copyOf(coming.keySet())) {
      Optional.ofNullable(coming.remove(namespace))
          .ifPresent(number -> there.merge(namespace, number, Math::max));
      Optional.ofNullable(signals.remove(namespace)).ifPresent(signal -> signal.complete(true));
    }
  }

  /// Waits until a namespace has events behind the one with this number, or for long enough.
  public void await(int namespace, long number, long millis) throws InterruptedException {
    CompletableFuture<Boolean> signal =
        signals.computeIfAbsent(namespace, any -> new CompletableFuture<>());
    if (there.getOrDefault(namespace, 0L) > number) {
      return;
    }
    try {
      signal.get(millis, TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      // Nothing has happened.
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Calls that read feeds now or wait for events.
  public int readers() {
    return readers.get();
  }

  /// Somebody begins to read, or ends.
  public void reading(int delta) {
    readers.addAndGet(delta);
  }

  /// A reader has so many events before it.
  public synchronized void behind(long events) {
    long now = System.nanoTime() / PERIOD_NANOS;
    slowest =
        slowest.period() == now
            ? new Slowest(now, Math.max(events, slowest.events()), slowest.before())
            : new Slowest(now, events, slowest.period() == now - 1 ? slowest.events() : 0);
  }

  /// Events that waited for the slowest reader, in this period or the one before.
  public synchronized long behind() {
    long now = System.nanoTime() / PERIOD_NANOS;
    if (slowest.period() == now) {
      return Math.max(slowest.events(), slowest.before());
    }
    return slowest.period() == now - 1 ? slowest.events() : 0;
  }

  /// Readers that were told that they had lost their place.
  public long lost() {
    return lost.get();
  }

  public void placeLost() {
    lost.incrementAndGet();
  }
}
