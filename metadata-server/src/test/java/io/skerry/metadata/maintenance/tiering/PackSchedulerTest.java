package io.skerry.metadata.maintenance.tiering;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.tiering.BeginPack;
import io.skerry.metadata.command.tiering.CommitPack;
import io.skerry.metadata.command.tiering.EvictChunks;
import io.skerry.metadata.command.tiering.RecallChunks;
import io.skerry.metadata.command.tiering.RecordPackRepair;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.query.StoreBacklog;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.store.ObjectSummary;
import io.skerry.store.StoreKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PackSchedulerTest {
  private static final ExternalStore COLD =
      new ExternalStore(1, "cold", "file:/cold", "", "", "", false);
  private static final String WORKER = "worker/w1";
  private static final long MINUTE = 60_000;

  private final MetadataFixture fixture = new MetadataFixture();
  private final PackScheduler scheduler = new PackScheduler();
  private final int pg = fixture.store().all(PlacementGroup.class).getFirst().id();
  private long now = 1_000 * MINUTE;

  private void change(Consumer<Overlay> change) {
    fixture.runOk(state -> {
      change.accept(state);
      return Outcome.done();
    });
  }

  private void changeNamespace(UnaryOperator<Namespace> change) {
    change(state ->
        state.put(change.apply(state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow())));
  }

  private void enableTiering(Duration keepLocal) {
    changeNamespace(it ->
        it.withTiering(Optional.of(new Namespace.Tiering(1, "cold", Optional.of(keepLocal)))));
  }

  private void write(int count, int length) {
    change(state -> {
      for (int i = 0; i < count; i++) {
        ChunkId id = ChunkId.of(MetadataFixture.INCARNATION, 1, state.next(Counter.Kind.CHUNK, 0));
        state.put(
            new Chunk(id, MetadataFixture.NAMESPACE, pg, 1, 1, length, 0, length)
                .withCommitTime(now));
      }
    });
  }

  private void importBackup(long version, Backup... backups) {
    fixture.runOk(new ImportBackups(1, version, List.of(backups)));
  }

  private Optional<PackScheduler.Assignment> take() {
    boolean _ = scheduler.hasWork(fixture.store(), List.of(COLD), now);
    return scheduler.take(
        WORKER,
        job -> fixture.runOk(new BeginPack(now, job.namespace(), job.store())).chunks().getFirst(),
        now);
  }

  /// Completes all due jobs, and returns the number of chunks in each written pack.
  private List<Integer> work() {
    List<Integer> sizes = new ArrayList<>();
    for (var task = take(); task.isPresent(); task = take()) {
      ChunkId pack = task.get().pack();
      if (task.get().job() instanceof PackJob.Write write) {
        sizes.add(write.chunks().size());
        var entries = write.chunks().stream().map(id -> new CommitPack.Entry(id, 0, 1)).toList();
        fixture.runOk(
            new CommitPack(now, pack, new Pack.Content(entries.size(), "md5", "tag"), entries));
      } else {
        fixture.runOk(new EvictChunks(now, pack));
      }
      scheduler.complete(pack, List.of(), now);
    }
    return sizes;
  }

  private long evicted() {
    return fixture.store().all(Chunk.class).stream().filter(Chunk::isExternal).count();
  }

  @Test
  void smallChunksSharePacksAndAPartialPackWaitsForMore() {
    enableTiering(Duration.ofDays(1));
    write(2_500, 32 << 10);
    write(1, 8 << 20);
    assertEquals(List.of(1_000, 1_000, 1), work());
    now += MINUTE;
    assertEquals(List.of(500), work());
    assertEquals(0, evicted());
    now += Duration.ofDays(1).toMillis();
    work();
    assertEquals(2_501, evicted());
  }

  @Test
  void aBackupUploadsAtOnceButNotFromOutsideItsSites() {
    write(3, 1_000);
    assertEquals(List.of(), work());
    importBackup(9, new Backup(1, now, 0, "", Backup.Phase.UPLOADING, "", COLD.id()));
    assertEquals(List.of(3), work());
    changeNamespace(it -> it.withSites(SiteReplicas.parse("a=2"), 2));
    write(3, 1_000);
    assertEquals(List.of(), work());
  }

  @Test
  void replicasStayWhileAMetadataBackupDoesNotKnowTheirCopy() {
    write(3, 1_000);
    importBackup(9, new Backup(1, now, 0, "", true));
    enableTiering(Duration.ZERO);
    now += MINUTE;
    assertEquals(List.of(3), work());
    assertEquals(0, evicted());
    importBackup(10, new Backup(2, now, 0, "", true));
    work();
    assertEquals(3, evicted());
  }

  @Test
  void aRecallOfADamagedCopyEndsUntilTheCopyReturns() {
    enableTiering(Duration.ZERO);
    write(1, 1_000);
    now += MINUTE;
    work();
    Pack pack = fixture.store().all(Pack.class).getFirst();
    List<ChunkId> chunks = fixture.store().all(Chunk.class).stream().map(Chunk::id).toList();
    fixture.runOk(new RecallChunks(now, chunks));
    assertEquals(Optional.empty(), new ReplicaRestorer().next(fixture.store(), now));
    change(state -> state.delete(state.scanAll(Garbage.of(chunks.getFirst())).getFirst().key()));
    fixture.runOk(new ReplicaRestorer().next(fixture.store(), now).orElseThrow());
    assertEquals(0, evicted());

    fixture.runOk(new RecordPackRepair(now, pack.id(), pack.content(), chunks));
    assertEquals(0, StoreBacklog.of(fixture.store(), COLD.id(), _ -> true).chunks());
    assertEquals(List.of(), fixture.store().all(MissingReplica.class));
    int node = fixture.store().all(Garbage.class).getFirst().nodes().getFirst();
    assertEquals(
        List.of(), new NodeTasks().deletes(fixture.store(), node, now + MINUTE, _ -> false));

    fixture.runOk(new RecordPackRepair(now, pack.id(), pack.content(), List.of()));
    assertEquals(
        1, new NodeTasks().deletes(fixture.store(), node, now + MINUTE, _ -> false).size());
  }

  @Test
  void theChunksOfASilentWorkerAreAssignedAgain() {
    enableTiering(Duration.ofDays(1));
    write(3, 1_000);
    now += MINUTE;
    ChunkId pack = take().orElseThrow().pack();
    assertEquals(Optional.empty(), scheduler.renew("worker/other", pack, now));
    now += PackScheduler.LEASE.toMillis() - 1;
    assertTrue(scheduler.renew(WORKER, pack, now).isPresent());
    now += PackScheduler.LEASE.toMillis() - 1;
    assertEquals(List.of(), work());
    now++;
    assertEquals(List.of(3), work());
    assertEquals(List.of(pack), scheduler.drainAbandoned());
    assertEquals(Optional.empty(), scheduler.renew(WORKER, pack, now));
  }

  @Test
  void aListingNominatesOnlyThisGroupsAbandonedObjects() {
    enableTiering(Duration.ofDays(1));
    write(1, 1_000);
    now += MINUTE;
    work();
    ChunkId missing = fixture.store().all(Pack.class).getFirst().id();
    ChunkId uploading =
        fixture.runOk(new BeginPack(now, MetadataFixture.NAMESPACE, 1)).chunks().getFirst();
    long incarnation = MetadataFixture.INCARNATION;
    ChunkId orphan = ChunkId.of(incarnation, 1, 1);
    List<ObjectSummary> objects =
        Stream.of(
                ChunkId.of(incarnation - 1, 1, 1),
                orphan,
                uploading,
                ChunkId.of(incarnation, 1, 99),
                ChunkId.of(incarnation, 2, 1),
                ChunkId.of(incarnation + 1, 1, 1))
            .map(id -> new ObjectSummary(StoreKeys.pack(id), 1, ""))
            .toList();
    assertEquals(
        new PackListing(List.of(orphan), List.of(missing), Optional.empty(), 0),
        PackListing.of(fixture.store(), 1, 1, "", objects));
  }

  @Test
  void aListingReachesAllPacksOfAnEmptyStore() {
    change(state -> {
      for (int i = 1; i <= 2_500; i++) {
        state.put(
            new Pack(
                ChunkId.of(1, 1, i), 1, 1, Pack.State.STORED, new Pack.Content(1, "", ""), 0, 0));
      }
    });
    Set<ChunkId> suspects = new HashSet<>();
    for (Optional<String> after = Optional.of(""); after.isPresent(); ) {
      PackListing page = PackListing.of(fixture.store(), 1, 1, after.get(), List.of());
      suspects.addAll(page.suspects());
      after = page.resumeAfter();
    }
    assertEquals(2_500, suspects.size());
  }
}
