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

/// Purges detached trees and files that nobody has open, in steps that others hardly notice. Looks
/// for what comes next outside the commit loop and remembers where it was: a database walks over
/// everything that was deleted in front of what is asked for. One thread.
public final class InodePurger {
  /// A step of so many rows keeps the commit loop busy for some milliseconds.
  private static final int ROWS = 500;

  /// The same while clients change or read.
  private static final int ROWS_BESIDE = 100;

  /// Then there is so much time between two steps for each that a step takes.
  private static final int PAUSE = 9;

  /// The same once it has been behind for so long: who removes trees all the time must not outrun
  /// it.
  private static final int PAUSE_BEHIND = 2;

  private static final long BEHIND_NANOS = TimeUnit.MINUTES.toNanos(1);

  /// Of one run, so that other duties get their turn however slow the steps are.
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

  /// Purges until nothing is left, or for long enough.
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

  /// Whether others are served beside the purge: a call for every second step at least.
  static final class Company {
    private long first;
    private int steps;
    private boolean present;
    private OptionalLong busySinceNanos = OptionalLong.empty();

    /// @param calls commands and reads that the group has answered so far
    void begin(long calls) {
      first = calls;
      steps = 0;
    }

    /// One more step is done. It may be counted a moment later.
    void step(long calls) {
      steps++;
      present = 2 * (calls - first - steps) >= steps;
    }

    boolean present() {
      return present;
    }

    /// How long to leave to others after a step that has taken so long.
    long pauseNanos(long takenNanos, long nowNanos) {
      long since = busySinceNanos.orElse(nowNanos);
      busySinceNanos = OptionalLong.of(since);
      long factor = nowNanos - since < BEHIND_NANOS ? PAUSE : PAUSE_BEHIND;
      return present ? Math.min(RUN_NANOS, factor * takenNanos) : 0;
    }

    /// Nothing is left to purge.
    void done() {
      busySinceNanos = OptionalLong.empty();
    }
  }

  /// Where the purge goes on. What is detached later gets a higher number, so nothing appears
  /// behind it; what somebody has open is passed over and looked at again in the next round.
  static final class Search {
    /// Rounds are so far apart for each row that was passed over, which takes a microsecond.
    private static final long NANOS_PER_ROW = 500_000;

    private static final long MAX_ROUND_NANOS = TimeUnit.SECONDS.toNanos(10);

    /// Numbers of the rows in front of `next`. They are looked up one by one: between them lie the
    /// traces of all that was purged while they were open.
    private final NavigableSet<Long> passed = new TreeSet<>();

    /// Where this round goes on among them.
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

    /// Begins a round unless the last one was a moment ago and had much to pass over.
    void begin(long nowNanos) {
      if (nowNanos - roundNanos >= Math.min(passed.size() * NANOS_PER_ROW, MAX_ROUND_NANOS)) {
        roundNanos = nowNanos;
        again = 0;
      }
    }

    /// The first inode that nobody has open; empty if there is none left in this round.
    Optional<PurgeStep.Start> next(StateReader state, Predicate<DetachedInode> held) {
      Optional<PurgeStep.Start> start =
          closed(state, held)
              .or(() -> further(state, held))
              .map(row -> new PurgeStep.Start(row.sequence(), entry(state, row)));
      last = start.orElse(last);
      return start;
    }

    /// The next of those that were passed over which is open no more.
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

    /// The first name left in a directory that the last step began with.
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
