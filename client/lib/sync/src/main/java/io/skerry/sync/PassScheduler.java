package io.skerry.sync;

import io.skerry.proto.pacing.ExponentialBackoff;
import java.time.Duration;
import java.util.Optional;

/// Decides when a [SyncLoop] runs which kind of pass. Reads no clock: all times are milliseconds
/// since the start of the loop. Not thread-safe.
final class PassScheduler {
  private static final long NEVER = Long.MAX_VALUE;
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long FULL_INTERVAL = 60 * MINUTE;
  private static final long DEBOUNCE = 60;

  /// The longest wait for a burst to end, which lets one pass see a whole recursive deletion.
  private static final long BURST_DELAY = 3 * SECOND;

  /// Replaces [#BURST_DELAY] when events never pause, as with a log file.
  private static final long SUSTAINED_DELAY = 500;

  /// Repeated passes are followed by a pause of this multiple of their duration, to limit CPU use.
  private static final long PAUSE_FACTOR = 4;

  private static final long MAX_PAUSE = 5 * SECOND;

  private final boolean watching;
  private final long interval;
  private long periodicAt;
  private long retryAt;
  private long fullAt = FULL_INTERVAL;
  private long pausedUntil;
  private long firstEvent = NEVER;
  private long lastEvent;
  private long startedAt;
  private long previousDuration;
  private boolean sustained;
  private boolean requested;
  private boolean busy;
  private int failures;
  private int retries;

  /// @param every the time between the starts of passes; empty if events trigger them
  PassScheduler(Optional<Duration> every) {
    watching = every.isEmpty();
    interval = every.map(Duration::toMillis).orElse(MINUTE);
    if (interval <= 0) {
      throw new IllegalArgumentException("the interval must be positive");
    }
  }

  /// Records a notification from an endpoint.
  void changed(long now) {
    sustained &= now - lastEvent < SUSTAINED_DELAY;
    firstEvent = Math.min(firstEvent, now);
    lastEvent = now;
  }

  /// Requests an immediate pass that includes earlier problems.
  void request() {
    requested = true;
  }

  /// Returns when the next pass is due.
  long dueAt() {
    if (requested) {
      return 0;
    }
    if (firstEvent == NEVER) {
      return Math.min(periodicAt, retryAt);
    }
    long latest = firstEvent + (sustained ? SUSTAINED_DELAY : BURST_DELAY);
    return Math.max(pausedUntil, Math.min(lastEvent + DEBOUNCE, latest));
  }

  /// Records the start of a pass and returns its kind.
  Scan start(long now) {
    boolean retry = requested || !watching || failures > 0 || now >= retryAt;
    sustained |= firstEvent != NEVER && now - firstEvent >= BURST_DELAY;
    requested = false;
    firstEvent = NEVER;
    startedAt = now;
    if (now >= fullAt) {
      return Scan.FULL;
    }
    return retry ? Scan.RETRY : Scan.CHANGES;
  }

  /// Records a pass that ran to its end.
  void finished(Scan scan, SyncReport report, long now) {
    long duration = now - startedAt;
    pausedUntil = now + Math.min(MAX_PAUSE, PAUSE_FACTOR * Math.min(duration, previousDuration));
    previousDuration = scan == Scan.CHANGES ? duration : 0;
    periodicAt = now + interval - duration % interval;
    sustained &= report.uploaded().deleted() + report.downloaded().deleted() == 0;
    failures = 0;
    if (scan == Scan.FULL) {
      fullAt = now + FULL_INTERVAL;
    }
    boolean wasBusy = busy;
    busy = watching && report.problems().stream().anyMatch(p -> p.kind() == Problem.Kind.BUSY);
    if (report.isComplete()) {
      retries = 0;
      retryAt = NEVER;
    } else if (busy && !wasBusy) {
      retries = 1;
      retryAt = now + SECOND;
    } else if (scan != Scan.CHANGES || retryAt == NEVER) {
      retryAt = now + backoff(retries++, busy ? 15 * SECOND : 5 * MINUTE);
    }
  }

  /// Records a pass that ended with an exception.
  void failed(long now) {
    // Without events, each attempt scans the whole local tree.
    retryAt = now + backoff(failures++, watching ? 15 * SECOND : MINUTE);
    periodicAt = now + interval;
    pausedUntil = now + SUSTAINED_DELAY;
  }

  private static long backoff(int attempts, long limit) {
    return ExponentialBackoff.ofMillis(SECOND, limit).after(attempts).toMillis();
  }
}
