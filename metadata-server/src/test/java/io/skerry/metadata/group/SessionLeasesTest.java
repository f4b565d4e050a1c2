package io.skerry.metadata.group;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.group.SessionLeases.Expiry;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Tests session expiry with a 20 s lease and a grace period of 1,000 s.
final class SessionLeasesTest {
  private static final Session PLAIN = new Session(1, "user/alice", 0, 0, false);
  private static final Session LOCKING = PLAIN.withLocks(1);

  private long now;
  private final MemoryStore rows = new MemoryStore();
  private final SessionLeases leases =
      new SessionLeases(Duration.ofSeconds(20), Duration.ofSeconds(1_000), () -> now);

  private void commit(Session session) {
    rows.commit(rows.appliedIndex() + 1, List.of(new Change.Put(session)));
    assertFalse(expiredAfter(1));
  }

  private boolean expiredAfter(int seconds) {
    now += Duration.ofSeconds(seconds).toNanos();
    return !leases.expired(1, rows).isEmpty();
  }

  @Test
  void activeSessionExpiresPermanentlyAfterTheGracePeriod() {
    commit(PLAIN);
    assertTrue(leases.renew(PLAIN.id()));
    assertFalse(expiredAfter(1_020));
    assertTrue(expiredAfter(1));
    assertEquals(Expiry.END, leases.tryExpire(PLAIN));
    assertFalse(leases.renewIdle(PLAIN.id()));
  }

  @Test
  void revokedSessionLastsUntilItsLeaseExpires() {
    commit(LOCKING);
    assertTrue(leases.renew(LOCKING.id()));
    assertTrue(leases.revoke(LOCKING.id()));
    assertFalse(expiredAfter(15));
    assertFalse(leases.renew(LOCKING.id()));
    assertFalse(leases.revoke(LOCKING.id()));
    assertFalse(expiredAfter(5));
    assertTrue(expiredAfter(1));
    assertEquals(Expiry.END, leases.tryExpire(LOCKING));
  }

  @Test
  void newLeaderAssumesSessionsMayBeIdle() {
    commit(PLAIN);
    assertFalse(expiredAfter(leases.idleRenewalMillis() / 1_000 + 1_020));
    assertTrue(expiredAfter(81));
    assertTrue(leases.renewIdle(PLAIN.id()));
    assertEquals(Expiry.NONE, leases.tryExpire(PLAIN), "renewed before it was removed");
  }

  @Test
  void lockEndsIdlePeriodAndStartsFullLease() {
    commit(PLAIN);
    assertFalse(expiredAfter(100));
    commit(LOCKING);
    assertFalse(expiredAfter(20));
    assertTrue(expiredAfter(1));
  }

  @Test
  void sessionLimitIsPerUserAcrossTokenScopes() {
    commit(new Session(2, "user/alice (read)", 0, 0, false));
    for (int i = 1; i < SessionLeases.MAX_SESSIONS; i++) {
      assertTrue(leases.admit("user/alice"));
    }
    assertFalse(leases.admit("user/alice"));
    assertTrue(leases.admit("user/bob"));
    assertFalse(expiredAfter(1));
    assertTrue(leases.admit("user/alice"), "sessions that were never committed no longer count");
  }

  @Test
  void sessionResumesOnlyAfterItsLocksAreReleased() {
    commit(LOCKING);
    assertTrue(expiredAfter(21));
    assertEquals(Expiry.RELEASE, leases.tryExpire(LOCKING));
    assertFalse(leases.renew(LOCKING.id()));
    assertTrue(leases.isResumable(LOCKING.id()));
    leases.onReleased(LOCKING.id());
    commit(PLAIN);
    assertFalse(expiredAfter(900));
    assertTrue(leases.renew(PLAIN.id()));
  }

  @Test
  void drainWaitsForOneIdleLease() {
    Session blocking = PLAIN.withBlockedGroups(List.of(1));
    commit(blocking);
    assertTrue(leases.renew(PLAIN.id()));
    assertFalse(expiredAfter(700));
    assertTrue(expiredAfter(1));
    assertEquals(Expiry.RELEASE, leases.tryExpire(blocking));
  }

  @Test
  void expiredSessionsHaveTheirOwnLimit() {
    commit(PLAIN);
    for (int i = 0; i < SessionLeases.MAX_EXPIRED_SESSIONS; i++) {
      rows.commit(
          rows.appliedIndex() + 1,
          List.of(new Change.Put(new Session(2L + i, "user/alice", 0, 0, false))));
    }
    assertFalse(expiredAfter(1));
    assertTrue(expiredAfter(701));
    assertEquals(List.of(PLAIN), leases.expired(1, rows));
    for (int i = 0; i < SessionLeases.MAX_SESSIONS; i++) {
      assertTrue(leases.admit("user/alice"));
    }
  }
}
