package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.group.ServiceCommands;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.ReadCounts;
import io.skerry.metadata.raft.View;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.time.Instant;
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
  private static final int ROWS = 500;

  /// Step size while clients are active.
  private static final int ROWS_BESIDE = 100;

  /// Delay between steps while clients are active, as a multiple of the step duration.
  private static final int PAUSE = 9;

  /// Shorter delay used once a backlog has lasted a minute, so that continuous deletes cannot
  /// outpace the purge.
  private static final int PAUSE_BEHIND = 2;

  private static final long BEHIND_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Time limit per run, so that slow steps do not starve other tasks.
  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(2);

  private static final int PAGE = 256;
  private static final long NANOS_PER_SECOND = 1_000_000_000L;

  private final GroupReplica replica;
  private final InstantSource clock;
  private final Search search = new Search();
  private final Company company = new Company();
  private long term;

  public InodePurger(GroupReplica replica, InstantSource clock) {
    this.replica = replica;
    this.clock = clock;
  }

  /// Purges until nothing is left or the time limit is reached.
  public void run() throws InterruptedException, ExecutionException, TimeoutException {
    company.begin(calls());
    long started = System.nanoTime();
    search.begin(started);
    while (System.nanoTime() - started < RUN_NANOS) {
      Optional<PurgeStep.Start> start = next();
      if (start.isEmpty()) {
        company.done();
        return;
      }
      int rows = company.present() ? ROWS_BESIDE : ROWS;
      long began = System.nanoTime();
      ServiceCommands.submit(replica, new PurgeStep(nowNanos(), rows, start.get()));
      long taken = System.nanoTime() - began;
      company.step(calls());
      TimeUnit.NANOSECONDS.sleep(company.pauseNanos(taken, began + taken));
    }
  }

  private Optional<PurgeStep.Start> next() {
    OpenFileTable holds = replica.holds();
    if (!replica.leading() || holds.unheard()) {
      return Optional.empty();
    }
    if (replica.term() != term) {
      term = replica.term();
      search.reset();
    }
    try (View view = replica.appliedView()) {
      return search.next(view, row -> holds.held(row.namespace(), row.inode()));
    }
  }

  private long calls() {
    ReadCounts reads = replica.reads();
    return replica.meter().commands() + reads.atOnce() + reads.waited() + reads.recent();
  }

  private long nowNanos() {
    Instant now = clock.instant();
    return now.getEpochSecond() * NANOS_PER_SECOND + now.getNano();
  }

  /// Slows the purge down under client load, defined as at least one request per two steps.
  static final class Company {
    private long first;
    private int steps;
    private boolean present;
    private OptionalLong busySinceNanos = OptionalLong.empty();

    /// @param calls total number of commands and reads that the group has served
    void begin(long calls) {
      first = calls;
      steps = 0;
    }

    /// Records a completed step, which may not be included in `calls` yet.
    void step(long calls) {
      steps++;
      present = 2 * (calls - first - steps) >= steps;
    }

    boolean present() {
      return present;
    }

    /// Returns the delay to apply after a step of the given duration.
    long pauseNanos(long takenNanos, long nowNanos) {
      long since = busySinceNanos.orElse(nowNanos);
      busySinceNanos = OptionalLong.of(since);
      long factor = nowNanos - since < BEHIND_NANOS ? PAUSE : PAUSE_BEHIND;
      return present ? Math.min(RUN_NANOS, factor * takenNanos) : 0;
    }

    /// Called when nothing is left to purge.
    void done() {
      busySinceNanos = OptionalLong.empty();
    }
  }

  /// Position of the purge. Detached inodes get increasing sequence numbers, so none appear behind
  /// the cursor. Open inodes are skipped and rechecked in the next round.
  static final class Search {
    /// Delay between rounds, per skipped row. Rechecking a row takes about a microsecond.
    private static final long NANOS_PER_ROW = 500_000;

    private static final long MAX_ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Sequence numbers of the skipped rows before `next`. They are read with point lookups to
    /// avoid the tombstones between them.
    private final NavigableSet<Long> passed = new TreeSet<>();

    /// Position of the current round within `skipped`.
    private long again;

    private long next;
    private long roundNanos;
    private PurgeStep.Start last = PurgeStep.Start.BEGINNING;

    void reset() {
      passed.clear();
      again = 0;
      next = 0;
      last = PurgeStep.Start.BEGINNING;
    }

    /// Starts a new round over the skipped rows, unless the last round was too recent.
    void begin(long nowNanos) {
      if (nowNanos - roundNanos >= Math.min(passed.size() * NANOS_PER_ROW, MAX_ROUND_NANOS)) {
        roundNanos = nowNanos;
        again = 0;
      }
    }

    /// Returns the first inode that is not open, or empty if this round has none left.
    Optional<PurgeStep.Start> next(StateReader state, Predicate<DetachedInode> held) {
      Optional<PurgeStep.Start> start =
          closed(state, held)
              .or(() -> further(state, held))
              .map(row -> new PurgeStep.Start(row.sequence(), entry(state, row)));
      last = start.orElse(last);
      return start;
    }

    /// Returns the next skipped inode that has since been closed.
    private Optional<DetachedInode> closed(StateReader state, Predicate<DetachedInode> held) {
      for (Iterator<Long> rest = passed.tailSet(again).iterator(); rest.hasNext(); ) {
        again = rest.next();
        Optional<DetachedInode> row = state.get(DetachedInode.key(again));
        if (row.isEmpty()) {
          rest.remove();
        } else if (!held.test(row.get())) {
          return row;
        }
      }
      again = Long.MAX_VALUE;
      return Optional.empty();
    }

    private Optional<DetachedInode> further(StateReader state, Predicate<DetachedInode> held) {
      while (true) {
        List<DetachedInode> page = state.scan(DetachedInode.from(next), PAGE);
        for (DetachedInode row : page) {
          next = row.sequence();
          if (!held.test(row)) {
            return Optional.of(row);
          }
          passed.add(next++);
        }
        if (page.size() < PAGE) {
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
