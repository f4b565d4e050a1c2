package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.ReconcileReplicas;
import io.skerry.metadata.command.replication.RecordInconsistencies;
import io.skerry.metadata.maintenance.antientropy.ChunkDifference;
import io.skerry.metadata.maintenance.antientropy.ChunkTracker;
import io.skerry.metadata.maintenance.antientropy.DigestProbe;
import io.skerry.metadata.maintenance.antientropy.DigestResult;
import io.skerry.metadata.maintenance.antientropy.DigestSnapshot;
import io.skerry.metadata.maintenance.antientropy.Memberships;
import io.skerry.metadata.maintenance.antientropy.NodeVerifier;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.simulation.SimulatedDisks.Disk;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

/// Runs anti-entropy between the disks and the metadata of a [SimulatedCluster]. Injects stale
/// leader snapshots, delayed and lost messages, leader changes and out-of-band disk changes.
/// Asserts that every reported inconsistency is real.
final class SimulatedAntiEntropy {
  private static final int MAX_ROWS = 5;
  private static final int MAX_LISTED = 4;
  private static final long SECOND = 1_000_000_000L;

  private final Random random;
  private final MetadataFixture fixture;
  private final SimulatedDisks disks;
  private final SimulatedFiles files;
  private final Map<ChunkId, Integer> pgByChunk = new TreeMap<>();
  private final Map<Integer, NodeVerifier> verifiers = new TreeMap<>();
  private final Map<Integer, List<DigestProbe>> pendingProbes = new TreeMap<>();
  private final Map<Integer, Heartbeat> inFlight = new TreeMap<>();
  private final Map<Integer, Boolean> differed = new TreeMap<>();
  private ChunkTracker index = new ChunkTracker();
  private MemoryStore before = new MemoryStore();
  private Optional<DigestSnapshot> snapshot = Optional.empty();
  private long nextProbeId;
  private long nanos;

  /// A heartbeat in flight.
  ///
  /// @param differs whether the disk was inconsistent with the metadata when the heartbeat was
  ///   sent, or the node may have misreported
  private record Heartbeat(
      List<Integer> placementGroups, List<DigestResult> responses, boolean differs) {}

  SimulatedAntiEntropy(
      Random random, MetadataFixture fixture, SimulatedDisks disks, SimulatedFiles files) {
    this.random = random;
    this.fixture = fixture;
    this.disks = disks;
    this.files = files;
  }

  /// Records the placement group of each allocated chunk.
  void recordPlacements() {
    for (Allocation row : fixture.store().all(Allocation.class)) {
      if (row.isChunk()) {
        pgByChunk.put(row.chunk(), row.pg());
      }
    }
    storedChunks(fixture.store()).forEach(row -> pgByChunk.putIfAbsent(row.id(), row.pg()));
  }

  /// Performs one random protocol step or fault.
  void step(int node) {
    switch (random.nextInt(40)) {
      case 0 -> newLeader();
      case 1, 2, 3 -> inFlight.remove(node);
      case 4, 5, 6, 7, 8, 9, 10, 11 -> refreshSnapshot(MAX_ROWS);
      case 12, 13, 14, 15, 16, 17 -> sendHeartbeat(node);
      default -> deliverHeartbeat(node);
    }
  }

  /// Runs a fault-free round for every node that is up.
  void round() {
    nanos += 20 * SECOND;
    refreshSnapshot(Integer.MAX_VALUE);
    for (int node : disks.nodes()) {
      if (disks.of(node).up) {
        sendHeartbeat(node);
        deliverHeartbeat(node);
      }
    }
  }

  private void newLeader() {
    index = new ChunkTracker();
    before = new MemoryStore();
    snapshot = Optional.empty();
    verifiers.clear();
    nextProbeId += 1_000;
  }

  /// Takes a new leader snapshot and evaluates the responses that were waiting for it.
  private void refreshSnapshot(int maxRows) {
    MemoryStore current = new MemoryStore();
    current.commit(
        fixture.store().appliedIndex(),
        fixture.store().rows().stream().<Change>map(Change.Put::new).toList());
    Collection<RowKey<?>> keys = new ArrayList<>();
    before.rows().stream().map(Row::key).forEach(keys::add);
    current.rows().stream().map(Row::key).forEach(keys::add);
    assertTrue(index.step(before, current, keys, maxRows));
    before = current;
    snapshot =
        DigestSnapshot.of(current, index, current.appliedIndex(), 1, new Memberships(current));
    verifiers.forEach(this::evaluate);
    List<RowKey<Inconsistency>> obsolete =
        current.all(Inconsistency.class).stream()
            .filter(row ->
                NodeVerifier.isObsolete(
                    snapshot.orElseThrow(), row, Optional.ofNullable(verifiers.get(row.node()))))
            .<RowKey<Inconsistency>>map(row -> Inconsistency.key(row.pg(), row.node()))
            .toList();
    fixture.runOk(new RecordInconsistencies(List.of(), obsolete));
  }

  /// Sends a heartbeat that responds to the pending probes from the current disk state.
  private void sendHeartbeat(int node) {
    Disk disk = disks.of(node);
    if (!disk.up) {
      return;
    }
    List<Integer> placementGroups =
        disk.chunks.stream().map(this::pgOf).distinct().sorted().toList();
    List<DigestResult> responses =
        pendingProbes.getOrDefault(node, List.of()).stream().map(it -> respond(disk, it)).toList();
    pendingProbes.remove(node);
    inFlight.put(
        // drops any heartbeat in flight
        node, new Heartbeat(placementGroups, responses, disk.hasMisreported || differs(node)));
  }

  private int pgOf(ChunkId chunk) {
    return Optional.ofNullable(pgByChunk.get(chunk)).orElseThrow();
  }

  private DigestResult respond(Disk disk, DigestProbe probe) {
    ChunkDigest digest = ChunkDigest.EMPTY;
    List<DigestResult.StoredChunk> listed = new ArrayList<>();
    if (disk.faultMode == SimulatedDisks.FaultMode.BYZANTINE && random.nextBoolean()) {
      return new DigestResult(probe.id(), digest, listed, Optional.empty());
    }
    for (ChunkId chunk : disk.chunks) {
      boolean inside =
          pgOf(chunk) == probe.pg()
              && chunk.compareTo(probe.from()) >= 0
              && chunk.compareTo(probe.to()) < 0
              && !probe.excluded().contains(chunk);
      if (inside && probe.list() && listed.size() == MAX_LISTED) {
        return new DigestResult(probe.id(), digest, listed, Optional.of(chunk));
      }
      if (inside) {
        digest = digest.plus(digestOf(disk, chunk));
        listed.add(new DigestResult.StoredChunk(chunk, disks.length(chunk), disk.checksum(chunk)));
      }
    }
    return new DigestResult(
        probe.id(), digest, probe.list() ? listed : List.of(), Optional.empty());
  }

  private ChunkDigest digestOf(Disk disk, ChunkId chunk) {
    return ChunkDigest.of(chunk, disks.length(chunk), disk.checksum(chunk));
  }

  /// Delivers the heartbeat in flight and the leader's reply.
  private void deliverHeartbeat(int node) {
    if (snapshot.isEmpty() || !index.isIndexed() || !inFlight.containsKey(node)) {
      return;
    }
    Heartbeat next = Optional.ofNullable(inFlight.remove(node)).orElseThrow();
    NodeVerifier verifier =
        verifiers.computeIfAbsent(node, id -> new NodeVerifier(id, () -> nextProbeId++));
    differed.put(node, next.differs());
    verifier.onHeartbeat(next.placementGroups(), next.responses(), fixture.store().appliedIndex());
    evaluate(node, verifier);
    pendingProbes.put(node, verifier.nextProbes(snapshot.orElseThrow(), nanos));
  }

  private void evaluate(int node, NodeVerifier verifier) {
    DigestSnapshot current = snapshot.orElseThrow();
    index.advanceTime(Long.MAX_VALUE); // deletions have no grace period here
    long previousCount = verifier.inconsistent();
    List<ChunkDifference> findings = verifier.evaluate(current, nanos);
    if (verifier.inconsistent() > previousCount) {
      assertTrue(differed.getOrDefault(node, false), () -> "false inconsistency on node " + node);
    }
    assertTrue(verifier.takeViolation().isEmpty());
    for (ChunkDifference found : findings) {
      fixture.runOk(
          new ReconcileReplicas(
              fixture.nowMillis(), node, found.pg(), found.missing(), found.unexpected()));
      verifier.onRepairCommitted(found);
    }
    List<Inconsistency> rows = new ArrayList<>();
    List<RowKey<Inconsistency>> resolved = new ArrayList<>();
    verifier.collectUpdates(current, fixture.nowMillis(), rows, resolved);
    fixture.runOk(new RecordInconsistencies(rows, resolved));
  }

  /// Returns whether the disk differs from the metadata in a way that anti-entropy can detect.
  boolean differs(int node) {
    MemoryStore rows = fixture.store();
    Disk disk = disks.of(node);
    for (Chunk chunk : storedChunks(rows)) {
      boolean full = group(chunk.pg()).fullNodes().contains(node);
      boolean recordedMissing =
          rows.get(MissingReplica.key(node, chunk.pg(), chunk.id())).isPresent();
      boolean present =
          disk.chunks.contains(chunk.id()) && disk.checksum(chunk.id()) == chunk.checksum();
      if (full && !recordedMissing && !present) {
        return true;
      }
    }
    return disk.chunks.stream().anyMatch(chunk -> isUnexpected(node, chunk));
  }

  /// Returns the chunks that nodes store directly: replicated chunks and shards.
  private static List<Chunk> storedChunks(MemoryStore rows) {
    return rows.all(Chunk.class).stream().filter(Chunk::hasReplicas).toList();
  }

  private PlacementGroup group(int pg) {
    return fixture.store().get(PlacementGroup.key(pg)).orElseThrow();
  }

  private boolean isUnexpected(int node, ChunkId chunk) {
    MemoryStore rows = fixture.store();
    Optional<PlacementGroup.Member> member = group(pgOf(chunk)).member(node);
    boolean moving = member.filter(it -> it.state() != PlacementGroup.State.FULL).isPresent();
    boolean deleting =
        rows.get(Garbage.key(chunk, pgOf(chunk)))
            .filter(row -> row.nodes().contains(node))
            .isPresent();
    boolean allocated =
        rows.all(Allocation.class).stream().anyMatch(it -> it.chunk().equals(chunk));
    int pg = pgOf(chunk);
    boolean expected =
        member.isPresent() && rows.get(Chunk.key(chunk)).filter(row -> row.pg() == pg).isPresent();
    return !moving && !deleting && !allocated && !expected;
  }

  /// Describes the inconsistent nodes, for failure messages.
  String differences() {
    StringBuilder text = new StringBuilder(fixture.store().all(Inconsistency.class).toString());
    for (int node : disks.nodes()) {
      if (disks.of(node).up && differs(node)) {
        text.append(" node ").append(node);
        disks.of(node).chunks.stream()
            .filter(chunk -> isUnexpected(node, chunk))
            .forEach(chunk -> text.append(' ').append(pgOf(chunk)).append(':').append(chunk));
      }
    }
    return text.toString();
  }

  /// Returns whether all nodes that are up are consistent and no inconsistency is recorded.
  boolean isConsistent() {
    return fixture.store().all(Inconsistency.class).isEmpty()
        && disks.nodes().stream().filter(node -> disks.of(node).up).noneMatch(this::differs);
  }

  /// Modifies disks out of band: deletes or alters redundant replicas and resurrects deleted
  /// chunks.
  void tamper() {
    for (Chunk chunk : storedChunks(fixture.store())) {
      List<Integer> full =
          group(chunk.pg()).fullNodes().stream().filter(node -> disks.of(node).up).toList();
      int node = full.get(random.nextInt(full.size()));
      if (chunk.partOf().isPresent() && !files.isRecoverableWithout(node, chunk.partOf().get())) {
        continue;
      }
      switch (random.nextInt(6)) {
        case 0 -> disks.of(node).lose(chunk.id());
        case 1 -> disks.of(node).mismatched.add(chunk.id());
        default -> {}
      }
    }
    long last = fixture.store().get(Counter.key(Counter.Kind.CHUNK, 0)).orElseThrow().value();
    for (ChunkId chunk : pgByChunk.keySet()) {
      boolean deleted = chunk.low() <= last && fixture.store().get(Chunk.key(chunk)).isEmpty();
      for (int node : disks.nodes()) {
        if (deleted && disks.of(node).up && random.nextInt(12) == 0) {
          disks.of(node).chunks.add(chunk);
        }
      }
    }
  }
}
