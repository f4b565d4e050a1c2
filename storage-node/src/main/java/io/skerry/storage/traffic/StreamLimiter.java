package io.skerry.storage.traffic;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Limits concurrent streams. Excess streams wait briefly in a bounded queue, without blocking a
/// thread, or are rejected. Idle streams can be suspended and then do not count, up to twice the
/// limit. Thread-safe.
///
/// One user may hold all regular permits but cannot starve others: an extra 25% is reserved for
/// users with few streams, and users with fewer streams are admitted first and rejected last
/// (ADR 0086).
public final class StreamLimiter {
  private static final int RESTING_FACTOR = 2;

  private static final int SPARE_PARTS = 4;

  private final int maxAdmitted;
  private final int maxWaiting;
  private final Duration timeout;
  private final ScheduledExecutorService timer;
  private final Deque<Entry> waiting = new ArrayDeque<>();

  /// Usage of each user with admitted or suspended streams.
  private final Map<String, Usage> users = new HashMap<>();

  private int admitted;
  private int resting;

  public StreamLimiter(
      int maxAdmitted, int maxWaiting, Duration timeout, ScheduledExecutorService timer) {
    this.maxAdmitted = maxAdmitted;
    this.maxWaiting = maxWaiting;
    this.timeout = timeout;
    this.timer = timer;
  }

  /// Requests a permit. Exactly one callback runs, immediately on this thread or later on the timer
  /// thread, unless the permit is released first.
  ///
  /// @param user the principal that the stream is charged to
  public Entry enter(String user, Runnable proceed, Runnable refuse) {
    Entry entry = new Entry(user, proceed, refuse);
    Runnable now = decide(entry);
    now.run();
    return entry;
  }

  private synchronized Runnable decide(Entry entry) {
    if (fits(entry)) {
      admit(entry);
      return entry.proceed;
    }
    waiting.add(entry);
    Entry out = schedule(entry) ? surplus() : entry;
    if (out == null) {
      return () -> {};
    }
    waiting.remove(out);
    out.state = State.GONE;
    // The caller holds its own stream's lock, so reject another stream on the timer thread.
    return out == entry ? entry.refuse : () -> timer.execute(out.refuse);
  }

  private boolean fits(Entry entry) {
    int spare = Math.ceilDiv(maxAdmitted, SPARE_PARTS);
    return admitted < maxAdmitted
        || (admitted < maxAdmitted + spare && usage(entry).streams < Math.ceilDiv(spare, 2));
  }

  private Usage usage(Entry entry) {
    return users.getOrDefault(entry.user, Usage.NONE);
  }

  /// @param streams admitted plus suspended streams
  private record Usage(int admitted, int streams) {
    static final Usage NONE = new Usage(0, 0);
  }

  private void count(Entry entry, int moreAdmitted, int moreStreams) {
    admitted += moreAdmitted;
    resting += moreStreams - moreAdmitted;
    Usage now = new Usage(usage(entry).admitted + moreAdmitted, usage(entry).streams + moreStreams);
    users.compute(entry.user, (same, before) -> now.equals(Usage.NONE) ? null : now);
  }

  private void admit(Entry entry) {
    count(entry, 1, 1);
    entry.state = State.ADMITTED;
  }

  /// If the queue is over its limit, returns the newest request of the user with the most queued
  /// requests.
  private @Nullable Entry surplus() {
    if (waiting.size() <= maxWaiting) {
      return null;
    }
    Map<String, Long> counts = waiting.stream().collect(groupingBy(it -> it.user, counting()));
    return Collections.max(
        waiting.reversed(), Comparator.comparing(it -> counts.getOrDefault(it.user, 0L)));
  }

  /// Admits the next eligible stream. The returned action must run outside the lock.
  private Runnable handOver() {
    Optional<Entry> next =
        waiting.stream().filter(this::fits).min(Comparator.comparingInt(it -> usage(it).admitted));
    if (next.isEmpty()) {
      return () -> {};
    }
    waiting.remove(next.get());
    admit(next.get());
    return () -> timer.execute(next.get().proceed);
  }

  private boolean schedule(Entry entry) {
    try {
      var _ = timer.schedule(entry::giveUp, timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // the node is stopping
    }
  }

  public synchronized int admitted() {
    return admitted;
  }

  public synchronized int waiting() {
    return waiting.size();
  }

  private enum State {
    WAITING,
    ADMITTED,
    RESTING,
    GONE
  }

  /// One stream's permit, which may still be pending.
  public final class Entry {
    private final String user;
    private final Runnable proceed;
    private final Runnable refuse;
    private State state = State.WAITING;

    private Entry(String user, Runnable proceed, Runnable refuse) {
      this.user = user;
      this.proceed = proceed;
      this.refuse = refuse;
    }

    /// Releases the permit or cancels the request. Idempotent.
    public void leave() {
      Runnable next = () -> {};
      synchronized (StreamLimiter.this) {
        if (state == State.WAITING) {
          waiting.remove(this);
        } else if (state != State.GONE) {
          count(this, state == State.ADMITTED ? -1 : 0, -1);
          next = handOver();
        }
        state = State.GONE;
      }
      next.run();
    }

    /// Makes the permit available to other streams while this one is idle.
    public void rest() {
      Runnable next = () -> {};
      synchronized (StreamLimiter.this) {
        if (state == State.ADMITTED && resting < RESTING_FACTOR * maxAdmitted) {
          state = State.RESTING;
          count(this, -1, 0);
          next = handOver();
        }
      }
      next.run();
    }

    /// Resumes immediately, even above the limit: a stream that has started is never rejected.
    public void resume() {
      synchronized (StreamLimiter.this) {
        if (state == State.RESTING) {
          state = State.ADMITTED;
          count(this, 1, 0);
        }
      }
    }

    private void giveUp() {
      synchronized (StreamLimiter.this) {
        if (state != State.WAITING) {
          return;
        }
        waiting.remove(this);
        state = State.GONE;
      }
      refuse.run();
    }
  }
}
