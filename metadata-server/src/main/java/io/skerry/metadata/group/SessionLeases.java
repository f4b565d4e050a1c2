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

/// Tracks the session leases of one metadata group in the leader's memory.
///
/// An idle session without locks blocks no other client, so it gets a much longer idle lease (ADR
/// 0075). A session that is new to this leader gets a full lease, or an idle lease if it is
/// eligible.
public final class SessionLeases {
  /// Duration of an idle lease and (below) its renewal interval, as multiples of the normal lease.
  private static final int RESTING_LEASES = 35;

  private static final int SILENT_LEASES = 30;

  /// Delay between full scans, per session row. Reading a row takes a few microseconds.
  private static final long PAUSE_NANOS = 10_000_000;

  private static final int MAX_PAUSE_LEASES = 5;

  /// Limit per principal and group: five times the design target for all principals together.
  static final int MAX_SESSIONS = 50_000;

  private final Duration lease;
  private final LongSupplier nanoClock;
  private final Map<Long, Heard> heard = new ConcurrentHashMap<>();

  /// Sessions per principal at the last scan, plus those requested since.
  private volatile Map<String, Integer> opened = new ConcurrentHashMap<>();

  /// Raft term in which the leases were recorded. Responses from an earlier term may arrive late.
  private long term = -1;

  private long nextLookNanos;

  private enum State {
    AWAKE,
    RESTING,
    /// Cannot be renewed; ends when the current lease expires.
    DISMISSED,
    /// Is being ended and cannot be renewed.
    ENDING
  }

  /// @param timeoutNanos the client's request timeout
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

  /// Creates a tracker for each local metadata group.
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

  /// Returns the renewal interval for idle sessions.
  public int restMillis() {
    return SILENT_LEASES * leaseMillis();
  }

  /// Returns whether the session is eligible for an idle lease. A session with an empty principal
  /// has already ended.
  public static boolean mayRest(Session session) {
    return session.locks() == 0 && !session.principal().isEmpty();
  }

  /// Counts a session that is about to be opened. Returns false if the principal is over the limit.
  public boolean admit(String principal) {
    return opened.merge(principal, 1, Integer::sum) <= MAX_SESSIONS;
  }

  /// Renews the lease.
  ///
  /// @return false if the session can no longer be renewed
  public boolean renew(long session) {
    return note(session, State.AWAKE);
  }

  /// Like [#renew], but grants an idle lease.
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

  /// Extends a just-renewed lease by the client's request timeout, up to the length of an idle
  /// lease. The extension applies only while the session holds no locks (ADR 0131).
  public void bearWith(long session, Duration timeout) {
    long nanos = Math.clamp(timeout.toNanos(), 0, (RESTING_LEASES - 1) * lease.toNanos());
    heard.computeIfPresent(session, (_, old) -> new Heard(old.nanos(), old.state(), nanos));
  }

  /// Blocks further renewals. The session does not end immediately, because the client relies on
  /// its current lease.
  ///
  /// @return false if renewals were already blocked
  public boolean dismiss(long session) {
    return note(session, State.DISMISSED);
  }

  /// Marks the session as ending if its lease is still expired, which blocks renewals. Returns
  /// whether the session must be ended.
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

  /// Returns the sessions with expired leases and drops entries of ended sessions. Must not be
  /// called concurrently.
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

  /// Adds sessions unknown to this leader, and moves idle sessions that hold a lock back to a
  /// normal lease. The lock command may have overtaken the idle renewal, or its own renewal may
  /// still be pending.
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
