package io.skerry.metadata.maintenance.antientropy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.ClusterIdentity.OrphanPolicy;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.FormatLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// P9: tests anti-entropy with concurrent deletions. Node 1 is a member of a placement group with
/// ten chunks.
class NodeVerifierTest {
  private static final int PG = 1;
  private static final int NODE = 1;
  private static final int LOST = 4;
  private static final long GRACE_END_MILLIS = 60_000;
  private static final long SECOND = 1_000_000_000L;

  private final MemoryStore fixture = new MetadataFixture().store();
  private final Overlay state = new Overlay(fixture);
  private final NodeVerifier verifier = new NodeVerifier(NODE, new AtomicLong()::incrementAndGet);
  private final ChunkTracker index = new ChunkTracker(20);
  private MemoryStore before = new MemoryStore();
  private long clock;

  @BeforeEach
  void write() {
    state.put(new Counter(Counter.Kind.CHUNK, 0, 100_000));
    for (int i = 1; i <= 10; i++) {
      state.put(new Chunk(chunk(i), 1, PG, 1, 1, 9, 0, 9, 0, Optional.empty(), Optional.empty()));
    }
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(MetadataFixture.INCARNATION, 1, counter);
  }

  private void discard(int from, int to, int node) {
    for (int i = from; i < to; i++) {
      state.delete(Chunk.key(chunk(i)));
      state.put(new Garbage(chunk(i), PG, GRACE_END_MILLIS, List.of(node)));
    }
  }

  private DigestSnapshot snapshot() {
    MemoryStore now = new MemoryStore();
    now.commit(1, fixture.rows().stream().<Change>map(Change.Put::new).toList());
    now.commit(2, state.changes());
    List<RowKey<?>> keys =
        Stream.concat(before.rows().stream(), now.rows().stream())
            .<RowKey<?>>map(Row::key)
            .toList();
    var _ = index.step(before, now, keys, 100_000);
    before = now;
    return DigestSnapshot.of(now, index, 2, 1, new Memberships(now)).orElseThrow();
  }

  /// Responds with an empty digest, deleting a chunk between the request and the response.
  private void respondWhileDeleting(int counter, long nowMillis) {
    DigestProbe probe = verifier.nextProbes(snapshot(), 0).getFirst();
    discard(counter, counter + 1, NODE);
    DigestResult empty =
        new DigestResult(probe.id(), ChunkDigest.EMPTY, List.of(), Optional.empty());
    verifier.onHeartbeat(List.of(), List.of(empty), 2);
    DigestSnapshot now = snapshot();
    index.advanceTime(nowMillis);
    assertEquals(List.of(), verifier.evaluate(now, 0));
  }

  @Test
  void continuousDeletionsDoNotMaskEmptyDisk() {
    respondWhileDeleting(1, 1_000);
    respondWhileDeleting(2, 2_000);
    assertEquals(1, verifier.inconsistent());
  }

  /// Responds to every probe with an empty digest.
  private List<DigestProbe> respondEmpty(DigestSnapshot now, long nowNanos) {
    List<DigestProbe> probes = verifier.nextProbes(now, nowNanos);
    List<DigestResult> responses =
        probes.stream()
            .map(it -> new DigestResult(it.id(), ChunkDigest.EMPTY, List.of(), Optional.empty()))
            .toList();
    verifier.onHeartbeat(List.of(), responses, 2);
    var _ = verifier.evaluate(now, nowNanos);
    return probes;
  }

  @Test
  void largeClusterComparesMatchingReplicasLessOftenUnlessTheirGroupChanges() {
    for (int pg = 100; pg < 1_100; pg++) {
      state.put(new PlacementGroup(pg, 1, List.of(4, 5, 6)));
    }
    PlacementGroup settled = new PlacementGroup(2, 1, List.of(1, 2, 3));
    state.put(settled);
    List<Member> members = new ArrayList<>(settled.members());
    members.add(new Member(4, PlacementGroup.State.SURPLUS, 2));
    state.put(new PlacementGroup(3, 2, 3, members));
    DigestSnapshot now = snapshot();
    Map<Integer, Integer> probes = new TreeMap<>();
    for (int second = 0; second < 12; second++) {
      respondEmpty(now, second * SECOND).stream()
          .filter(DigestProbe::whole)
          .forEach(it -> probes.merge(it.pg(), 1, Integer::sum));
    }
    // The first group never matches. 3,000 replicas make an interval of six seconds.
    assertEquals(Map.of(PG, 12, 2, 2, 3, 12), probes);
  }

  @Test
  void groupsWithManyDeletionsAreVerifiedRoundRobinOnePerSecond() {
    state.put(new PlacementGroup(2, 1, List.of(1, 2, 3)));
    discard(100, 6_000, NODE);
    for (int i = 6_000; i < 12_000; i++) {
      state.put(new Garbage(chunk(i), 2, GRACE_END_MILLIS, List.of(NODE)));
    }
    DigestSnapshot now = snapshot();
    List<Integer> probed = new ArrayList<>();
    for (long nanos = 0; nanos <= 3 * SECOND; nanos += SECOND / 10) {
      respondEmpty(now, nanos).stream()
          .filter(DigestProbe::whole)
          .forEach(it -> probed.add(it.pg()));
    }
    assertEquals(List.of(PG, 2, PG), probed);
    assertEquals(1, verifier.inconsistent());
  }

  @Test
  void groupIsMarkedUnverifiedAfterFiveMinutesUntilVerified() {
    discard(1, 11, NODE);
    assertEquals(1, respondEmpty(snapshot(), 0).size());
    discard(100, 9_000, NODE);
    DigestSnapshot now = snapshot();
    for (int seconds = 10; seconds <= 300; seconds += 10) {
      assertEquals(List.of(), rowsToRecord(now));
      assertEquals(List.of(), respondEmpty(now, seconds * SECOND));
    }
    assertEquals(List.of(Inconsistency.unverified(PG, NODE, 0)), rowsToRecord(now));
    rowsToRecord(now).forEach(state::put);
    assertEquals(1, snapshot().countUnverified(10));
    assertEquals(List.of(), rowsToClear());

    for (int i = 100; i < 9_000; i++) {
      state.delete(Garbage.key(chunk(i), PG));
    }
    assertEquals(1, respondEmpty(snapshot(), 310 * SECOND).size());
    assertEquals(List.of(Inconsistency.key(PG, NODE)), rowsToClear());
  }

  @Test
  void unresponsiveNodeIsMarkedUnverifiedExcludingDowntime() {
    DigestSnapshot now = snapshot();
    long hour = 3_600 * SECOND;
    assertFalse(verifier.nextProbes(now, 0).isEmpty());
    for (int seconds = 0; seconds <= 270; seconds += 10) {
      assertEquals(List.of(), rowsToRecord(now));
      assertFalse(verifier.nextProbes(now, hour + seconds * SECOND).isEmpty());
    }
    assertEquals(List.of(Inconsistency.unverified(PG, NODE, 0)), rowsToRecord(now));
  }

  @Test
  void nodeStaysInconsistentOnlyIfRepairedReplicaIsLostAgain() {
    lose(1);
    lose(2);
    assertEquals(
        0,
        verifier.inconsistent(),
        "two independent losses, although the first is not yet repaired");

    state.delete(MissingReplica.key(NODE, PG, chunk(2)));
    lose(2);
    assertEquals(1, verifier.inconsistent());

    state.delete(MissingReplica.key(NODE, PG, chunk(1)));
    state.delete(MissingReplica.key(NODE, PG, chunk(2)));
    respondWithout(0);
    assertEquals(0, verifier.inconsistent());
  }

  /// Simulates the loss of one replica: it is detected and recorded as missing, and the other
  /// chunks are verified.
  private void lose(int counter) {
    respondWithout(counter);
    respondWithout(counter);
    assertEquals(List.of(chunk(counter)), respondWithout(counter).getFirst().missing());
    state.put(new MissingReplica(NODE, PG, chunk(counter), true));
    respondWithout(counter);
  }

  private List<ChunkDifference> respondWithout(int missingChunk) {
    DigestSnapshot now = snapshot();
    clock += 60 * SECOND;
    List<DigestResult> responses = new ArrayList<>();
    for (DigestProbe probe : verifier.nextProbes(now, clock)) {
      ChunkDigest digest = ChunkDigest.EMPTY;
      List<DigestResult.StoredChunk> stored = new ArrayList<>();
      for (int i = 1; i <= 10; i++) {
        Chunk row = state.get(Chunk.key(chunk(i))).orElseThrow();
        if (i != missingChunk && !probe.excluded().contains(row.id())) {
          digest = digest.plus(ChunkDigest.of(row.id(), row.length(), row.checksum()));
          stored.add(new DigestResult.StoredChunk(row.id(), row.length(), row.checksum()));
        }
      }
      responses.add(
          new DigestResult(
              probe.id(), digest, probe.list() ? stored : List.of(), Optional.empty()));
    }
    verifier.onHeartbeat(List.of(PG), responses, 2);
    return verifier.evaluate(now, clock);
  }

  /// The node was replaced before the chunks were committed, so its sweep did not cover them.
  @Test
  void replicasOnFormerMemberBecomeGarbage() {
    Member surplus = new Member(NODE, State.SURPLUS, 2);
    PlacementGroup without = new PlacementGroup(PG, 3, List.of(2, 3, 4));
    List<Member> members = Stream.concat(without.members().stream(), Stream.of(surplus)).toList();
    state.put(new PlacementGroup(PG, 2, 3, members));
    assertEquals(List.of(), findings());

    state.put(without);
    List<ChunkId> unknown = findings().getFirst().unexpected();
    var _ = new ReconcileReplicas(0, NODE, PG, List.of(), unknown).execute(state);

    assertEquals(10, new NodeTasks().deletes(state, NODE, Long.MAX_VALUE, any -> false).size());
  }

  /// The disk was offline when the replica in the previous placement group was deleted.
  @Test
  void replicaLeftByRelocationIsDeletedOnceTheChunkHasEnoughReplicas() {
    PlacementGroup target = state.get(PlacementGroup.key(2)).orElseThrow();
    state.put(state.get(Chunk.key(chunk(1))).orElseThrow().withReplicas(target));
    state.add(Counter.Kind.RELOCATIONS, 1, 1);
    Inconsistency lagging = new Inconsistency(2, target.nodes().getLast(), 0, true, 0, 0);
    state.put(lagging);

    List<ChunkId> unknown = findings().getFirst().unexpected();
    var _ = new ReconcileReplicas(0, NODE, PG, List.of(), unknown).execute(state);

    assertEquals(List.of(NODE), GarbageRows.deleters(state, chunk(1), PG));
    assertEquals(0, new NodeTasks().deletes(state, NODE, Long.MAX_VALUE, any -> false).size());
    state.delete(lagging.key());
    assertEquals(1, new NodeTasks().deletes(state, NODE, Long.MAX_VALUE, any -> false).size());
  }

  /// The chunk is erasure coded in the restored backup, but an earlier backup still needs its
  /// replicas.
  @Test
  void replicasNeededByEarlierBackupAreRetainedAfterRestore() {
    Chunk.ShardSet shards = new Chunk.ShardSet(new ErasureScheme(2, 1), chunk(20), 3);
    state.put(state.get(Chunk.key(chunk(1))).orElseThrow().withShards(shards, false));
    ClusterIdentity restored =
        new ClusterIdentity(
            "test", MetadataFixture.INCARNATION + 1, FormatLevel.NEWEST, 1, OrphanPolicy.RETAIN);
    state.put(restored);

    assertEquals(List.of(), findings().stream().flatMap(it -> it.unexpected().stream()).toList());
    respondWithout(0);
    assertEquals(0, verifier.inconsistent());
    assertEquals(
        List.of(1), rowsToRecord(snapshot()).stream().map(Inconsistency::quarantined).toList());

    state.put(restored.withOrphanPolicy(OrphanPolicy.DELETE));
    assertEquals(List.of(chunk(1)), findings().getFirst().unexpected());
  }

  /// Returns the differences found in three rounds in which the node reports all ten chunks.
  private List<ChunkDifference> findings() {
    return Stream.generate(() -> respondWithout(0)).limit(3).flatMap(List::stream).toList();
  }

  private List<Inconsistency> rowsToRecord(DigestSnapshot now) {
    List<Inconsistency> found = new ArrayList<>();
    verifier.collectUpdates(now, 0, found, new ArrayList<>());
    return found;
  }

  @Test
  void responseIsIgnoredIfDeleteMayHaveBeenIssuedConcurrently() {
    respondWhileDeleting(1, GRACE_END_MILLIS);
    respondWhileDeleting(2, GRACE_END_MILLIS);
    assertEquals(0, verifier.inconsistent());
  }

  @Test
  void garbageOnLostNodeDoesNotBlockOtherNodes() {
    discard(100, 130, LOST);
    discard(1, 2, NODE);
    assertEquals(List.of(chunk(1)), verifier.nextProbes(snapshot(), 0).getFirst().excluded());
  }

  @Test
  void garbageIsUnsettledUntilTheNodeConfirmsItsDeletion() {
    state.put(new Garbage(chunk(100), PG, 0, List.of(NODE, LOST)));
    assertEquals(List.of(chunk(100)), verifier.nextProbes(snapshot(), 0).getFirst().excluded());
    GarbageRows.confirm(state, chunk(100), PG, NODE);
    assertEquals(List.of(), verifier.nextProbes(snapshot(), 0).getFirst().excluded());
  }

  private List<RowKey<Inconsistency>> rowsToClear() {
    List<RowKey<Inconsistency>> resolved = new ArrayList<>();
    verifier.collectUpdates(snapshot(), 0, new ArrayList<>(), resolved);
    return resolved;
  }

  @Test
  void tooManyAllocationsMarkAllButInconsistentNodesUnverified() {
    for (int i = 100; i < 130; i++) {
      state.put(new Allocation(1, chunk(i), 1, PG, 1));
    }
    state.put(new Inconsistency(PG, NODE, 0, true, 0, 0));
    List<Inconsistency> unverified = snapshot().unverified(0, 10);
    assertFalse(index.step(state, state, List.of(), 0));
    assertEquals(5, unverified.size());
    assertTrue(unverified.stream().noneMatch(row -> row.node() == NODE));
  }
}
