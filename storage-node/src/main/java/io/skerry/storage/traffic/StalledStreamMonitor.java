package io.skerry.storage.traffic;

import io.skerry.daemon.runtime.Ticks;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Checks once per second for streams that have waited too long for their peer, and aborts them.
/// Thread-safe.
public final class StalledStreamMonitor {
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
  private final long timeoutNanos;
  private final LongSupplier nanoClock;

  public StalledStreamMonitor(Duration timeout, LongSupplier nanoClock) {
    this.timeoutNanos = timeout.toNanos();
    this.nanoClock = nanoClock;
  }

  /// Schedules the periodic check.
  public void start(ScheduledExecutorService timer) {
    Ticks.schedule(timer, Duration.ofSeconds(1), this::check);
  }

  public void add(Stream stream) {
    streams.add(stream);
  }

  public void remove(Stream stream) {
    streams.remove(stream);
  }

  private void check() {
    long now = nanoClock.getAsLong();
    for (Stream stream : streams) {
      long since = stream.waitingSinceNanos();
      if (since == Stream.NOT_WAITING) {
        continue;
      }
      if (now - since - stream.congestedNanos() > timeoutNanos) {
        stream.abort();
      } else if (now - since > IDLE_NANOS) {
        stream.onIdle();
      }
    }
  }

  /// A monitored stream.
  public interface Stream {
    /// Indicates that the stream is not waiting for its peer.
    long NOT_WAITING = Long.MIN_VALUE;

    /// Returns when the stream started waiting for its peer, or {@link #NOT_WAITING}.
    long waitingSinceNanos();

    /// Returns the part of the wait caused by network congestion, which does not count toward the
    /// timeout.
    default long congestedNanos() {
      return 0;
    }

    /// Called on every check after the stream has waited for a second. Runs on the timer thread;
    /// must not block or throw.
    default void onIdle() {}

    /// Aborts the stream. Runs on the timer thread; must not block or throw.
    void abort();
  }
}
