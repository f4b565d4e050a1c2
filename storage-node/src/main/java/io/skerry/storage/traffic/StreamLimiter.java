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

/// Admits so many streams at once; a few more wait their turn for a short time, the rest are
/// refused at once. No thread is held by a stream that waits. Streams that rest do not count, up to
/// twice as many as are admitted.
///
/// One user may have all places, but keeps nobody out: there is a quarter more for those who have
/// few, and who has fewer is the first to be admitted and the last to be refused (ADR 0086).
public final class StreamLimiter {
  private static final int RESTING_FACTOR = 2;

  private static final int SPARE_PARTS = 4;

  private final int maxAdmitted;
  private final int maxWaiting;
  private final Duration timeout;
  private final ScheduledExecutorService timer;
  private final Deque<Entry> waiting = new ArrayDeque<>();

  /// Of those who have streams that are admitted or rest.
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

  /// Asks for admission. Exactly one of the two is run, at once on this thread or later on another
  /// one, unless the entry leaves before.
  ///
  /// @param user the principal whose stream it is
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
    // The caller has the lock of his own stream, and must not wait for that of another.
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

  /// @param streams those that rest among them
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

  /// If too many wait: the last one of the user of whom most do.
  private @Nullable Entry surplus() {
    if (waiting.size() <= maxWaiting) {
      return null;
    }
    Map<String, Long> counts = waiting.stream().collect(groupingBy(it -> it.user, counting()));
    return Collections.max(
        waiting.reversed(), Comparator.comparing(it -> counts.getOrDefault(it.user, 0L)));
  }

  /// A place has become free.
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
      return false; // the node is stopping: nobody waits any more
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

  /// One stream's place.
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

    /// Gives the place up; any number of times.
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

    /// Lends the place to somebody else while its other end is silent.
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

    /// Goes on at once, even if its place is taken: what has begun is not refused.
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
