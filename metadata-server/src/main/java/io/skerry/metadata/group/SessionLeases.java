package io.skerry.metadata.group;

import io.skerry.metadata.coordination.delegation.WriteRecalls;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.raft.PauseAwareClock;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
///
/// An expired lease costs a session its locks. The session itself ends only after a grace period,
/// in which its client can resume it (ADR 0039).
public final class SessionLeases {
  /// Duration of an idle lease and (below) its renewal interval, as multiples of the normal lease.
  private static final int IDLE_LEASE_FACTOR = 35;

  private static final int IDLE_RENEWAL_FACTOR = 30;

  /// Delay between full scans, per session row. Reading a row takes a few microseconds.
  private static final long SCAN_DELAY_NANOS_PER_ROW = 10_000_000;

  private static final int MAX_SCAN_DELAY_LEASES = 5;

  /// Limit per principal and group: five times the design target for all principals together.
  static final int MAX_SESSIONS = 50_000;

  /// Separate limit per principal for sessions with an expired lease. The oldest end early.
  static final int MAX_EXPIRED_SESSIONS = 10_000;

  private final Duration lease;
  private final Duration grace;
  private final WriteRecalls writeRecalls;
  private final LongSupplier nanoClock;
  private final Map<Long, Renewal> renewals = new ConcurrentHashMap<>();

  /// Unexpired sessions per principal at the last scan, plus those requested since.
  private volatile Map<String, Integer> sessionCounts = new ConcurrentHashMap<>();

  /// Raft term in which the leases were recorded. Responses from an earlier term may arrive late.
  private long term = -1;

  private long nextScanNanos;

  private enum State {
    ACTIVE,
    IDLE,
    /// Cannot be renewed; ends when the current lease expires.
    REVOKED,
    /// Cannot be renewed until the release of its locks is applied.
    FENCING,
    /// Is being ended and cannot be renewed.
    ENDING
  }

  /// What the leader must do about a session.
  public enum Expiry {
    NONE,
    /// Release what others wait for, then call [#onReleased].
    RELEASE,
    END
  }

  private record Renewal(long nanos, State state) {
    boolean isClosed() {
      return state != State.ACTIVE && state != State.IDLE;
    }
  }

  SessionLeases(Duration lease, Duration grace, LongSupplier nanoClock) {
    this.lease = lease;
    this.grace = grace;
    this.writeRecalls = new WriteRecalls(lease, nanoClock);
    this.nanoClock = nanoClock;
    this.nextScanNanos = nanoClock.getAsLong();
  }

  /// Creates a tracker for each local metadata group.
  public static PerGroup<SessionLeases> of(LocalGroups groups, Duration lease, Duration grace) {
    return new PerGroup<>(
        groups,
        replica -> {
          SessionLeases leases = new SessionLeases(lease, grace, PauseAwareClock::nanos);
          replica.onFollowing(leases.renewals::clear);
          return leases;
        });
  }

  /// Returns the state of the sessions' write delegations in a Raft term.
  public WriteRecalls writeRecalls(long currentTerm) {
    writeRecalls.enterTerm(currentTerm);
    return writeRecalls;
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
  /// @return false if the session can no longer be renewed, or while it is [#isResumable] but
  ///   losing its locks
  public boolean renew(long session) {
    return update(session, State.ACTIVE);
  }

  /// Like [#renew], but grants an idle lease.
  public boolean renewIdle(long session) {
    return update(session, State.IDLE);
  }

  private boolean update(long session, State state) {
    Renewal now = new Renewal(nanoClock.getAsLong(), state);
    return renewals.merge(session, now, (old, _) -> old.isClosed() ? old : now).equals(now);
  }

  /// Returns whether a later renewal may succeed.
  public boolean isResumable(long session) {
    Renewal last = renewals.get(session);
    return last == null || !last.isClosed() || last.state() == State.FENCING;
  }

  /// Blocks further renewals. The session does not end immediately, because the client relies on
  /// its current lease.
  ///
  /// @return false if renewals were already blocked
  public boolean revoke(long session) {
    return update(session, State.REVOKED);
  }

  /// Returns what is still due for the session, and blocks renewals if anything is.
  public Expiry tryExpire(Session session) {
    long now = nanoClock.getAsLong();
    Renewal last =
        renewals.computeIfPresent(
            session.id(),
            (_, old) ->
                switch (expiry(session, old, now)) {
                  case NONE -> old;
                  case RELEASE -> new Renewal(old.nanos(), State.FENCING);
                  case END -> new Renewal(old.nanos(), State.ENDING);
                });
    return last == null ? Expiry.NONE : expiry(session, last, now);
  }

  /// Allows renewals again after [Expiry#RELEASE].
  public void onReleased(long session) {
    renewals.computeIfPresent(
        session,
        (_, old) -> old.state() == State.FENCING ? new Renewal(old.nanos(), State.ACTIVE) : old);
  }

  private Expiry expiry(Session session, Renewal last, long now) {
    if (!isLeaseExpired(last, now)) {
      return Expiry.NONE;
    }
    if (last.state() == State.FENCING) {
      return Expiry.RELEASE;
    }
    if (last.isClosed()
        || session.principal().isEmpty()
        || isLeaseExpired(last, now - grace.toNanos())) {
      return Expiry.END;
    }
    // Drains wait for an idle lease, so that a short outage does not invalidate uploads.
    boolean delaysDrain =
        !session.blockedGroups().isEmpty()
            && now - last.nanos() > IDLE_LEASE_FACTOR * lease.toNanos();
    return session.locks() > 0 || delaysDrain ? Expiry.RELEASE : Expiry.NONE;
  }

  private boolean isLeaseExpired(Renewal last, long now) {
    return switch (last.state()) {
      case ACTIVE, REVOKED -> now - last.nanos() > lease.toNanos();
      case IDLE -> now - last.nanos() > IDLE_LEASE_FACTOR * lease.toNanos();
      case FENCING, ENDING -> true;
    };
  }

  /// Returns the sessions that need [#tryExpire] and drops entries of ended sessions. Must not be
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
    renewals.forEach((id, last) -> {
      if (isLeaseExpired(last, now)) {
        Optional<Session> row = rows.get(Session.key(id));
        if (row.isEmpty()) {
          renewals.remove(id);
        } else if (expiry(row.get(), last, now) != Expiry.NONE) {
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
    Map<String, Integer> counts = new ConcurrentHashMap<>();
    Map<String, List<Map.Entry<Long, Renewal>>> expired = new HashMap<>();
    for (Session session : sessions) {
      Renewal last = track(session, now);
      String principal = Caller.principalOf(session.principal());
      if (isLeaseExpired(last, now)) {
        expired
            .computeIfAbsent(principal, _ -> new ArrayList<>())
            .add(Map.entry(session.id(), last));
      } else {
        counts.merge(principal, 1, Integer::sum);
      }
    }
    sessionCounts = counts;
    expired.values().forEach(all -> endOldest(all, now));
  }

  private void endOldest(List<Map.Entry<Long, Renewal>> expired, long now) {
    expired.stream()
        .sorted(Comparator.comparingLong(it -> now - it.getValue().nanos()))
        .skip(MAX_EXPIRED_SESSIONS)
        .forEach(
            it -> renewals.replace(it.getKey(), it.getValue(), new Renewal(now, State.ENDING)));
  }

  private Renewal track(Session session, long now) {
    Renewal first = new Renewal(now, canIdle(session) ? State.IDLE : State.ACTIVE);
    return renewals.merge(
        session.id(),
        first,
        (old, fresh) -> old.state() == State.IDLE && fresh.state() == State.ACTIVE ? fresh : old);
  }

  /// Returns whether a known session's lease, normal or idle, has expired.
  public boolean isExpired(long session) {
    Renewal last = renewals.get(session);
    return last != null && isLeaseExpired(last, nanoClock.getAsLong());
  }

  /// Returns whether a known session has not been renewed for a normal lease. It may only be idle.
  public boolean isSilent(long session) {
    Renewal last = renewals.get(session);
    return last != null && nanoClock.getAsLong() - last.nanos() > lease.toNanos();
  }
}
