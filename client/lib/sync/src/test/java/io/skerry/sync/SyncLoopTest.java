package io.skerry.sync;

import static io.skerry.sync.PassSchedulerTest.report;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.sync.Problem.Kind;
import io.skerry.sync.SyncStatus.State;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Runs a loop whose clock stands still, so that only requests start passes.
@Timeout(60)
final class SyncLoopTest implements SyncLoop.Target, SyncLoop.Observer {
  private interface Pass {
    SyncReport run() throws IOException;
  }

  private final BlockingQueue<SyncStatus> statuses = new LinkedBlockingQueue<>();
  private final SyncLoop loop = new SyncLoop(this, Optional.empty(), this, () -> 0);
  private final Thread thread = new Thread(loop::run);
  private volatile Pass pass = () -> report();
  private boolean watched;
  private boolean cancelled;

  @AfterEach
  void stopCancelsTheTargetAndWaiters() throws InterruptedException {
    loop.stop();
    thread.join();
    assertTrue(cancelled);
    assertThrows(CancellationException.class, () -> loop.awaitPass(Duration.ofDays(1)));
  }

  private SyncStatus after(Pass next) throws InterruptedException {
    pass = next;
    loop.wake();
    return statuses.take();
  }

  @Test
  void statusFollowsThePasses() throws InterruptedException {
    thread.start();
    Optional<Instant> success = Optional.of(statuses.take().lastSuccess().orElseThrow());
    assertEquals(
        new SyncStatus(State.OFFLINE, success, 3, 300, 0, 1, "no route"),
        after(() -> {
          throw new OfflineException("no route", null);
        }));
    assertEquals(
        new SyncStatus(State.FAILED, success, 3, 300, 1, 1, "bug"),
        after(() -> {
          throw new IllegalStateException("bug");
        }));
    assertEquals(
        new SyncStatus(State.ATTENTION, success, 2, 20, 1, 1, "a: why"),
        after(() -> report(Kind.ERROR, Kind.BUSY, Kind.OTHER_DIRECTION)));
    assertEquals(State.IDLE, after(() -> report()).state());
  }

  @Test
  void awaitPassIgnoresAPassThatHasAlreadyStarted() throws Exception {
    Thread waiter = Thread.currentThread();
    pass =
        () -> {
          loop.progress(1, 5, 10, 50);
          while (waiter.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
          }
          pass = () -> report();
          return report(Kind.BUSY);
        };
    assertThrows(TimeoutException.class, () -> loop.awaitPass(Duration.ZERO));
    thread.start();
    assertEquals(new SyncStatus(State.SYNCING, Optional.empty(), 4, 40, 0, 0, ""), statuses.take());
    assertEquals(report(), loop.awaitPass(Duration.ofDays(1)));
  }

  @Override
  public SyncReport sync(Scan scan) throws IOException {
    assertTrue(watched);
    return pass.run();
  }

  @Override
  public Backlog localBacklog() {
    return new Backlog(3, 300);
  }

  @Override
  public List<Conflict> conflicts() {
    return List.of(new Conflict("a", Optional.empty(), false));
  }

  @Override
  public void watch(Runnable onChange) {
    watched = true;
  }

  @Override
  public void cancel() {
    cancelled = true;
  }

  @Override
  public void status(SyncStatus status) {
    statuses.add(status);
  }
}
