package io.skerry.metadata.maintenance.rekey;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.compaction.ReplaceExtents;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.fs.Concatenate;
import io.skerry.metadata.command.fs.CreateFile;
import io.skerry.metadata.command.fs.OpenForWrite;
import io.skerry.metadata.command.keys.AdvanceReencryption;
import io.skerry.metadata.command.keys.RecordReencryptionFailure;
import io.skerry.metadata.command.keys.StartReencryption;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.coordination.OpenFileTable;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.keys.FileKey;
import io.skerry.metadata.model.keys.PendingReencryption;
import io.skerry.metadata.model.keys.Reencryption;
import io.skerry.metadata.query.OldKeyUsage;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P4: a re-encryption is complete exactly when no current file depends on an old key.
class ReencryptionTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  private final MetadataFixture fixture = new MetadataFixture();
  private final MemoryStore store = fixture.store();
  private final long session = fixture.openSession(ALICE);
  private final ReencryptionScheduler scheduler = new ReencryptionScheduler();
  private long nanos;
  private long roundMillis;
  private final OpenFileTable leases = new OpenFileTable(TTL, () -> nanos, Long.MAX_VALUE);

  @BeforeEach
  void trackLeases() {
    fixture.setLeases(leases);
  }

  @Test
  void rewritesSmallFilesInBatchesAndDeletesOldKeys() {
    for (int i = 0; i < 300; i++) {
      file("f" + i, i % 2);
    }
    file("sparse", 600);
    long events = store.counter(Counter.Kind.FEED, NAMESPACE);
    start();
    assertEquals(Math.ceilDiv(750, ReencryptionScheduler.MAX_RANGES), round(_ -> true));
    assertNoOldKeys();
    assertEquals(7_500, progress().rewrittenBytes());
    assertEquals(events, store.counter(Counter.Kind.FEED, NAMESPACE));
  }

  @Test
  void waitsForTheNewNamespaceKey() {
    fixture.assertRejected(ErrorCode.RETRY, new StartReencryption(1, ADMIN, NAMESPACE, 2));
  }

  @Test
  void openWriterKeepsCommittingAcrossRestartsAndIsReported() {
    Inode opened = fixture.createFile(ALICE, "f", 0644);
    for (int i = 0; i < 2; i++) {
      start();
      round(_ -> true);
      fixture.runOk(write(opened, 0));
    }
    round(_ -> true);
    assertFalse(progress().isComplete());
    assertEquals("/demo/f", usage().blockedFiles().getFirst().path());

    nanos += TTL.toNanos();
    leases.renew(NAMESPACE, opened.id(), 0); // a reader, or a writer with the new key
    round(_ -> true);
    assertNoOldKeys();
    fixture.assertRejected(ErrorCode.VERSION_CONFLICT, write(opened, 0));
  }

  @Test
  void suspendedWriterCanStillCommit() {
    Inode opened = fixture.createFile(ALICE, "f", 0644);
    nanos += Duration.ofMinutes(5).toNanos();
    leases.sweep(_ -> true);
    start();
    round(_ -> true);
    leases.sweep(_ -> false);
    round(_ -> true);
    fixture.runOk(write(opened, 0));
    nanos += TTL.toNanos();
    leases.sweep(_ -> false);
    round(_ -> true);
    assertNoOldKeys();
  }

  @Test
  void newLeaderRetainsKeysUntilWritersHaveReported() {
    Inode opened = file("f", 1);
    start();
    leases.onLeaderStart(/* hasSessions= */ true);
    round(_ -> true);
    fixture.runOk(write(opened, 0));
    nanos += TTL.toNanos();
    round(_ -> true);
    assertNoOldKeys();
  }

  @Test
  void writerAheadOfTheScanGetsNewKey() {
    file("f", 1);
    start();
    AllocationRequest none = new AllocationRequest(session, 0, 0, List.of(), 0);
    Command open = new OpenForWrite(fixture.tick(), ALICE, at("f"), fixture.key(), none);
    assertFalse(progress().isOld(fixture.runOk(open).ids().get(1)));
  }

  @Test
  void failingRangeIsReportedAndFollowedIntoFinishedFile() {
    file("finished", 1);
    Inode damaged = file("damaged", 3);
    file("later", 1);
    start();
    round(extent -> !(extent.inode().equals(damaged.id()) && extent.offset() == 0));
    fixture.runOk(new RecordReencryptionFailure(NAMESPACE, damaged.id(), "no replica"));
    assertEquals(40, progress().rewrittenBytes());
    assertTrue(usage().blockedFiles().getFirst().reason().endsWith("no replica"));

    fixture.runOk(new Concatenate(fixture.tick(), ALICE, at("finished"), List.of(at("damaged"))));
    round(_ -> false);
    assertFalse(progress().isComplete());
    round(_ -> true);
    assertNoOldKeys();
  }

  @Test
  void fileCreatedWithPreallocatedKeyIsQueued() {
    long key = fixture.allocateFileKeys(ALICE, session, 1).getFirst();
    start();
    round(_ -> true);
    assertEquals(1, usage().reservedKeys());
    var content =
        new CreateFile.Content(
            session, key, List.of(), OptionalLong.empty(), /* keepOpen= */ false);
    fixture.runOk(new CreateFile(fixture.tick(), ALICE, at("f"), Mode.of(0644), content));
    assertFalse(progress().isComplete());
    round(_ -> true);
    assertNoOldKeys();
  }

  @Test
  void reportsOnlySnapshotsWithOldData() {
    snapshot("before-file");
    Inode file = file("f", 0);
    snapshot("before-data");
    fixture.runOk(write(file, 0));
    snapshot("old");
    start();
    snapshot("during");
    round(_ -> true);
    snapshot("after");
    fixture.runOk(write(fixture.stat("f"), 0));
    assertEquals(Set.of("old", "during"), usage().history(Optional.empty()).snapshots());
  }

  private void snapshot(String name) {
    fixture.runOk(new CreateSnapshot(fixture.tick(), ADMIN, NAMESPACE, new Name(name)));
  }

  /// Creates a closed file whose extents have 10 bytes each and are separated by holes.
  private Inode file(String path, int extents) {
    Inode file = fixture.createFile(ALICE, path, 0644);
    for (int i = 0; i < extents; i++) {
      fixture.runOk(write(file, 20L * i));
    }
    leases.closed(NAMESPACE, file.id(), 0);
    return file;
  }

  private CommitFile write(Inode opened, long offset) {
    return fixture.commit(ALICE, session, opened, chunk(offset, 10));
  }

  private NewChunk chunk(long offset, long bytes) {
    ChunkId id = fixture.allocateChunks(ALICE, session, 1).getFirst();
    return fixture.writtenChunk(session, id, offset, (int) bytes, 3);
  }

  private void start() {
    fixture.runOk(new StartReencryption(fixture.nowMillis(), ADMIN, NAMESPACE, 1));
  }

  /// Does the work of the leader and of a worker, and returns the number of tasks.
  private int round(Predicate<Extent> readable) {
    List<InodeId> queued =
        store.all(PendingReencryption.class).stream().map(PendingReencryption::inode).toList();
    do {
      fixture.runOk(new AdvanceReencryption(NAMESPACE, queued, fixture::key));
    } while (progress().isScanning());
    roundMillis += ReencryptionScheduler.ROUND_DELAY_MILLIS;
    int tasks = 0;
    for (; scheduler.hasWork(store, roundMillis); tasks++) {
      scheduler.take(store, roundMillis).stream()
          .filter(range -> range.extents().stream().allMatch(readable))
          .forEach(this::rewrite);
    }
    return tasks;
  }

  private void rewrite(CompactionRange range) {
    Inode file = store.get(Inode.key(NAMESPACE, range.extents().getFirst().inode())).orElseThrow();
    fixture.runOk(
        new ReplaceExtents(
            fixture.tick(),
            ALICE,
            session,
            NAMESPACE,
            file.id(),
            range.extents(),
            file.fileKey(),
            chunk(range.start(), range.bytes()),
            Optional.empty()));
  }

  private Reencryption progress() {
    return store.get(Reencryption.key(NAMESPACE)).orElseThrow();
  }

  private OldKeyUsage usage() {
    return new OldKeyUsage(store, progress());
  }

  private void assertNoOldKeys() {
    assertTrue(progress().isComplete(), progress()::toString);
    assertEquals(List.of(), store.all(PendingReencryption.class));
    assertEquals(
        List.of(),
        store.all(FileKey.class).stream().filter(it -> progress().isOld(it.id())).toList());
  }
}
