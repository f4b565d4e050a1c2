package io.skerry.metadata.coordination.delegation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.state.WriteDelegationId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WriteRecallsTest {
  private static final Duration LEASE = Duration.ofSeconds(20);
  private static final WriteDelegationId ID = new WriteDelegationId(1, 2, 3);

  private final AtomicLong nanos = new AtomicLong();
  private final WriteRecalls recalls = new WriteRecalls(LEASE, nanos::get);

  private boolean isRevocableOnRecall() {
    try (WriteRecalls.Waiter waiter = recalls.newWaiter()) {
      waiter.recall(ID);
      return recalls.isRevocable(ID);
    }
  }

  @Test
  void expiredLeaseCountsOnlyOnRecallAndWithinOneTerm() {
    recalls.renew(ID);
    nanos.addAndGet(LEASE.toNanos() + 1);
    assertFalse(recalls.isRevocable(ID));
    assertTrue(isRevocableOnRecall());

    recalls.enterTerm(2);
    assertFalse(isRevocableOnRecall());
  }

  @Test
  void holderThatKeepsRenewingIsNeverRevoked() {
    assertFalse(isRevocableOnRecall());
    nanos.addAndGet(Duration.ofDays(1).toNanos());
    recalls.renew(ID);
    assertFalse(isRevocableOnRecall());
    nanos.addAndGet(LEASE.toNanos() + 1);
    assertTrue(isRevocableOnRecall());
    assertEquals(1, recalls.recalls());
  }

  @Test
  void sessionIsContendedUntilTheWaiterHasRun() {
    try (WriteRecalls.Waiter waiter = recalls.newWaiter()) {
      waiter.recall(ID);
      recalls.onEnded(ID);
      assertTrue(recalls.isContended(ID.session()));
      assertFalse(recalls.isContended(ID.session() + 1));
    }
    assertFalse(recalls.isContended(ID.session()));
  }
}
