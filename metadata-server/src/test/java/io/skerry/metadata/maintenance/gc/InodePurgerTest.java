package io.skerry.metadata.maintenance.gc;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.DetachedInode;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/// Whether a purge of many steps finds everything without walking over what it has deleted.
class InodePurgerTest {
  private static final int ROWS = 40;
  private static final int FILES = 1_000;
  private static final int DIRECTORIES = 1_000;

  private final Scene fixture = new Scene();
  private final Traces traces = new Traces(fixture.store());
  private final InodePurger.Cursor search = new InodePurger.Cursor();
  private final Set<InodeId> open = new HashSet<>();
  private long nanos;

  /// Rows, and the keys of rows that were deleted: a database walks over those, too.
  private static final class Traces implements StateReader {
    private final MemoryStore store;
    private final TreeSet<RowKey<?>> deleted = new TreeSet<>();
    private long walked;

    Traces(MemoryStore store) {
      this.store = store;
    }

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      return store.get(key);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      List<R> rows = store.scan(range, limit);
      boolean toTheEnd = rows.size() < limit;
      for (RowKey<?> key : deleted.tailSet(new RowKey<>(range.table(), range.from()))) {
        boolean inside = key.table() == range.table() && range.contains(key.bytes());
        if (!inside || (!toTheEnd && key.compareTo(rows.get(rows.size() - 1).key()) > 0)) {
          break;
        }
        walked++;
      }
      return rows;
    }

    void commit(List<Change> changes) {
      for (Change change : changes) {
        if (change instanceof Change.Delete(RowKey<?> key)) {
          deleted.add(key);
        }
      }
      store.commit(store.appliedIndex() + 1, changes);
    }
  }

  private Optional<PurgeStep.Start> next() {
    return search.next(traces, row -> open.contains(row.inode()));
  }

  /// Purges to the end and answers how many steps it took.
  private int purge() {
    search.begin(nanos += TimeUnit.SECONDS.toNanos(10));
    for (int steps = 0; ; steps++) {
      Optional<PurgeStep.Start> start = next();
      if (start.isEmpty()) {
        return steps;
      }
      step(start.get());
    }
  }

  private void step(PurgeStep.Start start) {
    Batch batch = new Batch(traces);
    PurgeStep step = new PurgeStep(fixture.tick(), ROWS, start);
    batch.execute(new Submission(Caller.SERVICE, Optional.empty(), step));
    traces.commit(batch.changes());
  }

  private void delete(String path) {
    fixture.done(new DeleteTree(fixture.tick(), Scene.ADMIN, at(path)));
  }

  @Test
  void noStepWalksOverWhatAllBeforeItHaveDeleted() {
    fixture.directory(ALICE, "d", 0755);
    for (int i = 0; i < FILES; i++) {
      fixture.file(ALICE, "d/f" + i, 0644);
    }
    for (int i = 0; i < DIRECTORIES; i++) {
      fixture.directory(ALICE, "d/sub" + i, 0755);
      fixture.file(ALICE, "d/sub" + i + "/f", 0644);
    }
    delete("d");

    int steps = purge();

    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    assertEquals(List.of(), fixture.store().all(Dentry.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
    assertTrue(steps > FILES / ROWS, () -> steps + " steps");
    // A step looks for its start and finds it again, over the traces of the step before it.
    assertTrue(traces.walked <= 4L * ROWS * steps, () -> traces.walked + " in " + steps);
  }

  @Test
  void stepsAreSmallOnlyWhileOthersWork() {
    InodePurger.Throttle company = new InodePurger.Throttle();
    company.begin(1_000);
    company.step(1_000); // its own step is not counted yet
    assertFalse(company.isUnderLoad());
    company.step(1_002);
    assertFalse(company.isUnderLoad());
    company.step(1_040);
    assertTrue(company.isUnderLoad());

    company.begin(2_000);
    assertTrue(company.isUnderLoad(), "until a step shows something else");
    company.step(2_001);
    assertFalse(company.isUnderLoad());
  }

  @Test
  void othersGetLessOfTheTimeWhileThePurgeStaysBehind() {
    long minute = TimeUnit.MINUTES.toNanos(1);
    InodePurger.Throttle company = new InodePurger.Throttle();
    assertEquals(0, company.delayNanos(100, 0));
    company.step(40);
    assertEquals(900, company.delayNanos(100, minute - 1));
    assertEquals(200, company.delayNanos(100, minute));
    company.onIdle();
    assertEquals(900, company.delayNanos(100, 2 * minute));
  }

  @Test
  void whatIsOpenIsPassedOverAndFoundLater() {
    fixture.directory(ALICE, "a", 0755);
    fixture.file(ALICE, "a/f", 0644);
    fixture.directory(ALICE, "b", 0755);
    fixture.file(ALICE, "b/f", 0644);
    open.add(fixture.stat("a").id());
    delete("a");
    delete("b");

    search.next(traces, row -> false); // knows the first one
    PurgeStep.Start start = next().orElseThrow();
    DetachedInode second = fixture.store().all(DetachedInode.class).get(1);
    assertEquals(second.sequence(), start.sequence());

    open.clear();
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void manyOpenFilesAreNotLookedAtForEveryStep() {
    for (int i = 0; i < FILES; i++) {
      String name = "open" + i;
      open.add(fixture.directory(ALICE, name, 0755).id());
      fixture.file(ALICE, name + "/f", 0644);
      delete(name);
    }
    fixture.directory(ALICE, "tree", 0755);
    for (int i = 0; i < FILES; i++) {
      fixture.file(ALICE, "tree/f" + i, 0644);
    }
    delete("tree");
    AtomicLong looks = new AtomicLong();

    search.begin(nanos);
    long steps = 0;
    Optional<PurgeStep.Start> start = search.next(traces, row -> looked(looks, row));
    while (start.isPresent()) {
      step(start.get());
      steps++;
      start = search.next(traces, row -> looked(looks, row));
    }
    assertEquals(FILES, fixture.store().all(DetachedInode.class).size());
    assertTrue(looks.get() <= FILES + 2 * steps, () -> looks + " looks");

    open.clear();
    search.begin(nanos + 1);
    assertTrue(next().isEmpty(), "the next round is not due");
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
  }

  private boolean looked(AtomicLong looks, DetachedInode row) {
    looks.incrementAndGet();
    return open.contains(row.inode());
  }

  @Test
  void aDirectoryWhoseFirstNamesWereSkippedIsSearchedAgain() {
    fixture.directory(ALICE, "d", 0755);
    fixture.file(ALICE, "d/a", 0644);
    fixture.file(ALICE, "d/z", 0644);
    delete("d");
    DetachedInode row = fixture.store().all(DetachedInode.class).get(0);
    Dentry last = fixture.store().all(Dentry.class).get(1);
    PurgeStep.Start tooFar = new PurgeStep.Start(row.sequence(), Optional.of(last.name()));
    fixture.done(new PurgeStep(fixture.tick(), ROWS, tooFar));
    assertEquals(1, fixture.store().all(Dentry.class).size());

    purge();
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void whatStaysOpenMakesNoRoundWalkOverWhatWasPurgedSince() {
    for (int i = 0; i < 100; i++) {
      Inode directory = fixture.directory(ALICE, "d", 0755);
      fixture.file(ALICE, "d/f", 0644);
      if (i == 0) {
        open.add(directory.id());
      }
      delete("d");
      purge();
    }
    traces.walked = 0;
    purge();
    assertTrue(traces.walked <= 1, () -> traces.walked + " traces");

    open.clear();
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
  }
}
