package io.skerry.metadata.rules.history;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.backup.RestoredRows;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.CommandSequence;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateEntry;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.MakeSymbolicLink;
import io.skerry.metadata.command.fs.SetDirectoryQuota;
import io.skerry.metadata.command.fs.Unlink;
import io.skerry.metadata.command.gc.PurgeStep;
import io.skerry.metadata.command.gc.ReclaimHistory;
import io.skerry.metadata.fsck.FsckFinding;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.membership.TestChunks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.DetachedInode;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.Tombstone;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.query.OpenForRead;
import io.skerry.metadata.rules.extent.FileContent;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.inode.ExtendedAttributes;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the costs and the corner cases of history that the model simulation does not reach.
final class HistoryStorageTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final MemoryStore store = fixture.store();
  private final HistoryFixture history = new HistoryFixture(fixture);
  private final long session = fixture.openSession(ALICE);
  private final CountingReader counting = new CountingReader();

  private final class CountingReader implements StateReader {
    int reads;
    int scans;
    int largestPage;

    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      reads++;
      return store.get(key);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      List<R> page = store.scan(range, limit);
      scans++;
      largestPage = Math.max(largestPage, page.size());
      return page;
    }
  }

  private Inode write(String path) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.createFile(ALICE, path, 0644);
    fixture.runOk(overwrite(file, 1_000));
    return fixture.stat(path);
  }

  private Command overwrite(Inode file, int length) {
    ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
    return fixture.commit(ALICE, session, file, fixture.writtenChunk(session, chunk, 0, length, 3));
  }

  private Command unlink(String path) {
    return new Unlink(fixture.tick(), ALICE, at(path));
  }

  private List<Change> dryRun(Command command) {
    Batch batch = new Batch(counting);
    assertInstanceOf(
        Outcome.Done.class, batch.execute(new Submission(ALICE, Optional.empty(), command)));
    return batch.changes();
  }

  private int entryBytes(Command command) {
    return LogEntryCodec.encode(new GroupIdentity("c", 1, 1), dryRun(command)).length;
  }

  private static List<FsckFinding> fsck(StateReader state) {
    return new FsckScan(state).step(Integer.MAX_VALUE);
  }

  @Test
  void namesThatArePrefixesOfEachOtherArePagedInOrder() {
    List<String> names = List.of("a", "a\1", "a\1\1", "aa", "ab", "b", "é");
    RowRange<Dentry> all = Dentry.of(NAMESPACE, InodeId.ROOT);
    Map<Snapshot, List<Dentry>> expected = new LinkedHashMap<>();
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      String name = names.get(random.nextInt(names.size()));
      if (fixture.exists(name)) {
        fixture.runOk(unlink(name));
      } else {
        fixture.createFile(ALICE, name, 0644);
      }
      expected.put(history.snapshot("s" + i), store.scanAll(all));
    }

    expected.forEach((snapshot, entries) -> {
      StateReader past = new GenerationReader(store, snapshot);
      assertEquals(entries, past.scanAll(all));
      for (int i = 0; i < entries.size(); i++) {
        assertEquals(
            entries.stream().skip(i + 1).limit(2).toList(),
            past.scan(all.after(entries.get(i).key()), 2));
      }
    });
  }

  @Test
  void newEntriesNeedNoHistoryAndAreSkippedInBoundedPages() {
    write("z");
    Snapshot snapshot = history.snapshot("s");
    for (int i = 0; i < 3_000; i++) {
      fixture.createFile(ALICE, "f" + i, 0644);
    }

    List<Dentry> entries =
        new GenerationReader(counting, snapshot).scanAll(Dentry.of(NAMESPACE, InodeId.ROOT));

    assertEquals(List.of(new Name("z")), entries.stream().map(Dentry::name).toList());
    assertEquals(1, store.all(HistoryRow.class).size(), "only the directory's inode");
    assertTrue(counting.scans < 20, counting.scans + " scans");
    assertTrue(counting.largestPage < 1_000, counting.largestPage + " rows");
  }

  @Test
  void shortLivedNamesLeaveNoHistory() {
    write("f");
    history.snapshot("old");
    write("temporary");
    Snapshot recent = history.snapshot("recent");
    fixture.runOk(unlink("temporary"));
    history.delete(recent);
    history.reclaim();
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("f"), at("link")));
    fixture.runOk(unlink("link"));

    assertEquals(
        List.of(Table.INODE, Table.INODE),
        store.all(HistoryRow.class).stream().map(row -> row.original().table()).toList());
  }

  @Test
  void captureCostIsIndependentOfTheNumberOfSnapshots() {
    Set<List<Integer>> costs = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      write("f");
      history.snapshot("s" + i);
      counting.reads = 0;
      counting.scans = 0;
      int changes = dryRun(new MakeLink(fixture.tick(), ALICE, at("f"), at("g"))).size();
      costs.add(List.of(changes, counting.reads, counting.scans));
    }

    assertEquals(1, costs.size(), costs::toString);
  }

  @Test
  void sequenceIsCapturedAndItsSpaceIsCountedUntilReclaimed() {
    Inode file = write("f");
    Snapshot snapshot = history.snapshot("s");
    ClientCommand replace =
        new CreateEntry(
            1,
            ALICE,
            new MakeSymbolicLink(1, ALICE, at("f"), "g"),
            Optional.of(at("f")),
            Optional.empty());

    fixture.submit(
        new Submission(
            ALICE,
            Optional.of(new RequestKey(session, 1, 1, 0)),
            new CommandSequence(NAMESPACE, List.of(replace, replace))));

    assertEquals(Optional.of(file), new GenerationReader(store, snapshot).get(file.key()));
    assertEquals(List.of(new Tombstone(file)), store.all(Tombstone.class));
    assertEquals(0, store.counter(Counter.Kind.BYTES_LIVE, NAMESPACE));
    assertEquals(1_000, store.counter(Counter.Kind.HISTORY_BYTES, NAMESPACE));
    assertEquals(List.of(), store.all(Garbage.class));
    history.delete(snapshot);
    history.reclaim();
    assertEquals(0, store.counter(Counter.Kind.HISTORY_BYTES, NAMESPACE));
    assertEquals(1, store.all(Garbage.class).size());
    assertEquals(List.of(), store.all(FileKey.class));
  }

  @Test
  void assigningAQuotaCreatesHistoryOnlyForItsDirectory() {
    Inode directory = fixture.mkdir(ALICE, "d", 0755);
    write("d/f");
    history.snapshot("s");

    fixture.runOk(new SetDirectoryQuota(ADMIN, at("d"), new Namespace.Quota(1 << 20, 9)));

    assertEquals(directory.id().value(), fixture.stat("d/f").extras().quota());
    assertEquals(
        List.of(directory.key()),
        store.all(HistoryRow.class).stream().map(HistoryRow::original).toList());
  }

  @Test
  void largestOverwriteFitsInALogEntry() {
    int scale = 20;
    int extents = FileContent.MAX_OVERWRITTEN / scale;
    Inode file = fixture.createFile(ALICE, "f", 0644);
    for (int i = 0; i < extents; i++) {
      ChunkId chunk = fixture.allocateChunks(ALICE, session, 1).getFirst();
      fixture.runOk(
          fixture.commit(
              ALICE, session, file, fixture.writtenChunk(session, chunk, i * 500L, 500, 3)));
    }
    int discarding = scale * entryBytes(overwrite(file, extents * 500));
    assertTrue(discarding < 33 << 20, discarding + " bytes without a snapshot");
    history.snapshot("s");

    int bytes = scale * entryBytes(overwrite(file, extents * 500));

    assertTrue(bytes < 32 << 20, bytes + " bytes; the limit for a whole batch is 48 MiB");
  }

  @Test
  void discardingTooManyShardsForOneLogEntryIsRejected() {
    int extents = 6_000;
    Inode file = fixture.createFile(ALICE, "f", 0644);
    fixture.runOk(overwrite(file, extents));
    Overlay state = new Overlay(store);
    Chunk.ShardSet shards = new Chunk.ShardSet(new ErasureScheme(28, 4), ChunkId.of(1, 1, 1), 0);
    for (int i = 0; i < extents; i++) {
      Chunk chunk = TestChunks.of(100 + i, 1, 1).withShards(shards, false);
      state.put(chunk);
      state.put(new Extent(NAMESPACE, file.id(), i, chunk.id(), 0, 1));
    }
    FileContent content = new FileContent(state, fixture.stat("f"), 0);

    assertEquals(
        ErrorCode.FILE_TOO_LARGE,
        assertThrows(RejectedException.class, () -> content.removeRange(0, extents)).code());
  }

  @Test
  void largeAttributesAreCapturedAndMovedInBoundedSteps() {
    fixture.mkdir(ALICE, "d", 0755);
    byte[] value = new byte[ExtendedAttributes.MAX_VALUE_BYTES];
    List<FileTarget> files = new ArrayList<>();
    for (int i = 0; i < 200; i++) {
      Inode file = fixture.createFile(ALICE, "d/f" + i, 0644);
      files.add(at("d/f" + i));
      fixture.runOk(state -> {
        state.put(
            ExtendedAttributes.put(
                state, file, new ExtendedAttribute(NAMESPACE, file.id(), "user.a", value)));
        return Outcome.done();
      });
    }
    write("f");
    history.snapshot("old");
    Snapshot recent = history.snapshot("recent");

    fixture.assertRejected(ErrorCode.INVALID_ARGUMENT, new Concatenate(1, ALICE, at("f"), files));
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));
    while (!store.all(DetachedInode.class).isEmpty()) {
      runSmall(new PurgeStep(fixture.tick(), 500, PurgeStep.Start.BEGINNING));
    }
    assertEquals(List.of(), store.all(ExtendedAttribute.class));
    history.delete(recent);
    DeletedRestorePoint deleted = store.all(DeletedRestorePoint.class).getFirst();
    while (store.get(deleted.key()).isPresent()) {
      runSmall(new ReclaimHistory(fixture.tick(), 500, ReclaimHistory.Start.of(deleted)));
    }
  }

  private void runSmall(Command step) {
    assertTrue(entryBytes(step) < 2 << 20, step::toString);
    assertTrue(dryRun(step).size() < 600, step::toString);
    fixture.runOk(step);
  }

  @Test
  void fsckDetectsTheLossOfAnyRowThatHistoryNeeds() {
    write("f");
    history.snapshot("s");
    write("f");
    history.version("f");
    fixture.runOk(unlink("f"));
    history.delete(history.snapshot("deleted"));
    assertEquals(List.of(), fsck(store));

    Set<Table> tables = EnumSet.range(Table.SNAPSHOT, Table.HISTORY_INDEX);
    tables.addAll(List.of(Table.DELETED_RESTORE_POINT, Table.CHUNK, Table.FILE_KEY));
    for (Table table : tables) {
      List<Row> rows = store.scanAll(RowRange.all(table));
      assertNotEquals(List.of(), rows, table::name);
      for (Row row : rows) {
        Overlay damaged = new Overlay(store);
        damaged.delete(row.key());
        assertNotEquals(List.of(), fsck(damaged), row::toString);
      }
    }
  }

  @Test
  void backupRestoresHistory() throws RejectedException {
    Inode linked = write("linked");
    write("f");
    OpenForRead read = new OpenForRead(ALICE, at("f"), 0, 9, 0);
    List<Extent> extents = read.execute(store).extents();
    long generation = history.snapshot("s").generation();
    fixture.runOk(unlink("f"));
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("linked"), at("again")));

    Overlay restored = new Overlay(new MemoryStore());
    store.rows().forEach(row -> new RestoredRows(78, 1, 0).transform(row).ifPresent(restored::put));

    StateReader past = new GenerationReader(restored, NAMESPACE, generation);
    assertEquals(extents, read.execute(past).extents());
    assertEquals(
        restored.get(linked.key()).map(Inode::version), past.get(linked.key()).map(Inode::version));
    assertTrue(restored.counter(Counter.Kind.GENERATION, NAMESPACE) > generation + 1_000_000);
    assertEquals(List.of(), fsck(restored));
  }
}
