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
/// 0011). A session that is new to this leader gets a full lease, or an idle lease if it is
/// eligible.
public final class SessionLeases {
  /// Duration of an idle lease and (below) its renewal interval, as multiples of the normal lease.
  private static final int IDLE_LEASE_FACTOR = 35;

  private static final int IDLE_RENEWAL_FACTOR = 30;

  /// Delay between full scans, per session row. Reading a row takes a few microseconds.
  private static final long SCAN_DELAY_NANOS_PER_ROW = 10_000_000;

  private static final int MAX_SCAN_DELAY_LEASES = 5;

  /// Limit per principal and group: five times the design target for all principals together.
  static final int MAX_SESSIONS = 50_000;

  private final Duration lease;
  private final LongSupplier nanoClock;
  private final Map<Long, Renewal> renewals = new ConcurrentHashMap<>();

  /// Sessions per principal at the last scan, plus those requested since.
  private volatile Map<String, Integer> sessionCounts = new ConcurrentHashMap<>();

  /// Raft term in which the leases were recorded. Responses from an earlier term may arrive late.
  private long term = -1;

  private long nextScanNanos;

  private enum State {
    ACTIVE,
    IDLE,
    /// Cannot be renewed; ends when the current lease expires.
    REVOKED,
    /// Is being ended and cannot be renewed.
    ENDING
  }

  /// @param timeoutNanos the client's request timeout
  private record Renewal(long nanos, State state, long timeoutNanos) {
    Renewal(long nanos, State state) {
      this(nanos, state, 0);
    }

    boolean isClosed() {
      return state == State.REVOKED || state == State.ENDING;
    }
  }

  SessionLeases(Duration lease, LongSupplier nanoClock) {
    this.lease = lease;
    this.nanoClock = nanoClock;
    this.nextScanNanos = nanoClock.getAsLong();
  }

  /// Creates a tracker for each local metadata group.
  public static PerGroup<SessionLeases> of(LocalGroups groups, int leaseMillis) {
    return new PerGroup<>(
        groups,
        replica -> {
          SessionLeases leases =
              new SessionLeases(Duration.ofMillis(leaseMillis), PauseAwareClock::nanos);
          replica.onFollowing(leases.renewals::clear);
          return leases;
        });
  }

  public int leaseMillis() {
    return (int) lease.toMillis();
  }

  /// Returns the renewal interval for idle sessions.
  public int idleRenewalMillis() {
    return IDLE_RENEWAL_FACTOR * leaseMillis();
  }

  /// Returns whether the session is eligible for an idle lease. A session with an empty principal
  /// has already ended.
  public static boolean canIdle(Session session) {
    return session.locks() == 0 && !session.principal().isEmpty();
  }

  /// Counts a session that is about to be opened. Returns false if the principal is over the limit.
  public boolean admit(String principal) {
    return sessionCounts.merge(principal, 1, Integer::sum) <= MAX_SESSIONS;
  }

  /// Renews the lease.
  ///
  /// @return false if the session can no longer be renewed
  public boolean renew(long session) {
    return update(session, State.ACTIVE);
  }

  /// Like [#renew], but grants an idle lease.
  public boolean renewIdle(long session) {
    return update(session, State.IDLE);
  }

  private boolean update(long session, State state) {
    Renewal now = new Renewal(nanoClock.getAsLong(), state);
    Renewal stored =
        renewals.merge(
            session,
            now,
            (old, _) -> old.isClosed() ? old : new Renewal(now.nanos(), state, old.timeoutNanos()));
    return stored.state() == state && stored.nanos() == now.nanos();
  }

  /// Extends a just-renewed lease by the client's request timeout, up to the length of an idle
  /// lease. The extension applies only while the session holds no locks (ADR 0011).
  public void extendByRequestTimeout(long session, Duration timeout) {
    long nanos = Math.clamp(timeout.toNanos(), 0, (IDLE_LEASE_FACTOR - 1) * lease.toNanos());
    renewals.computeIfPresent(session, (_, old) -> new Renewal(old.nanos(), old.state(), nanos));
  }

  /// Blocks further renewals. The session does not end immediately, because the client relies on
  /// its current lease.
  ///
  /// @return false if renewals were already blocked
  public boolean revoke(long session) {
    return update(session, State.REVOKED);
  }

  /// Marks the session as ending if its lease is still expired, which blocks renewals. Returns
  /// whether the session must be ended.
  public boolean tryExpire(Session session) {
    long now = nanoClock.getAsLong();
    Renewal last =
        renewals.computeIfPresent(
            session.id(),
            (id, old) -> isExpired(session, old, now) ? new Renewal(now, State.ENDING) : old);
    return last != null && last.state() == State.ENDING;
  }

  private boolean isExpired(Session session, Renewal last, long now) {
    boolean extended = last.state() == State.ACTIVE && canIdle(session);
    return isLeaseExpired(last, extended ? now - last.timeoutNanos() : now);
  }

  private boolean isLeaseExpired(Renewal last, long now) {
    return switch (last.state()) {
      case ACTIVE, REVOKED -> now - last.nanos() > lease.toNanos();
      case IDLE -> now - last.nanos() > IDLE_LEASE_FACTOR * lease.toNanos();
      case ENDING -> true;
    };
  }

  /// Returns the sessions with expired leases and drops entries of ended sessions. Must not be
  /// called concurrently.
  public List<Session> expired(long currentTerm, StateReader rows) {
    long now = nanoClock.getAsLong();
    if (term != currentTerm) {
      renewals.clear();
      term = currentTerm;
      nextScanNanos = now;
    }
    if (now - nextScanNanos >= 0) {
      reconcile(rows.scan(Session.all(), Integer.MAX_VALUE), now);
    }
    List<Session> expired = new ArrayList<>();
    renewals.forEach(
        (id, last) -> {
          if (isLeaseExpired(last, now)) {
            Optional<Session> row = rows.get(Session.key(id));
            if (row.isEmpty()) {
              renewals.remove(id);
            } else if (isExpired(row.get(), last, now)) {
              expired.add(row.get());
            }
          }
        });
    return expired;
  }

  /// Adds sessions unknown to this leader, and moves idle sessions that hold a lock back to a
  /// normal lease. The lock command may have overtaken the idle renewal, or its own renewal may
  /// still be pending.
  private void reconcile(List<Session> sessions, long now) {
    nextScanNanos =
        now
            + Math.min(
                SCAN_DELAY_NANOS_PER_ROW * sessions.size(),
                MAX_SCAN_DELAY_LEASES * lease.toNanos());
    sessions.forEach(session -> track(session, now));
    sessionCounts =
        sessions.stream()
            .collect(
                toConcurrentMap(it -> Caller.principalOf(it.principal()), it -> 1, Integer::sum));
  }

  private void track(Session session, long now) {
    Renewal first = new Renewal(now, canIdle(session) ? State.IDLE : State.ACTIVE);
    renewals.merge(
        session.id(),
        first,
        (old, fresh) -> old.state() == State.IDLE && fresh.state() == State.ACTIVE ? fresh : old);
  }
}
