package io.skerry.storage.traffic;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Limits concurrent streams. Excess streams wait briefly in a bounded queue, without blocking a
/// thread, or are rejected. Idle streams can be suspended and then do not count, up to twice the
/// limit. Thread-safe.
///
/// One user may hold all regular permits but cannot starve others: an extra 25% is reserved for
/// users with few streams, and users with fewer streams are admitted first and rejected last (ADR
/// 0014). A stream preempts the newest one of a user with at least twice as many: immediately if it
/// finds the reserve exhausted, otherwise when its wait ends.
public final class StreamLimiter {
  private static final int SUSPENDED_FACTOR = 2;

  private static final int RESERVE_DIVISOR = 4;

  private final int maxAdmitted;
  private final int maxWaiting;
  private final Duration timeout;
  private final ScheduledExecutorService timer;
  private final Consumer<String> onExceeded;
  private final Deque<Permit> waiting = new ArrayDeque<>();

  /// Admitted and suspended streams, oldest first.
  private final SequencedSet<Permit> started = new LinkedHashSet<>();

  /// Usage of each user with admitted or suspended streams.
  private final Map<String, Usage> users = new HashMap<>();

  private int admitted;
  private int suspended;

  /// @param onExceeded receives the user of each rejected or preempted stream
  public StreamLimiter(
      int maxAdmitted,
      int maxWaiting,
      Duration timeout,
      ScheduledExecutorService timer,
      Consumer<String> onExceeded) {
    this.onExceeded = onExceeded;
    this.maxAdmitted = maxAdmitted;
    this.maxWaiting = maxWaiting;
    this.timeout = timeout;
    this.timer = timer;
  }

  /// Requests a permit. Exactly one callback runs, immediately on this thread or later on the timer
  /// thread, unless the permit is released first. `onRejected` also runs if the stream is preempted
  /// later.
  ///
  /// @param user the principal that the stream is charged to
  public Permit acquire(String user, Runnable onAdmitted, Runnable onRejected) {
    Permit permit =
        new Permit(
            user,
            onAdmitted,
            () -> {
              onExceeded.accept(user);
              onRejected.run();
            });
    Runnable action = decide(permit);
    action.run();
    return permit;
  }

  private synchronized Runnable decide(Permit permit) {
    if (canAdmit(permit) || (hasFewStreams(permit) && tryPreempt(permit))) {
      admit(permit);
      return permit.onAdmitted;
    }
    waiting.add(permit);
    Permit rejected = scheduleTimeout(permit) ? overflowVictim() : permit;
    if (rejected == null) {
      return () -> {};
    }
    waiting.remove(rejected);
    rejected.state = State.RELEASED;
    // The caller holds its own stream's lock, so reject another stream on the timer thread.
    return rejected == permit ? permit.onRejected : () -> timer.execute(rejected.onRejected);
  }

  private boolean canAdmit(Permit permit) {
    return admitted < maxAdmitted || (admitted < maxAdmitted + reserve() && hasFewStreams(permit));
  }

  private int reserve() {
    return Math.ceilDiv(maxAdmitted, RESERVE_DIVISOR);
  }

  private boolean hasFewStreams(Permit permit) {
    return usage(permit).streams < Math.ceilDiv(reserve(), 2);
  }

  /// Returns whether another user's stream was ended in favor of this one.
  private boolean tryPreempt(Permit permit) {
    Optional<Permit> victim =
        started.reversed().stream()
            .filter(it -> it.state == State.ADMITTED)
            .max(Comparator.comparingInt(it -> usage(it).streams))
            .filter(it -> usage(it).streams >= 2 * (usage(permit).streams + 1));
    victim.ifPresent(it -> {
      started.remove(it);
      updateUsage(it, -1, -1);
      it.state = State.RELEASED;
      timer.execute(it.onRejected);
    });
    return victim.isPresent();
  }

  private Usage usage(Permit permit) {
    return users.getOrDefault(permit.user, Usage.NONE);
  }

  /// @param streams admitted plus suspended streams
  private record Usage(int admitted, int streams) {
    static final Usage NONE = new Usage(0, 0);
  }

  private void updateUsage(Permit permit, int admittedDelta, int streamsDelta) {
    admitted += admittedDelta;
    suspended += streamsDelta - admittedDelta;
    Usage updated =
        new Usage(usage(permit).admitted + admittedDelta, usage(permit).streams + streamsDelta);
    users.compute(permit.user, (key, before) -> updated.equals(Usage.NONE) ? null : updated);
  }

  private void admit(Permit permit) {
    started.add(permit);
    updateUsage(permit, 1, 1);
    permit.state = State.ADMITTED;
  }

  /// If the queue is over its limit, returns the newest request of the user with the most queued
  /// requests.
  private @Nullable Permit overflowVictim() {
    if (waiting.size() <= maxWaiting) {
      return null;
    }
    Map<String, Long> counts = waiting.stream().collect(groupingBy(it -> it.user, counting()));
    return Collections.max(
        waiting.reversed(), Comparator.comparing(it -> counts.getOrDefault(it.user, 0L)));
  }

  /// Admits the next eligible stream. The returned action must run outside the lock.
  private Runnable admitNext() {
    Optional<Permit> next =
        waiting.stream()
            .filter(this::canAdmit)
            .min(Comparator.comparingInt(it -> usage(it).admitted));
    if (next.isEmpty()) {
      return () -> {};
    }
    waiting.remove(next.get());
    admit(next.get());
    return () -> timer.execute(next.get().onAdmitted);
  }

  private boolean scheduleTimeout(Permit permit) {
    try {
      var _ = timer.schedule(permit::timeOut, timeout.toMillis(), TimeUnit.MILLISECONDS);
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
    SUSPENDED,
    RELEASED
  }

  /// One stream's permit, which may still be pending.
  public final class Permit {
    private final String user;
    private final Runnable onAdmitted;
    private final Runnable onRejected;
    private State state = State.WAITING;

    private Permit(String user, Runnable onAdmitted, Runnable onRejected) {
      this.user = user;
      this.onAdmitted = onAdmitted;
      this.onRejected = onRejected;
    }

    /// Releases the permit or cancels the request. Idempotent.
    public void release() {
      Runnable next = () -> {};
      synchronized (StreamLimiter.this) {
        if (state == State.WAITING) {
          waiting.remove(this);
        } else if (state != State.RELEASED) {
          started.remove(this);
          updateUsage(this, state == State.ADMITTED ? -1 : 0, -1);
          next = admitNext();
        }
        state = State.RELEASED;
      }
      next.run();
    }

    /// Makes the permit available to other streams while this one is idle.
    public void suspend() {
      Runnable next = () -> {};
      synchronized (StreamLimiter.this) {
        if (state == State.ADMITTED && suspended < SUSPENDED_FACTOR * maxAdmitted) {
          state = State.SUSPENDED;
          updateUsage(this, -1, 0);
          next = admitNext();
        }
      }
      next.run();
    }

    /// Resumes immediately, even above the limit: a stream that has started is never rejected.
    public void resume() {
      synchronized (StreamLimiter.this) {
        if (state == State.SUSPENDED) {
          state = State.ADMITTED;
          updateUsage(this, 1, 0);
        }
      }
    }

    private void timeOut() {
      Runnable outcome = onRejected;
      synchronized (StreamLimiter.this) {
        if (state != State.WAITING) {
          return;
        }
        waiting.remove(this);
        state = State.RELEASED;
        if (tryPreempt(this)) {
          admit(this);
          outcome = onAdmitted;
        }
      }
      outcome.run();
    }
  }
}
