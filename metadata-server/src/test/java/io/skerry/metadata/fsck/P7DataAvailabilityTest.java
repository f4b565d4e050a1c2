package io.skerry.metadata.fsck;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.HistoryFixture;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.DeleteTree;
import io.skerry.metadata.command.fs.MakeLink;
import io.skerry.metadata.command.fs.Truncate;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.Change;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.PackRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P7: fsck identifies the files affected by unavailable chunks.
class P7DataAvailabilityTest {
  private static final FsckFinding UNAVAILABLE =
      new FsckFinding("/demo/d/f", "2000 bytes are unavailable, stored on s1, s2, s3");
  private static final String DAMAGED = "2000 bytes are missing or corrupt in store cold";
  private static final Pack PACK =
      new Pack(new ChunkId(1, 999), 1, 1, Pack.State.STORED, Pack.Content.NONE, 0, 0);

  private final MetadataFixture fixture = new MetadataFixture(500);
  private final CopyFindings copies = new CopyFindings(_ -> "cold");
  private final long session = fixture.openSession(ALICE);
  private final ChunkId id = fixture.allocateChunks(ALICE, session, 1).getFirst();

  @BeforeEach
  void createReplicatedAndInlineFiles() {
    fixture.mkdir(ALICE, "d", 0755);
    Inode file = fixture.createFile(ALICE, "d/f", 0644);
    fixture.runOk(
        fixture.commit(ALICE, session, file, fixture.writtenChunk(session, id, 0, 2_000, 3)));
    ChunkId small = fixture.allocateChunks(ALICE, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(
            ALICE,
            session,
            fixture.createFile(ALICE, "small", 0644),
            MetadataFixture.inline(small, 0, 9)));
    put(new PlacementGroup(chunk().pg(), 1, List.of(1, 2, 3)));
  }

  private Chunk chunk() {
    return fixture.store().get(Chunk.key(id)).orElseThrow();
  }

  private void put(Row row) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private List<FsckFinding> fsckWithout(Integer... nodes) {
    FsckScan scan = new FsckScan(fixture.store(), Set.of(nodes), copies);
    List<FsckFinding> findings = new ArrayList<>();
    while (!scan.isFinished()) {
      findings.addAll(scan.step(1));
    }
    return findings;
  }

  @Test
  void fileWithNoAvailableReplicaIsReportedUnderEveryPath() {
    fixture.runOk(new MakeLink(fixture.tick(), ALICE, at("d/f"), at("again")));

    assertEquals(List.of(), fsckWithout(1, 2, 4));
    assertEquals(
        List.of(UNAVAILABLE, new FsckFinding("/demo/again", UNAVAILABLE.description())),
        fsckWithout(1, 2, 3));
  }

  @Test
  void missingAndCorruptReplicasDoNotCount() {
    put(new MissingReplica(3, chunk().pg(), id));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", "2000 bytes are unavailable, stored on s1, s2")),
        fsckWithout(1, 2));

    put(new MissingReplica(1, chunk().pg(), id, /* replace= */ true));
    put(new MissingReplica(2, chunk().pg(), id, /* replace= */ true));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", "no good replica is known for 2000 bytes")),
        fsckWithout());
  }

  @Test
  void backfillingMemberCountsOnceItHasChunk() {
    int pg = chunk().pg();
    List<Member> members =
        List.of(
            new Member(1, State.FULL, 1),
            new Member(2, State.FULL, 1),
            new Member(3, State.LEAVING, 2),
            new Member(4, State.BACKFILLING, 2));
    put(new PlacementGroup(pg, 2, 3, members));
    assertEquals(
        List.of(
            new FsckFinding(
                "/demo/d/f",
                "2000 bytes may still be on s3 (being replaced); read the file to check")),
        fsckWithout(1, 2));
    assertEquals(List.of(UNAVAILABLE), fsckWithout(1, 2, 3));

    put(Sweep.begin(pg, 4, 2).advance(id, 1));
    assertEquals(List.of(), fsckWithout(1, 2, 3));
  }

  private void copyToStore() {
    put(PACK);
    put(chunk().withCopy(new StoredCopy(new PackRange(1, PACK.id(), 0, 2_100), false)));
  }

  @Test
  void copyInStoreMattersOnlyWithoutReplicas() {
    copyToStore();
    assertEquals(List.of(), CopyFindings.dependentChunks(fixture.store(), Set.of(1, 2), PACK));
    assertEquals(
        List.of(chunk()), CopyFindings.dependentChunks(fixture.store(), Set.of(1, 2, 3), PACK));
    assertEquals(List.of(), fsckWithout(1, 2, 3));

    copies.addMissing(PACK);
    assertEquals(List.of(), fsckWithout(1, 2));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", UNAVAILABLE.description() + "; " + DAMAGED)),
        fsckWithout(1, 2, 3));
  }

  @Test
  void externalChunkIsReportedIfItsStoreIsUnavailableOrItsEntryCorrupt() {
    copyToStore();
    put(chunk().asExternal());
    assertEquals(List.of(), fsckWithout());

    copies.addUnavailable(1);
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", "2000 bytes are in store cold, which is unavailable")),
        fsckWithout());

    copies.addCorrupt(chunk().intactCopies().getFirst());
    assertEquals(List.of(new FsckFinding("/demo/d/f", DAMAGED)), fsckWithout());
  }

  /// Erasure-codes the chunk, placing shard n on node n + 1.
  private Chunk.ShardSet encode() {
    Chunk.ShardSet shardSet =
        new Chunk.ShardSet(new ErasureScheme(2, 2), new ChunkId(id.high(), 1_000), 0);
    put(chunk().withShards(shardSet, /* keepReplicas= */ false));
    for (int i = 0; i < 4; i++) {
      put(new PlacementGroup(10 + i, 1, List.of(1 + i)).in(10));
      ChunkId shard = shardSet.shard(i);
      put(new Chunk(shard, 1, 10 + i, 1, 1, 1_000, 0, 1, 0, Optional.empty(), Optional.of(id)));
    }

    return shardSet;
  }

  @Test
  void erasureCodedChunkIsAvailableWithEnoughShards() {
    encode();

    assertEquals(List.of(), fsckWithout(1, 4));
    assertEquals(List.of(UNAVAILABLE), fsckWithout(1, 2, 3));
  }

  @Test
  void oldReplicasAreReportedIfTooFewShardsRemain() {
    put(new Garbage(id, chunk().pg(), 0, List.of(2, 4)));
    Chunk.ShardSet shardSet = encode();
    String oldReplicas =
        "old replicas of 2000 bytes may still be on s2, s4; deleting the file discards them";

    assertEquals(List.of(), fsckWithout(1, 3));
    assertEquals(
        List.of(new FsckFinding("/demo/d/f", UNAVAILABLE.description() + "; " + oldReplicas)),
        fsckWithout(1, 2, 3));

    for (int i = 0; i < 3; i++) {
      put(new MissingReplica(1 + i, 10 + i, shardSet.shard(i)));
    }
    assertEquals(List.of(new FsckFinding("/demo/d/f", oldReplicas)), fsckWithout());
  }

  @Test
  void filesWithErasedKeyAreReportedAfterKeyRotation() {
    Namespace demo = fixture.store().get(Namespace.key(1)).orElseThrow();
    importNamespace(demo.withKey(new byte[0], 1));
    importNamespace(demo.withKey(demo.wrappedKey(), 2));

    assertEquals(
        List.of(
            new FsckFinding("/demo/d/f", "the encryption key for 2000 bytes was erased"),
            new FsckFinding("/demo/small", "the encryption key for 9 bytes was erased")),
        fsckWithout());
  }

  private void importNamespace(Namespace row) {
    ClusterIdentity cluster = fixture.store().get(ClusterIdentity.singletonKey()).orElseThrow();
    fixture.runOk(
        new ImportClusterMap(0, row.group(), cluster, 0, List.of(), List.of(), List.of(row)));
  }

  @Test
  void deletedFileIsReportedByInodeId() {
    long inodeId = fixture.stat("d/f").id().value();
    fixture.runOk(new DeleteTree(fixture.tick(), ALICE, at("d")));

    String subject = "deleted file " + inodeId + " in /demo (in the trash, or still open)";
    assertEquals(
        List.of(new FsckFinding(subject, UNAVAILABLE.description())), fsckWithout(1, 2, 3));
  }

  @Test
  void dataRetainedForBackupsIsReportedInAggregate() {
    fixture.runOk(new ImportBackups(1, 9, List.of(new Backup(1, 0, 0, "", true))));
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("d/f"), 0));

    assertEquals(
        List.of(new FsckFinding("data retained only for backups", UNAVAILABLE.description())),
        fsckWithout(1, 2, 3));
  }

  @Test
  void historyOnlyDataIsReportedWithItsRestorePoint() {
    HistoryFixture history = new HistoryFixture(fixture);
    history.snapshot("monday");
    FileVersion version = history.version("d/f");
    fixture.runOk(new Truncate(fixture.tick(), ALICE, at("d/f"), 0));

    assertEquals(List.of(), fsckWithout(1, 2));
    assertEquals(
        List.of(new FsckFinding("an earlier version of /demo/d/f", UNAVAILABLE.description())),
        fsckWithout(1, 2, 3));
    history.delete(version);
    assertEquals(
        List.of(new FsckFinding("/demo/d/f in snapshot monday", UNAVAILABLE.description())),
        fsckWithout(1, 2, 3));
  }
}
