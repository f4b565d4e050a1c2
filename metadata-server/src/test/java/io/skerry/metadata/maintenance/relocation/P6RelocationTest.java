package io.skerry.metadata.maintenance.relocation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.command.session.RecordUncommittedWrites;
import io.skerry.metadata.command.tiering.RecordPackRepair;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.InlineBytes;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.chunk.Relocation.Phase;
import io.skerry.metadata.model.chunk.StoredCopy;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// P6: a relocation never deletes a replica that a file or backup needs, and ends only when the
/// data is nowhere else than the policy requires.
class P6RelocationTest {
  private final RelocationCluster cluster = new RelocationCluster();

  private void assertPhase(Phase expected) {
    assertEquals(Optional.of(expected), cluster.relocation().map(Relocation::phase));
  }

  private static void assertFinished(RelocationCluster cluster) {
    assertEquals(Optional.empty(), cluster.relocation());
    assertEquals(List.of(), cluster.fsck());
    assertTrue(cluster.referenced().stream().allMatch(cluster::isComplete));
    Namespace namespace = cluster.namespace();
    cluster.disks.forEach((node, disk) -> {
      for (Replica replica : disk) {
        PlacementGroup group = cluster.rows().get(PlacementGroup.key(replica.pg())).orElseThrow();
        assertTrue(Relocations.suits(group, namespace), () -> replica + " on node " + node);
      }
    });
    assertTrue(
        namespace.policy().sites().isUnconstrained()
            || cluster.rows().all(InlineBytes.class).isEmpty());
  }

  @Test
  void randomChangesAndFaultsNeverLowerRedundancy() {
    Random seeds = new Random(Long.getLong("seed", 1));
    for (int run = 0; run < 10; run++) {
      long seed = seeds.nextLong();
      try {
        simulate(new Random(seed));
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("seed " + seed, e);
      }
    }
  }

  private static void simulate(Random random) {
    RelocationCluster cluster = new RelocationCluster();
    Map<Long, Set<Replica>> backups = new TreeMap<>();
    for (long step = 1; step <= 150; step++) {
      switch (random.nextInt(16)) {
        case 0 -> cluster.setPolicy(RelocationCluster.POLICIES.get(random.nextInt(5)));
        case 1 -> cluster.changeLeader();
        case 2 -> cluster.setUp(1 + random.nextInt(6), false);
        case 3, 4 -> cluster.disks.keySet().forEach(node -> cluster.setUp(node, true));
        case 5 -> backups.put(step, cluster.referenced());
        case 6 -> backups.keySet().removeIf(_ -> random.nextBoolean());
        default -> write(cluster, random);
      }
      cluster.setBackups(List.copyOf(backups.keySet()));
      cluster.step(_ -> random.nextInt(3) > 0);
      assertTrue(cluster.referenced().stream().allMatch(cluster::isComplete));
      backups.values().forEach(it -> assertTrue(it.stream().allMatch(cluster::isComplete)));
    }
    assertEquals(List.of(), cluster.fsck());
    cluster.disks.keySet().forEach(node -> cluster.setUp(node, true));
    cluster.setBackups(List.of());
    cluster.setPolicy(RelocationCluster.POLICIES.get(random.nextInt(5)));
    cluster.fixture.runOk(new EndSession(ALICE, cluster.session, 0));
    for (int step = 0; step < 1_000 && cluster.relocation().isPresent(); step++) {
      cluster.run(1);
    }
    assertFinished(cluster);
  }

  private static void write(RelocationCluster cluster, Random random) {
    if (!cluster.disks.keySet().stream().allMatch(cluster::isUp)) {
      return;
    }
    String path = "f" + random.nextInt(12);
    if (random.nextInt(4) == 0 && cluster.namespace().policy().inlineBytes() > 0) {
      cluster.writeInline(path);
      return;
    }
    cluster.write(path, cluster.allocate());
    List<Chunk> eligible =
        cluster.rows().all(Chunk.class).stream().filter(CommitErasureCoding::isEligible).toList();
    ChunkId chunk = eligible.get(random.nextInt(eligible.size())).id();
    if (random.nextInt(4) == 0 && !StoredCopies.pins(cluster.rows()).covers(chunk)) {
      cluster.encode(chunk);
    }
  }

  @Test
  void previousReplicasStayUntilTheirBackupIsReleased() {
    cluster.write("f", cluster.allocate());
    Set<Replica> backup = cluster.referenced();
    cluster.setBackups(List.of(1L));

    cluster.setPolicy("a=2");
    cluster.run(10);
    cluster.setBackups(List.of(1L, 2L));
    cluster.run(10);
    assertPhase(Phase.AWAITING_BACKUPS);
    assertTrue(backup.stream().allMatch(cluster::isComplete));

    cluster.setBackups(List.of(2L));
    cluster.run(10);
    assertFinished(cluster);
  }

  @Test
  void nodeThatIsDownAtAnExcludedSiteDelaysTheEnd() {
    cluster.write("f", cluster.allocate());
    cluster.setUp(3, false);

    cluster.setPolicy("a=2");
    cluster.run(20);
    assertPhase(Phase.DELETING);

    cluster.setUp(3, true);
    cluster.run(3);
    assertFinished(cluster);
  }

  @Test
  void earlierAllocationDelaysTheEndAndItsLateCommitIsMovedToo() {
    ChunkId early = cluster.allocate();
    cluster.setPolicy("a=2");
    cluster.run(5);
    assertPhase(Phase.AWAITING_WRITERS);

    int pg = cluster.rows().get(Allocation.key(cluster.session, early)).orElseThrow().pg();
    cluster.fixture.runOk(new RecordUncommittedWrites(ALICE, cluster.session, List.of(pg)));
    cluster.run(40);
    assertPhase(Phase.AWAITING_WRITERS);

    cluster.fixture.runOk(new RecordUncommittedWrites(ALICE, cluster.session, List.of()));
    cluster.run(1);
    assertFinished(cluster);

    cluster.write("f", early);
    assertPhase(Phase.SCANNING);
    cluster.run(10);
    assertFinished(cluster);
  }

  @Test
  void packInAStoreAtAnotherSiteDelaysTheEnd() {
    cluster.stores.add(new ExternalStore(1, "far", "file:/far", "", "", "b", false));
    Pack pack =
        new Pack(ChunkId.of(1, 1, 1), 1, NAMESPACE, Pack.State.RETIRED, Pack.Content.NONE, 0, 0);
    cluster.put(pack);

    cluster.setPolicy("a=2");
    cluster.run(5);
    assertPhase(Phase.AWAITING_STORE);

    cluster.setPolicy("a=1,b=1");
    cluster.run(5);
    assertEquals(Optional.empty(), cluster.relocation());
  }

  @Test
  void siteOutageDoesNotMoveDataBelowMinSites() {
    cluster.write("f", cluster.allocate());
    cluster.setMinSites(2);
    cluster.addGroup(new PlacementGroup(7, 1, List.of(2, 4)));
    List.of(1, 3, 5).forEach(node -> cluster.setUp(node, false));
    cluster.setPolicy("2");
    cluster.run(10);
    assertPhase(Phase.AWAITING_NODES);

    List.of(1, 3, 5).forEach(node -> cluster.setUp(node, true));
    cluster.run(10);
    assertFinished(cluster);
    assertEquals(List.of(3), cluster.referenced().stream().map(Replica::pg).toList());
  }

  /// Starts a move, then loses the chunk's own replicas and its copy in a store.
  private Chunk loseAllButTheTarget(boolean targetFetches) {
    ChunkId id = cluster.write("f", cluster.allocate());
    cluster.setPolicy("a=2");
    cluster.step(_ -> targetFetches);
    Pack pack =
        new Pack(ChunkId.of(1, 1, 1), 1, NAMESPACE, Pack.State.STORED, Pack.Content.NONE, 0, 0);
    Chunk chunk = cluster.rows().get(Chunk.key(id)).orElseThrow();
    cluster.fixture.runOk(state -> {
      state.put(pack);
      state.put(chunk.withCopy(new StoredCopy(new PackRange(1, pack.id(), 0, 10), false)));
      for (int node : state.get(PlacementGroup.key(chunk.pg())).orElseThrow().nodes()) {
        cluster.disk(node).remove(new Replica(chunk.pg(), id));
        state.put(new MissingReplica(node, chunk.pg(), id, /* replace= */ true));
      }
      return new RecordPackRepair(0, pack.id(), Pack.Content.NONE, List.of(id)).execute(state);
    });
    return cluster.rows().get(Chunk.key(id)).orElseThrow();
  }

  @Test
  void chunkThatOnlyItsTargetHasIsNotGivenUp() {
    ChunkId id = loseAllButTheTarget(/* targetFetches= */ true).id();
    cluster.run(10);
    assertEquals(Set.of(new Replica(5, id)), cluster.referenced());
    assertTrue(cluster.isComplete(new Replica(5, id)));
  }

  @Test
  void lostChunkLeavesNoTaskInItsTarget() {
    assertTrue(loseAllButTheTarget(/* targetFetches= */ false).isExternal());
    assertEquals(List.of(), cluster.rows().all(MissingReplica.class));
  }

  @Test
  void nearlyFullClusterCanLowerReplicasButStartsNoOtherMove() {
    cluster.write("f", cluster.allocate());
    cluster.disks.keySet().forEach(node -> cluster.setUp(node, true, 5));
    cluster.setPolicy("2");
    cluster.run(10);
    assertFinished(cluster);

    cluster.setPolicy("a=2");
    cluster.run(10);
    assertPhase(Phase.AWAITING_NODES);
  }

  @Test
  void soleReplicaThatFailsItsReadBackIsFetchedFromThePreviousGroup() {
    ChunkId chunk = cluster.write("f", cluster.allocate());
    cluster.setPolicy("1");
    cluster.run(1);
    assertTrue(cluster.disk(3).remove(new Replica(4, chunk)));

    cluster.run(15);

    assertFinished(cluster);
  }

  @Test
  void progressCountsReplicasAndEstimatesTheEnd() {
    IntStream.range(0, 64).forEach(i -> cluster.write("f" + i, cluster.allocate()));
    cluster.setPolicy("2");
    for (int step = 0; step < 9; step++) {
      cluster.step(_ -> false);
    }
    assertEquals(128, cluster.relocation().orElseThrow().remainingReplicas());

    IntStream.range(0, 16).forEach(i -> cluster.write("f" + i, cluster.allocate()));
    cluster.step(_ -> false);

    Relocation row = cluster.relocation().orElseThrow();
    assertEquals(new Relocation(NAMESPACE, row.revision(), Phase.COPYING, 32, 96, 31), row);
  }

  @Test
  void placementGroupSizesAreStoredBytes() {
    ChunkId chunk = cluster.write("f", cluster.allocate());
    int pg = cluster.rows().get(Chunk.key(chunk)).orElseThrow().pg();
    RepairState sizes = new RepairState(List.of(cluster.rows()));
    assertEquals(Map.of(pg, 1_000L), sizes.sizes());

    cluster.encode(chunk);

    assertEquals(Map.of(10, 500L, 11, 500L, 12, 500L), sizes.sizes());
  }
}
