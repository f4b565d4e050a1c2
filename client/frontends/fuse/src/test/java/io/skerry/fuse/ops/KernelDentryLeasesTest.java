package io.skerry.fuse.ops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.fuse.linux.LinuxScheduler;
import io.skerry.fuse.protocol.FuseException;
import io.skerry.fuse.tree.NodeTable;
import io.skerry.proto.types.FileType;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P2: a recall completes only after the kernel's dentry timeout has expired, however late that
/// timeout started.
final class KernelDentryLeasesTest {
  private static final int THREAD = 7;
  private static final long KEY = -5;

  private final FakeScheduler scheduler = new FakeScheduler();
  private final List<String> log = new ArrayList<>();
  private final KernelDentryLeases leases = new KernelDentryLeases(scheduler, log::add);
  private final List<KernelDentryLeases.Dentry> invalidated = new ArrayList<>();
  private final CompletableFuture<Void> invalidation = new CompletableFuture<>();
  private final KernelDentryLeases.Dentry dentry;

  /// Each read of the clock advances it by one tick.
  private static final class FakeScheduler extends LinuxScheduler {
    private long millis;
    private long runsFromMillis = Long.MAX_VALUE;
    private boolean runnable = true;
    private boolean exited;
    private long statsFromMillis;

    @Override
    public boolean hasThreadStats() {
      return millis >= statsFromMillis;
    }

    @Override
    public long tickNanos() {
      millis += 4;
      return TimeUnit.MILLISECONDS.toNanos(millis);
    }

    @Override
    public boolean isRunnable(int thread) {
      return runnable;
    }

    @Override
    public boolean hasExited(int thread) {
      return exited;
    }

    @Override
    public long cpuTimeNanos(int thread) {
      long cpuMillis = 500 + Math.max(0, millis - runsFromMillis);
      return hasThreadStats() ? TimeUnit.MILLISECONDS.toNanos(cpuMillis) : 0;
    }
  }

  KernelDentryLeasesTest() throws FuseException {
    NodeTable nodes =
        new NodeTable(KernelCacheInvalidatorTest.status(10, FileType.DIRECTORY), Set.of());
    dentry = new KernelDentryLeases.Dentry(1, "a", nodes.node(NodeTable.ROOT), List.of(3L, KEY));
  }

  private void grantLease() {
    leases.grant(THREAD, dentry).orElseThrow().run();
  }

  private void assertLogged(String expected) {
    assertTrue(log.size() == 1 && log.getFirst().contains(expected), log::toString);
  }

  /// Asserts that recalling `keys` takes at least `millis`, and at most a few ticks more.
  private void assertRecallTakes(long millis, Long... keys) {
    long start = scheduler.millis;
    leases.recall(
        List.of(keys),
        it -> {
          invalidated.addAll(it);
          return invalidation;
        });
    long waited = scheduler.millis - start;
    assertTrue(waited >= millis && waited < millis + 25, waited + " ms");
  }

  @Test
  void onlyMatchingRecallWaitsAndResetsWalkCount() {
    grantLease();
    assertFalse(dentry.node().recordWalk(2));
    assertRecallTakes(0, 4L);
    assertTrue(dentry.node().recordWalk(2));

    leases.onRequest(THREAD);
    assertRecallTakes(30, 4L, KEY);
    assertFalse(dentry.node().recordWalk(2));
    assertRecallTakes(0, KEY);
  }

  @Test
  void timeoutStartsWhenThreadIsSeenSleeping() {
    grantLease();
    scheduler.millis += 500;
    scheduler.runnable = false;

    assertRecallTakes(30);
  }

  @Test
  void timeoutStartsWhenThreadIsSeenRunning() {
    grantLease();
    leases.onRequest(THREAD + 1);
    scheduler.runsFromMillis = scheduler.millis + 100;

    assertRecallTakes(130, KEY);
    assertEquals(List.of(), invalidated);
  }

  @Test
  void dentryOfStarvedThreadIsInvalidated() {
    grantLease();
    invalidation.complete(null);

    assertRecallTakes(230, KEY);
    assertLogged("were invalidated");
    assertEquals(List.of(dentry), invalidated);
  }

  @Test
  void hungInvalidationTimesOutAfterLeaseExpiry() {
    grantLease();

    assertRecallTakes(1_000, KEY);
    assertLogged("were not invalidated in time");
    assertEquals(List.of(dentry), invalidated);
  }

  @Test
  void failedInvalidationDoesNotShortenRecall() {
    grantLease();
    invalidation.completeExceptionally(new IOException("no memory"));
    assertRecallTakes(1_000, KEY);
    assertLogged("no memory");
  }

  @Test
  void unreadableCpuTimeDoesNotCountAsProgress() {
    grantLease();
    scheduler.statsFromMillis = scheduler.millis + 50;
    invalidation.complete(null);
    assertRecallTakes(230, KEY);
  }

  @Test
  void leasesAreDisabledWithoutThreadStats() {
    scheduler.statsFromMillis = Long.MAX_VALUE;
    assertEquals(
        Optional.empty(), new KernelDentryLeases(scheduler, log::add).grant(THREAD, dentry));
    assertLogged("/proc");
  }

  private long grantListingLease() {
    KernelDentryLeases.Dentry other =
        new KernelDentryLeases.Dentry(1, "b", dentry.node(), List.of(3L));
    KernelDentryLeases.AckMarker marker =
        leases.grantForListing(THREAD, List.of(other, dentry)).orElseThrow();
    marker.sent().run();
    return marker.id();
  }

  @Test
  void listingTimeoutStartsAtAckOrThreadExit() {
    leases.onMarkerForgotten(grantListingLease());
    assertRecallTakes(30, KEY);
    var _ = grantListingLease();
    scheduler.exited = true;
    assertRecallTakes(30, KEY);
  }

  @Test
  void listingTimeoutIgnoresStaleAckAndSleepingThread() {
    long older = grantListingLease();
    leases.onRequest(THREAD);
    var _ = grantListingLease();
    leases.onMarkerForgotten(older);
    scheduler.runnable = false;
    invalidation.complete(null);
    assertRecallTakes(230, KEY);
    assertEquals(List.of(dentry), invalidated);
  }

  @Test
  void timeoutDoesNotStartBeforeReplyIsSent() {
    scheduler.runnable = false;
    Runnable sent = leases.grant(THREAD, dentry).orElseThrow();
    scheduler.millis += 2_000;
    assertTrue(leases.grant(THREAD + 1, dentry).isPresent());
    scheduler.millis += 100;
    sent.run();

    assertRecallTakes(30, KEY);
  }

  @Test
  void leasesAreBoundedAndExpireAfterThreadExit() {
    assertEquals(Optional.empty(), leases.grant(0, dentry));
    for (int i = 0; i < KernelDentryLeases.MAX_LEASES; i++) {
      leases.grant(100 + i, dentry).orElseThrow().run();
    }
    scheduler.runnable = false;
    scheduler.millis += 2_000;
    assertEquals(Optional.empty(), leases.grant(THREAD, dentry));

    scheduler.millis += 100;
    assertTrue(leases.grant(THREAD, dentry).isPresent());
  }
}
