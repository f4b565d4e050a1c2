package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.ReadCounts;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;

/// Purges detached trees and unlinked files that are no longer open, in steps small enough not to
/// affect client latency. Finds the next inode outside the commit loop and keeps a cursor, because
/// a scan from the start would have to skip the tombstones of everything already purged. Not
/// thread-safe.
public final class InodePurger {
  /// A step of this size occupies the commit loop for a few milliseconds.
  private static final int ROWS_PER_STEP = 500;

  /// Step size while clients are active.
  private static final int ROWS_PER_STEP_UNDER_LOAD = 100;

  /// Delay between steps while clients are active, as a multiple of the step duration.
  private static final int DELAY_FACTOR = 9;

  /// Shorter delay used once a backlog has lasted a minute, so that continuous deletes cannot
  /// outpace the purge.
  private static final int BACKLOG_DELAY_FACTOR = 2;

  private static final long BACKLOG_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Time limit per run, so that slow steps do not starve other tasks.
  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int PAGE_SIZE = 256;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final Cursor cursor = new Cursor();
  private final Throttle throttle = new Throttle();
  private long term;

  public InodePurger(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
  }

  /// Purges until nothing is left or the time limit is reached.
  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    throttle.begin(calls());
    long started = System.nanoTime();
    cursor.begin(started);
    while (System.nanoTime() - started < RUN_NANOS) {
      Optional<PurgeStep.Start> start = next();
      if (start.isEmpty()) {
        throttle.onIdle();
        return;
      }
      int rows = throttle.isUnderLoad() ? ROWS_PER_STEP_UNDER_LOAD : ROWS_PER_STEP;
      long stepStartNanos = System.nanoTime();
      ServiceCommands.submit(replica, new PurgeStep(EpochNanos.now(clock), rows, start.get()));
      long stepNanos = System.nanoTime() - stepStartNanos;
      throttle.step(calls());
      TimeUnit.NANOSECONDS.sleep(throttle.delayNanos(stepNanos, stepStartNanos + stepNanos));
    }
  }

  private Optional<PurgeStep.Start> next() {
    OpenFileTable openFiles = replica.openFiles();
    if (!replica.isLeader() || openFiles.isInGracePeriod()) {
      return Optional.empty();
    }
    if (replica.term() != term) {
      term = replica.term();
      cursor.reset();
    }
    return replica.readApplied(
        view -> cursor.next(view, row -> openFiles.isLeased(row.namespace(), row.inode())));
  }

  private long calls() {
    ReadCounts reads = replica.readCounts();
    return replica.commitMetrics().commands() + reads.lease() + reads.leaseWait() + reads.stale();
  }

  /// Slows the purge down under client load, defined as at least one request per two steps.
  static final class Throttle {
    private long initialCalls;
    private int steps;
    private boolean underLoad;
    private OptionalLong busySinceNanos = OptionalLong.empty();

    /// @param calls total number of commands and reads that the group has served
    void begin(long calls) {
      initialCalls = calls;
      steps = 0;
    }

    /// Records a completed step, which may not be included in `calls` yet.
    void step(long calls) {
      steps++;
      underLoad = 2 * (calls - initialCalls - steps) >= steps;
    }

    boolean isUnderLoad() {
      return underLoad;
    }

    /// Returns the delay to apply after a step of the given duration.
    long delayNanos(long stepNanos, long nowNanos) {
      long since = busySinceNanos.orElse(nowNanos);
      busySinceNanos = OptionalLong.of(since);
      long factor = nowNanos - since < BACKLOG_NANOS ? DELAY_FACTOR : BACKLOG_DELAY_FACTOR;
      return underLoad ? Math.min(RUN_NANOS, factor * stepNanos) : 0;
    }

    /// Called when nothing is left to purge.
    void onIdle() {
      busySinceNanos = OptionalLong.empty();
    }
  }

  /// Position of the purge. Detached inodes get increasing sequence numbers, so none appear behind
  /// the cursor. Open inodes are skipped and rechecked in the next round.
  static final class Cursor {
    /// Delay between rounds, per skipped row. Rechecking a row takes about a microsecond.
    private static final long NANOS_PER_ROW = 500_000;

    private static final long MAX_ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Sequence numbers of the skipped rows before `next`. They are read with point lookups to
    /// avoid the tombstones between them.
    private final NavigableSet<Long> skipped = new TreeSet<>();

    /// Position of the current round within `skipped`.
    private long recheckFrom;

    private long next;
    private long roundNanos;
    private PurgeStep.Start last = PurgeStep.Start.BEGINNING;

    void reset() {
      skipped.clear();
      recheckFrom = 0;
      next = 0;
      last = PurgeStep.Start.BEGINNING;
    }

    /// Starts a new round over the skipped rows, unless the last round was too recent.
    void begin(long nowNanos) {
      if (nowNanos - roundNanos >= Math.min(skipped.size() * NANOS_PER_ROW, MAX_ROUND_NANOS)) {
        roundNanos = nowNanos;
        recheckFrom = 0;
      }
    }

    /// Returns the first inode that is not open, or empty if this round has none left.
    Optional<PurgeStep.Start> next(StateReader state, Predicate<DetachedInode> isOpen) {
      Optional<PurgeStep.Start> start =
          nextClosed(state, isOpen)
              .or(() -> scanForward(state, isOpen))
              .map(row -> new PurgeStep.Start(row.sequence(), entry(state, row)));
      last = start.orElse(last);
      return start;
    }

    /// Returns the next skipped inode that has since been closed.
    private Optional<DetachedInode> nextClosed(StateReader state, Predicate<DetachedInode> isOpen) {
      for (Iterator<Long> remaining = skipped.tailSet(recheckFrom).iterator();
          remaining.hasNext(); ) {
        recheckFrom = remaining.next();
        Optional<DetachedInode> row = state.get(DetachedInode.key(recheckFrom));
        if (row.isEmpty()) {
          remaining.remove();
        } else if (!isOpen.test(row.get())) {
          return row;
        }
      }
      recheckFrom = Long.MAX_VALUE;
      return Optional.empty();
    }

    private Optional<DetachedInode> scanForward(
        StateReader state, Predicate<DetachedInode> isOpen) {
      while (true) {
        List<DetachedInode> page = state.scan(DetachedInode.from(next), PAGE_SIZE);
        for (DetachedInode row : page) {
          next = row.sequence();
          if (!isOpen.test(row)) {
            return Optional.of(row);
          }
          skipped.add(next++);
        }
        if (page.size() < PAGE_SIZE) {
          return Optional.empty();
        }
      }
    }

    /// Returns the directory's first remaining name, resuming from the previous step if possible.
    private Optional<Name> entry(StateReader state, DetachedInode row) {
      return last.entry()
          .filter(name -> last.sequence() == row.sequence())
          .flatMap(name -> firstName(state, Dentry.from(row.namespace(), row.inode(), name)))
          .or(() -> firstName(state, Dentry.of(row.namespace(), row.inode())));
    }

    private static Optional<Name> firstName(StateReader state, RowRange<Dentry> range) {
      return state.scan(range, 1).stream().findFirst().map(Dentry::name);
    }
  }
}
