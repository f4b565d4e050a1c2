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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// P2: a name is given back only when the kernel's time for it is over, whenever that has begun.
final class KernelDentryLeasesTest {
  private static final int THREAD = 7;
  private static final long MARK = -5;

  private final Played machine = new Played();
  private final List<String> log = new ArrayList<>();
  private final KernelDentryLeases names = new KernelDentryLeases(machine, log::add);
  private final List<KernelDentryLeases.Dentry> dropped = new ArrayList<>();
  private final CompletableFuture<Void> drop = new CompletableFuture<>();
  private final KernelDentryLeases.Dentry name;

  /// Each look at its clock takes a tick.
  private static final class Played extends LinuxScheduler {
    private long millis;
    private long runsFromMillis = Long.MAX_VALUE;
    private boolean runnable = true;
    private boolean ended;
    private long shownFromMillis;

    @Override
    public boolean hasThreadStats() {
      return millis >= shownFromMillis;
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
      return ended;
    }

    @Override
    public long cpuTimeNanos(int thread) {
      long ran = 500 + Math.max(0, millis - runsFromMillis);
      return hasThreadStats() ? TimeUnit.MILLISECONDS.toNanos(ran) : 0;
    }
  }

  KernelDentryLeasesTest() throws FuseException {
    NodeTable nodes = new NodeTable(KernelCacheInvalidatorTest.status(10, FileType.DIRECTORY));
    name = new KernelDentryLeases.Dentry(1, "a", nodes.node(NodeTable.ROOT), List.of(3L, MARK));
  }

  private void lend() {
    names.grant(THREAD, name).orElseThrow().run();
  }

  private void assertLogged(String words) {
    assertTrue(log.size() == 1 && log.getFirst().contains(words), log::toString);
  }

  /// Give or take some ticks, but never less.
  private void assertWaits(long millis, Long... marks) {
    long began = machine.millis;
    names.recall(
        List.of(marks),
        it -> {
          dropped.addAll(it);
          return drop;
        });
    long waited = machine.millis - began;
    assertTrue(waited >= millis && waited < millis + 25, waited + " ms");
  }

  @Test
  void onlyWhatItHangsOnWaitsAndCoolsItDown() {
    lend();
    assertFalse(name.node().recordWalk(2));
    assertWaits(0, 4L);
    assertTrue(name.node().recordWalk(2));

    names.onRequest(THREAD);
    assertWaits(30, 4L, MARK);
    assertFalse(name.node().recordWalk(2));
    assertWaits(0, MARK);
  }

  @Test
  void itsTimeCountsFromWhenTheThreadIsSeenToSleep() {
    lend();
    machine.millis += 500;
    machine.runnable = false;

    assertWaits(30);
  }

  @Test
  void orToRun() {
    lend();
    names.onRequest(THREAD + 1);
    machine.runsFromMillis = machine.millis + 100;

    assertWaits(130, MARK);
    assertEquals(List.of(), dropped);
  }

  @Test
  void itIsTakenByForceFromAThreadThatStarves() {
    lend();
    drop.complete(null);

    assertWaits(230, MARK);
    assertLogged("was taken");
    assertEquals(List.of(name), dropped);
  }

  @Test
  void aNoticeThatHangsIsWaitedForLongerThanALeaseButNotForEver() {
    lend();

    assertWaits(1_000, MARK);
    assertLogged("not been taken");
    assertEquals(List.of(name), dropped);
  }

  @Test
  void aNoticeThatFailsTakesNothing() {
    lend();
    drop.completeExceptionally(new IOException("no memory"));
    assertWaits(1_000, MARK);
    assertLogged("no memory");
  }

  @Test
  void aTimeThatCouldNotBeReadIsNoSignOfRunning() {
    lend();
    machine.shownFromMillis = machine.millis + 50;
    drop.complete(null);
    assertWaits(230, MARK);
  }

  @Test
  void nothingIsLentWhereThreadsAreNotShown() {
    machine.shownFromMillis = Long.MAX_VALUE;
    assertEquals(Optional.empty(), new KernelDentryLeases(machine, log::add).grant(THREAD, name));
    assertLogged("/proc");
  }

  private long lendListed() {
    KernelDentryLeases.Dentry other =
        new KernelDentryLeases.Dentry(1, "b", name.node(), List.of(3L));
    KernelDentryLeases.AckMarker receipt =
        names.grantForListing(THREAD, List.of(other, name)).orElseThrow();
    receipt.sent().run();
    return receipt.id();
  }

  @Test
  void aListingCountsFromItsReceiptOrTheEndOfItsThread() {
    names.onMarkerForgotten(lendListed());
    assertWaits(30, MARK);
    var _ = lendListed();
    machine.ended = true;
    assertWaits(30, MARK);
  }

  @Test
  void butNotFromAnOlderReceiptOrBecauseTheThreadSleeps() {
    long older = lendListed();
    names.onRequest(THREAD);
    var _ = lendListed();
    names.onMarkerForgotten(older);
    machine.runnable = false;
    drop.complete(null);
    assertWaits(230, MARK);
    assertEquals(List.of(name), dropped);
  }

  @Test
  void whoStillSleepsForHisAnswerHasNotTakenIt() {
    machine.runnable = false;
    Runnable sent = names.grant(THREAD, name).orElseThrow();
    machine.millis += 2_000;
    assertTrue(names.grant(THREAD + 1, name).isPresent());
    machine.millis += 100;
    sent.run();

    assertWaits(30, MARK);
  }

  @Test
  void loansAreBoundedAndThoseOfThreadsThatHaveEndedGo() {
    assertEquals(Optional.empty(), names.grant(0, name));
    for (int i = 0; i < KernelDentryLeases.MAX_LEASES; i++) {
      names.grant(100 + i, name).orElseThrow().run();
    }
    machine.runnable = false;
    machine.millis += 2_000;
    assertEquals(Optional.empty(), names.grant(THREAD, name));

    machine.millis += 100;
    assertTrue(names.grant(THREAD, name).isPresent());
  }
}
