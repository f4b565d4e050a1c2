package io.skerry.metadata.command.backup;

import static io.skerry.metadata.command.Scene.ADMIN;
import static io.skerry.metadata.command.Scene.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.fs.CommitFile;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.model.Backup;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RetainedChunk;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import org.junit.jupiter.api.Test;

/// What a backup knows is not deleted before the backup has ended, and not kept for longer.
class BackupHoldsTest {
  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);
  private long version = 1;

  private ChunkId write(String path) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.file(ALICE, path, 0644);
    ChunkId chunk = fixture.chunks(ALICE, session, 1).getFirst();
    CommitFile commit =
        fixture.commit(ALICE, session, file, fixture.written(session, chunk, 0, 100, 2));
    fixture.done(Scene.replacing(commit));
    return chunk;
  }

  private static Backup backup(long id, boolean complete) {
    return new Backup(id, 0, 0, "admin/admin", complete);
  }

  private void adopt(Backup... backups) {
    version++;
    fixture.done(new ImportBackups(1, version, List.of(backups)));
  }

  private long release() {
    List<RetainedChunk> held = fixture.store().all(RetainedChunk.class);
    return fixture.done(new ReleaseRetainedChunks(fixture.nowMillis(), held)).ids().getFirst();
  }

  private boolean lives(ChunkId chunk) {
    return fixture.store().get(Chunk.key(chunk)).isPresent();
  }

  private boolean garbage(ChunkId chunk) {
    return fixture.store().get(Garbage.key(chunk)).isPresent();
  }

  @Test
  void whatWasReplacedAfterABackupStaysUntilItEnds() {
    ChunkId old = write("f");
    adopt(backup(1, true));
    write("f");
    assertTrue(lives(old) && !garbage(old));
    assertEquals(0, release());
    adopt();
    assertEquals(1, release());
    assertTrue(!lives(old) && garbage(old));
    assertEquals(3, fixture.store().all(Garbage.class).getFirst().nodes().size());
  }

  @Test
  void whatIsWrittenWhileABackupIsReadMayBeInIt() {
    adopt(backup(1, false));
    ChunkId meanwhile = write("f");
    adopt(backup(1, true));
    ChunkId later = write("f");
    write("f");
    assertTrue(lives(meanwhile));
    assertTrue(garbage(later), "no backup can know it");
  }

  @Test
  void aBackupHoldsNothingThatWasDeadBeforeIt() {
    ChunkId old = write("f");
    adopt(backup(1, true));
    write("f");
    adopt(backup(1, true), backup(2, true));
    assertEquals(0, release());
    adopt(backup(2, true));
    assertEquals(1, release());
    assertTrue(garbage(old));
  }

  @Test
  void anOldListOfBackupsIsVoid() {
    ChunkId old = write("f");
    adopt(backup(1, true));
    fixture.done(new ImportBackups(1, 0, List.of()));
    write("f");
    assertTrue(lives(old));
  }

  @Test
  void administratorsBeginCompleteAndReleaseBackups() {
    Scene root = new Scene();
    root.rejected(ErrorCode.NOT_PERMITTED, new BeginBackup(1, ALICE, 5));
    long id = root.done(new BeginBackup(1, ADMIN, 5)).ids().getFirst();
    root.done(new CompleteBackup(ADMIN, id, 70));
    assertEquals(
        new Backup(id, 1, 70, "admin/admin", true), root.store().get(Backup.key(id)).orElseThrow());
    root.rejected(ErrorCode.NOT_PERMITTED, new ReleaseBackup(ALICE, id));
    root.done(new ReleaseBackup(ADMIN, id));
    root.rejected(ErrorCode.NOT_FOUND, new ReleaseBackup(ADMIN, id));
    root.rejected(ErrorCode.NOT_FOUND, new CompleteBackup(ADMIN, id, 70));
    for (int i = 0; i < BeginBackup.MAX_BACKUPS; i++) {
      long next = root.done(new BeginBackup(1, ADMIN, 5)).ids().getFirst();
      assertEquals(id + 1 + i, next);
    }
    root.rejected(ErrorCode.QUOTA_EXCEEDED, new BeginBackup(1, ADMIN, 5));
  }

  @Test
  void chunksOfAFormerLifeGoOnlyWhenThatIsAccepted() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, new FinalizeRestore(ADMIN));
    ChunkId older = ChunkId.of(Scene.INCARNATION - 1, 1, 5);
    ReconcileReplicas found = new ReconcileReplicas(1, 1, 1, List.of(), List.of(older));
    ClusterIdentity cluster = fixture.store().get(ClusterIdentity.singletonKey()).orElseThrow();
    ImportClusterMap now = Scene.adoption(3);
    fixture.done(restored(now, cluster.withOrphanPolicy(OrphanPolicy.RETAIN)));
    fixture.done(found);
    assertFalse(garbage(older));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new FinalizeRestore(ALICE));
    fixture.done(new FinalizeRestore(ADMIN));
    fixture.done(found);
    assertTrue(garbage(older));
    ChunkId newer = ChunkId.of(Scene.INCARNATION + 1, 1, 5);
    fixture.done(new ReconcileReplicas(1, 1, 1, List.of(), List.of(newer)));
    assertFalse(garbage(newer));
  }

  private static ImportClusterMap restored(ImportClusterMap now, ClusterIdentity cluster) {
    return new ImportClusterMap(
        now.nowNanos(), 1, cluster, 3, now.nodes(), now.placementGroups(), now.namespaces());
  }
}
