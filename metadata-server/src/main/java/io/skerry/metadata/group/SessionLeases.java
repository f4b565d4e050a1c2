package io.skerry.metadata.group;

import static java.util.stream.Collectors.toConcurrentMap;

import io.skerry.metadata.model.Session;
import io.skerry.metadata.raft.PauseAwareClock;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/// The leases of one group's sessions, in the leader's memory only. One that is idle and has no
/// locks, so that nobody waits for its end, rests: it lasts much longer (ADR 0075). A session that
/// this leader sees for the first time has a full lease, and rests if it may.
public final class SessionLeases {
  /// A session that rests lasts for so many leases, and is renewed after so many.
  private static final int RESTING_LEASES = 35;

  private static final int SILENT_LEASES = 30;

  /// Between two readings of all rows, for each of them: reading one takes some microseconds.
  private static final long PAUSE_NANOS = 10_000_000;

  private static final int MAX_PAUSE_LEASES = 5;

  /// Of one principal in one group: five times what the design plans for all.
  static final int MAX_SESSIONS = 50_000;

  private final Duration lease;
  private final LongSupplier nanoClock;
  private final Map<Long, Heard> heard = new ConcurrentHashMap<>();

  /// Sessions of each principal when the rows were last read, and those asked for since.
  private volatile Map<String, Integer> opened = new ConcurrentHashMap<>();

  /// The term that the times are of. Answers of an earlier one may still come when it is over.
  private long term = -1;

  private long nextLookNanos;

  private enum State {
    AWAKE,
    RESTING,
    /// It is not renewed any more, and ends when its lease has run out.
    DISMISSED,
    /// It is being ended, and is not renewed any more.
    ENDING
  }

  /// @param timeoutNanos for how long its client's calls wait
  private record Heard(long nanos, State state, long timeoutNanos) {
    Heard(long nanos, State state) {
      this(nanos, state, 0);
    }

    boolean closed() {
      return state == State.DISMISSED || state == State.ENDING;
    }
  }

  SessionLeases(Duration lease, LongSupplier nanoClock) {
    this.lease = lease;
    this.nanoClock = nanoClock;
    this.nextLookNanos = nanoClock.getAsLong();
  }

  /// Those of every group of this server.
  public static PerGroup<SessionLeases> of(LocalGroups groups, int leaseMillis) {
    return new PerGroup<>(
        groups,
        replica -> {
          SessionLeases leases =
              new SessionLeases(Duration.ofMillis(leaseMillis), PauseAwareClock::nanos);
          replica.onFollowing(leases.heard::clear);
          return leases;
        });
  }

  public int leaseMillis() {
    return (int) lease.toMillis();
  }

  /// For how long the client of a resting session is silent.
  public int restMillis() {
    return SILENT_LEASES * leaseMillis();
  }

  /// Whether nobody would wait for the end of a session. One without a name is over already.
  public static boolean mayRest(Session session) {
    return session.locks() == 0 && !session.principal().isEmpty();
  }

  /// Counts a session that is about to be opened; false if its owner has too many.
  public boolean admit(String principal) {
    return opened.merge(principal, 1, Integer::sum) <= MAX_SESSIONS;
  }

  /// The session's client has been heard of.
  ///
  /// @return whether that was in time
  public boolean renew(long session) {
    return note(session, State.AWAKE);
  }

  /// The same, and it is told to be silent.
  public boolean rest(long session) {
    return note(session, State.RESTING);
  }

  private boolean note(long session, State state) {
    Heard now = new Heard(nanoClock.getAsLong(), state);
    Heard noted =
        heard.merge(
            session,
            now,
            (old, _) -> old.closed() ? old : new Heard(now.nanos(), state, old.timeoutNanos()));
    return noted.state() == state && noted.nanos() == now.nanos();
  }

  /// While it has no locks, a session that was just renewed outlasts its lease by as long as its
  /// client waits for an answer, up to the length of a rest (ADR 0131).
  public void bearWith(long session, Duration timeout) {
    long nanos = Math.clamp(timeout.toNanos(), 0, (RESTING_LEASES - 1) * lease.toNanos());
    heard.computeIfPresent(session, (_, old) -> new Heard(old.nanos(), old.state(), nanos));
  }

  /// Renews a session no more. It does not end at once: its client relies on the lease that it has.
  ///
  /// @return whether that is new
  public boolean dismiss(long session) {
    return note(session, State.DISMISSED);
  }

  /// Whether a session that had run out is still to be ended; it cannot be renewed from now on.
  public boolean ends(Session session) {
    long now = nanoClock.getAsLong();
    Heard last =
        heard.computeIfPresent(
            session.id(),
            (id, old) -> over(session, old, now) ? new Heard(now, State.ENDING) : old);
    return last != null && last.state() == State.ENDING;
  }

  private boolean over(Session session, Heard last, long now) {
    boolean patient = last.state() == State.AWAKE && mayRest(session);
    return ranOut(last, patient ? now - last.timeoutNanos() : now);
  }

  private boolean ranOut(Heard last, long now) {
    return switch (last.state()) {
      case AWAKE, DISMISSED -> now - last.nanos() > lease.toNanos();
      case RESTING -> now - last.nanos() > RESTING_LEASES * lease.toNanos();
      case ENDING -> true;
    };
  }

  /// Forgets what has ended and answers the sessions whose lease has run out. One thread.
  public List<Session> expired(long inTerm, StateReader rows) {
    long now = nanoClock.getAsLong();
    if (term != inTerm) {
      heard.clear();
      term = inTerm;
      nextLookNanos = now;
    }
    if (now - nextLookNanos >= 0) {
      compare(rows.scan(Session.all(), Integer.MAX_VALUE), now);
    }
    List<Session> expired = new ArrayList<>();
    heard.forEach(
        (id, last) -> {
          if (ranOut(last, now)) {
            Optional<Session> row = rows.get(Session.key(id));
            if (row.isEmpty()) {
              heard.remove(id);
            } else if (over(row.get(), last, now)) {
              expired.add(row.get());
            }
          }
        });
    return expired;
  }

  /// Finds the sessions that this leader has not heard of, and those that rest with a lock: its
  /// command may have overtaken the renewal, or its own renewal may be yet to come.
  private void compare(List<Session> sessions, long now) {
    nextLookNanos =
        now + Math.min(PAUSE_NANOS * sessions.size(), MAX_PAUSE_LEASES * lease.toNanos());
    sessions.forEach(session -> seen(session, now));
    opened =
        sessions.stream()
            .collect(
                toConcurrentMap(it -> Caller.principalOf(it.principal()), it -> 1, Integer::sum));
  }

  private void seen(Session session, long now) {
    Heard first = new Heard(now, mayRest(session) ? State.RESTING : State.AWAKE);
    heard.merge(
        session.id(),
        first,
        (old, fresh) -> old.state() == State.RESTING && fresh.state() == State.AWAKE ? fresh : old);
  }
}
