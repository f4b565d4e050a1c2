package io.skerry.metadata.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.codec.LogEntryCodec;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.PurgeNode;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.maintenance.antientropy.ChunkDifference;
import io.skerry.metadata.maintenance.antientropy.ChunkTracker;
import io.skerry.metadata.maintenance.antientropy.DigestProbe;
import io.skerry.metadata.maintenance.antientropy.DigestResult;
import io.skerry.metadata.maintenance.antientropy.DigestSnapshot;
import io.skerry.metadata.maintenance.antientropy.Memberships;
import io.skerry.metadata.maintenance.antientropy.NodeVerifier;
import io.skerry.metadata.maintenance.erasure.ErasureCodingScheduler;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.maintenance.repair.RepairBacklog;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.TestChunks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Takes one placement group through the loss of a replica and of a node. Its chunks are spread
/// evenly among those of 64 other placement groups, whose nodes have a garbage row, a missing
/// replica and a completed deletion for every eleventh chunk.
final class RepairScenario {
  static final GroupIdentity IDENTITY = new GroupIdentity("test", 1, MetadataFixture.INCARNATION);

  private static final int PG = 1;
  private static final int CHUNKS = 2_000;
  private static final int DELETED = 500;
  private static final int HEALTHY = 1;
  private static final int LOST = 3;
  private static final int SPARE = 4;
  private static final int OTHER_GROUPS = 64;
  private static final List<Integer> OTHER_NODES = List.of(5, 6, 7);
  private static final int LOAD_BATCH = 1_000;

  private final MetadataStore store;
  private final RowCounter rows;
  private final NodeTasks tasks = new NodeTasks();
  private final ChunkTracker tracker = new ChunkTracker();
  private final List<Chunk> chunks = new ArrayList<>();
  private final Map<String, RowCounter.Cost> costs = new LinkedHashMap<>();

  RepairScenario(MetadataStore store, RowCounter rows) {
    this.store = store;
    this.rows = rows;
  }

  /// Returns the cost of each activity.
  ///
  /// @param totalChunks a multiple of 2,000
  Map<String, RowCounter.Cost> run(int totalChunks) {
    load(totalChunks);
    RepairState repair = new RepairState(List.of(rows));
    measure(
        "Start anti-entropy after a leader change",
        () -> assertTrue(tracker.step(rows, rows, List.of(), 8_192) && tracker.isIndexed()));
    measure("Search for a lost replica", this::searchLostReplica);
    measure(
        "Placement group sizes", () -> assertEquals((long) CHUNKS << 20, repair.sizes().get(PG)));
    measure(
        "Find placement groups with garbage",
        () -> assertEquals(OTHER_GROUPS, repair.withGarbage().size()));
    measure(
        "Erasure coding round with nothing due",
        () -> assertFalse(new ErasureCodingScheduler().hasWork(rows, 100_000)));

    List<Member> members =
        List.of(
            new Member(HEALTHY, State.FULL, 1),
            new Member(2, State.FULL, 1),
            new Member(LOST, State.LEAVING, 2),
            new Member(SPARE, State.BACKFILLING, 2));
    PlacementGroup degraded = new PlacementGroup(PG, 2, 3, members);
    change(state -> state.put(degraded));
    RepairBacklog backlog = new RepairBacklog(List.of(degraded), node -> node != LOST);
    measure(
        "Estimate repair progress", () -> assertEquals(CHUNKS, backlog.estimateReplicas(repair)));
    measure("Sweep for a new member", this::sweep);
    measure("Heartbeats that fetch 2,000 replicas", this::fetch);
    assertTrue(repair.isFinished(degraded, members.getLast()));

    change(state -> chunks.subList(0, DELETED).forEach(chunk -> discard(state, chunk)));
    measure("Heartbeats that delete 500 replicas", this::delete);
    measure("Heartbeat of an idle node", this::idleHeartbeat);

    List<PlacementGroup> unreplicated = List.of(new PlacementGroup(PG, 2, List.of(LOST)));
    measure(
        "Count the last replicas on a lost node",
        () -> assertEquals(CHUNKS - DELETED, repair.lastReplicasOn(LOST, unreplicated)));
    Node lost = rows.get(Node.key(LOST)).orElseThrow();
    change(state -> state.put(lost.withAdminState(Node.AdminState.REMOVED)));
    measure(
        "Purge a removed node's 500 deletions",
        () -> assertEquals(DELETED, submit(new PurgeNode(LOST, 4_000))));
    return costs;
  }

  private void load(int total) {
    submit(MetadataFixture.clusterMapImport(1));
    Namespace namespace = rows.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
    Namespace.ErasureRule rule = new Namespace.ErasureRule(new ErasureScheme(4, 2), 3_600);
    change(state -> {
      state.put(namespace.withErasureRule(Optional.of(rule)));
      state.put(new Counter(Counter.Kind.CHUNK, 0, 3L * total));
      for (int i = 1; i <= OTHER_GROUPS; i++) {
        state.put(new PlacementGroup(PG + i, 1, OTHER_NODES));
      }
    });
    for (int start = 0; start < total; start += LOAD_BATCH) {
      IntStream numbers = IntStream.range(start, start + LOAD_BATCH);
      List<Chunk> shortLived = new ArrayList<>();
      change(state -> numbers.forEach(i -> addChunk(state, i, total / CHUNKS, shortLived)));
      change(state -> shortLived.forEach(it -> state.delete(Garbage.key(it.id(), it.pg()))));
    }
  }

  private void addChunk(Overlay state, int number, int stride, List<Chunk> shortLived) {
    int pg = number % stride == 0 ? PG : PG + 1 + number / stride % OTHER_GROUPS;
    Chunk chunk = TestChunks.of(3L * number + 1, pg, 1 << 20);
    state.put(chunk);
    if (pg == PG) {
      chunks.add(chunk);
    } else if (number % 11 == 0) {
      state.put(new MissingReplica(OTHER_NODES.getFirst(), pg, chunk.id()));
      discard(state, TestChunks.of(3L * number + 2, pg, 1));
      shortLived.add(TestChunks.of(3L * number + 3, pg, 1));
      discard(state, shortLived.getLast());
    }
  }

  private static void discard(Overlay state, Chunk chunk) {
    state.delete(chunk.key());
    GarbageRows.discard(state, chunk, 0);
  }

  private void searchLostReplica() {
    NodeVerifier verifier = new NodeVerifier(HEALTHY, new AtomicLong()::incrementAndGet);
    DigestSnapshot snapshot =
        DigestSnapshot.of(rows, tracker, 0, 1, new Memberships(rows)).orElseThrow();
    List<ChunkDifference> found = List.of();
    for (int round = 0; round < 100 && found.isEmpty(); round++) {
      List<DigestResult> results =
          verifier.nextProbes(snapshot, 0).stream().map(this::respondWithoutLastChunk).toList();
      verifier.onHeartbeat(List.of(PG), results, 0);
      found = verifier.evaluate(snapshot, 0);
    }
    assertEquals(
        List.of(new ChunkDifference(PG, List.of(chunks.getLast().id()), List.of())), found);
  }

  private DigestResult respondWithoutLastChunk(DigestProbe probe) {
    List<DigestResult.StoredChunk> stored = new ArrayList<>();
    ChunkDigest digest = ChunkDigest.EMPTY;
    for (Chunk chunk : chunks.subList(0, CHUNKS - 1)) {
      if (chunk.id().compareTo(probe.from()) >= 0 && chunk.id().compareTo(probe.to()) < 0) {
        stored.add(new DigestResult.StoredChunk(chunk.id(), chunk.length(), chunk.checksum()));
        digest = digest.plus(ChunkDigest.of(chunk.id(), chunk.length(), chunk.checksum()));
      }
    }
    return new DigestResult(
        probe.id(), digest, probe.list() ? stored : List.of(), Optional.empty());
  }

  private void sweep() {
    while (SweepStep.isDue(rows.scanAll(PlacementGroup.all()), rows.scanAll(Sweep.all()))) {
      submit(new SweepStep(0, 512, SweepStep.busy(rows, 20_000)));
    }
  }

  private void fetch() {
    for (long left = CHUNKS; left > 0; ) {
      List<ChunkReceipt> receipts =
          tasks.fetches(rows, SPARE).stream()
              .map(NodeTasks.Fetch::chunk)
              .map(it ->
                  new ChunkReceipt(IDENTITY.incarnation(), PG, 2, SPARE, it.id(), it.length(), 0))
              .toList();
      assertFalse(receipts.isEmpty());
      left -= submit(new ConfirmTasks(SPARE, List.of(), receipts));
    }
  }

  private void delete() {
    for (long left = DELETED; left > 0; ) {
      List<Replica> ids =
          tasks.deletes(rows, HEALTHY, 0, _ -> false).stream()
              .map(it -> new Replica(it.pg(), it.chunk()))
              .toList();
      assertFalse(ids.isEmpty());
      left -= submit(new ConfirmTasks(HEALTHY, ids, List.of()));
    }
  }

  private void idleHeartbeat() {
    assertEquals(List.of(), tasks.deletes(rows, HEALTHY, 0, _ -> false));
    assertEquals(List.of(), tasks.fetches(rows, HEALTHY));
    DigestSnapshot snapshot =
        DigestSnapshot.of(rows, tracker, 0, 1, new Memberships(rows)).orElseThrow();
    assertEquals(1, new NodeVerifier(HEALTHY, () -> 1).nextProbes(snapshot, 0).size());
  }

  private void measure(String activity, Runnable work) {
    costs.put(activity, rows.measure(work));
  }

  private void change(Consumer<Overlay> change) {
    submit(state -> {
      change.accept(state);
      return Outcome.done(0L);
    });
  }

  private long submit(Command command) {
    Batch batch = new Batch(rows);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    store.commit(
        store.appliedIndex() + 1, LogEntryCodec.entry(IDENTITY, batch.changes()).changes());
    store.writeBuffered();
    return assertInstanceOf(Outcome.Done.class, outcome).ids().getFirst();
  }
}
