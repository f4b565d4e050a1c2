package io.skerry.metadata.maintenance.gc;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.Inode;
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

/// Tests that a multi-step purge deletes everything without repeatedly scanning its own tombstones.
class InodePurgerTest {
  private static final int ROWS = 40;
  private static final int FILES = 1_000;
  private static final int DIRECTORIES = 1_000;

  private final MetadataFixture fixture = new MetadataFixture();
  private final TombstoneCountingReader reader = new TombstoneCountingReader(fixture.store());
  private final InodePurger.Cursor cursor = new InodePurger.Cursor();
  private final Set<InodeId> open = new HashSet<>();
  private long nanos;

  /// Counts the tombstones that a database would have to skip during scans.
  private static final class TombstoneCountingReader implements StateReader {
    private final MemoryStore store;
    private final TreeSet<RowKey<?>> deleted = new TreeSet<>();
    private long skippedTombstones;

    TombstoneCountingReader(MemoryStore store) {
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
        skippedTombstones++;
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
    return cursor.next(reader, row -> open.contains(row.inode()));
  }

  /// Runs the purge to completion and returns the number of steps.
  private int purge() {
    cursor.begin(nanos += TimeUnit.SECONDS.toNanos(10));
    for (int steps = 0; ; steps++) {
      Optional<PurgeStep.Start> start = next();
      if (start.isEmpty()) {
        return steps;
      }
      step(start.get());
    }
  }

  private void step(PurgeStep.Start start) {
    Batch batch = new Batch(reader);
    PurgeStep step = new PurgeStep(fixture.tick(), ROWS, start);
    batch.execute(new Submission(Caller.SERVICE, Optional.empty(), step));
    reader.commit(batch.changes());
  }

  private void delete(String path) {
    fixture.runOk(new DeleteTree(fixture.tick(), MetadataFixture.ADMIN, at(path)));
  }

  @Test
  void stepsDoNotRescanEarlierTombstones() {
    fixture.mkdir(ALICE, "d", 0755);
    for (int i = 0; i < FILES; i++) {
      fixture.createFile(ALICE, "d/f" + i, 0644);
    }
    for (int i = 0; i < DIRECTORIES; i++) {
      fixture.mkdir(ALICE, "d/sub" + i, 0755);
      fixture.createFile(ALICE, "d/sub" + i + "/f", 0644);
    }
    delete("d");

    int steps = purge();

    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    assertEquals(List.of(), fixture.store().all(Dentry.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
    assertTrue(steps > FILES / ROWS, () -> steps + " steps");
    // Each step seeks to its start twice, skipping only the previous step's tombstones.
    assertTrue(
        reader.skippedTombstones <= 4L * ROWS * steps,
        () -> reader.skippedTombstones + " tombstones skipped; steps: " + steps);
  }

  @Test
  void throttlesOnlyUnderForegroundLoad() {
    ThrottledSteps.Throttle throttle = new ThrottledSteps.Throttle();
    throttle.begin(1_000);
    throttle.step(1_000); // the purge step itself is not counted yet
    assertFalse(throttle.isUnderLoad());
    throttle.step(1_002);
    assertFalse(throttle.isUnderLoad());
    throttle.step(1_040);
    assertTrue(throttle.isUnderLoad());

    throttle.begin(2_000);
    assertTrue(throttle.isUnderLoad(), "the state persists until the next step");
    throttle.step(2_001);
    assertFalse(throttle.isUnderLoad());
  }

  @Test
  void throttleDelayShrinksWhileBacklogPersists() {
    long minute = TimeUnit.MINUTES.toNanos(1);
    ThrottledSteps.Throttle throttle = new ThrottledSteps.Throttle();
    assertEquals(0, throttle.delayNanos(100, 0));
    throttle.step(40);
    assertEquals(900, throttle.delayNanos(100, minute - 1));
    assertEquals(200, throttle.delayNanos(100, minute));
    throttle.onIdle();
    assertEquals(900, throttle.delayNanos(100, 2 * minute));
  }

  @Test
  void openInodeIsSkippedAndPurgedLater() {
    fixture.mkdir(ALICE, "a", 0755);
    fixture.createFile(ALICE, "a/f", 0644);
    fixture.mkdir(ALICE, "b", 0755);
    fixture.createFile(ALICE, "b/f", 0644);
    open.add(fixture.stat("a").id());
    delete("a");
    delete("b");

    cursor.next(reader, row -> false); // positions the cursor at the first inode
    PurgeStep.Start start = next().orElseThrow();
    DetachedInode second = fixture.store().all(DetachedInode.class).get(1);
    assertEquals(second.sequence(), start.sequence());

    open.clear();
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void openInodesAreNotRecheckedAtEveryStep() {
    for (int i = 0; i < FILES; i++) {
      String name = "open" + i;
      open.add(fixture.mkdir(ALICE, name, 0755).id());
      fixture.createFile(ALICE, name + "/f", 0644);
      delete(name);
    }
    fixture.mkdir(ALICE, "tree", 0755);
    for (int i = 0; i < FILES; i++) {
      fixture.createFile(ALICE, "tree/f" + i, 0644);
    }
    delete("tree");
    AtomicLong checks = new AtomicLong();

    cursor.begin(nanos);
    long steps = 0;
    Optional<PurgeStep.Start> start = cursor.next(reader, row -> countAndCheckOpen(checks, row));
    while (start.isPresent()) {
      step(start.get());
      steps++;
      start = cursor.next(reader, row -> countAndCheckOpen(checks, row));
    }
    assertEquals(FILES, fixture.store().all(DetachedInode.class).size());
    assertTrue(checks.get() <= FILES + 2 * steps, () -> checks + " lease checks");

    open.clear();
    cursor.begin(nanos + 1);
    assertTrue(next().isEmpty(), "the next round is not due");
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
  }

  private boolean countAndCheckOpen(AtomicLong checks, DetachedInode row) {
    checks.incrementAndGet();
    return open.contains(row.inode());
  }

  @Test
  void directoryWithSkippedEntriesIsRescanned() {
    fixture.mkdir(ALICE, "d", 0755);
    fixture.createFile(ALICE, "d/a", 0644);
    fixture.createFile(ALICE, "d/z", 0644);
    delete("d");
    DetachedInode row = fixture.store().all(DetachedInode.class).get(0);
    Dentry last = fixture.store().all(Dentry.class).get(1);
    PurgeStep.Start tooFar = new PurgeStep.Start(row.sequence(), Optional.of(last.name()));
    fixture.runOk(new PurgeStep(fixture.tick(), ROWS, tooFar));
    assertEquals(1, fixture.store().all(Dentry.class).size());

    purge();
    assertEquals(1, fixture.store().all(Inode.class).size());
  }

  @Test
  void longOpenInodeDoesNotCauseTombstoneRescans() {
    for (int i = 0; i < 100; i++) {
      Inode directory = fixture.mkdir(ALICE, "d", 0755);
      fixture.createFile(ALICE, "d/f", 0644);
      if (i == 0) {
        open.add(directory.id());
      }
      delete("d");
      purge();
    }
    reader.skippedTombstones = 0;
    purge();
    assertTrue(
        reader.skippedTombstones <= 1, () -> reader.skippedTombstones + " tombstones skipped");

    open.clear();
    purge();
    assertEquals(List.of(), fixture.store().all(DetachedInode.class));
  }
}
