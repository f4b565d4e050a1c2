package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.group.EpochNanos;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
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
  private static final int PAGE_SIZE = 256;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final Cursor cursor = new Cursor();
  private final ThrottledSteps steps;
  private long term;

  public InodePurger(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
    this.steps = new ThrottledSteps(replica);
  }

  /// Purges until nothing is left or the time limit is reached.
  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    cursor.begin(System.nanoTime());
    steps.run(rows -> next().map(start -> new PurgeStep(EpochNanos.now(clock), rows, start)));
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
