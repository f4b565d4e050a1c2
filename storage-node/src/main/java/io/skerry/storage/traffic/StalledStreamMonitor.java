package io.skerry.storage.traffic;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/// Looks once a second for streams whose other end has been silent for too long, and cuts them.
public final class StalledStreamMonitor {
  private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final Set<Stream> streams = ConcurrentHashMap.newKeySet();
  private final long timeoutNanos;
  private final LongSupplier nanoClock;

  public StalledStreamMonitor(Duration timeout, LongSupplier nanoClock) {
    this.timeoutNanos = timeout.toNanos();
    this.nanoClock = nanoClock;
  }

  /// Begins to look.
  public void start(ScheduledExecutorService timer) {
    var _ = timer.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
  }

  public void add(Stream stream) {
    streams.add(stream);
  }

  public void remove(Stream stream) {
    streams.remove(stream);
  }

  private void look() {
    long now = nanoClock.getAsLong();
    for (Stream stream : streams) {
      long since = stream.silentSinceNanos();
      if (since == Stream.NOT_WAITING) {
        continue;
      }
      if (now - since - stream.congestedNanos() > timeoutNanos) {
        stream.cut();
      } else if (now - since > REST_NANOS) {
        stream.rest();
      }
    }
  }

  /// A stream that waits for its other end now and then.
  public interface Stream {
    /// The stream waits for nobody.
    long NOT_WAITING = Long.MIN_VALUE;

    /// Since when it waits for the other end, or {@link #NOT_WAITING}.
    long silentSinceNanos();

    /// How much of that time is the line's fault.
    default long congestedNanos() {
      return 0;
    }

    /// Its other end is slow. Called again and again on the watch's thread; must not block or
    /// throw.
    default void rest() {}

    /// Ends the stream. Called on the watch's thread; must not block or throw.
    void cut();
  }
}
