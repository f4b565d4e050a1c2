package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.RemoveNode;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.command.erasure.AddStripes;
import io.skerry.metadata.command.replication.AddPlacementGroups;
import io.skerry.metadata.command.replication.ChangePlacementGroups;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.placement.PlacementGroupPlanner;
import io.skerry.metadata.placement.RepairPlanner;
import io.skerry.metadata.placement.SpreadPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.simulation.SimulatedDisks.Disk;
import io.skerry.metadata.simulation.SimulatedDisks.FaultMode;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/// An in-memory cluster with the root group, one other metadata group and storage nodes. Uses the
/// production commands, planners and task selection, without disk or network I/O.
final class SimulatedCluster {
  private static final int SWEEP_CHUNKS = 3;
  private static final int OUT_AFTER = 12;
  private static final int SETTLED_AFTER = 6;
  private static final int MAX_NODES = 9;

  /// A sweep takes up to 70 rounds, and each wave of moves takes two sweeps. Half of all seeds
  /// converge within 70 rounds, and a few need more than 600.
  private static final int MAX_ROUNDS = 3_000;

  /// Replica count of the fixture's namespaces.
  private static final int REPLICAS = 3;

  private final Random random;
  private final MemoryStore root = new MemoryStore();
  private final MetadataFixture metadata = new MetadataFixture();
  private final SimulatedDisks disks = new SimulatedDisks();
  private final Map<Integer, ObservedEpoch> observedEpochs = new TreeMap<>();
  private final SimulatedFiles files;
  private final SimulatedAntiEntropy antiEntropy;
  private final SimulatedCorruption corruption;
  private final SimulatedHeartbeats heartbeats;
  private final RepairChecks checks;
  private int clock;
  private int moves;

  private record ObservedEpoch(int epoch, int since) {}

  SimulatedCluster(long seed) {
    random = new Random(seed);
    ImportClusterMap map = MetadataFixture.clusterMapImport(1);
    List<Change> rows = new ArrayList<>();
    rows.add(new Change.Put(map.cluster()));
    rows.add(new Change.Put(new MapVersion(1)));
    rows.add(new Change.Put(new Counter(Counter.Kind.NODE, 0, map.nodes().size())));
    rows.add(
        new Change.Put(new Counter(Counter.Kind.PLACEMENT_GROUP, 0, map.placementGroups().size())));
    map.nodes().forEach(node -> rows.add(new Change.Put(node)));
    map.placementGroups().forEach(group -> rows.add(new Change.Put(group)));
    root.commit(1, rows);
    map.nodes().forEach(node -> disks.add(node.id()));
    files = new SimulatedFiles(random, metadata, disks);
    antiEntropy = new SimulatedAntiEntropy(random, metadata, disks, files);
    corruption = new SimulatedCorruption(random, metadata, disks, files);
    heartbeats = new SimulatedHeartbeats(random, metadata, disks, files);
    checks = new RepairChecks(root, metadata, disks, files);
    runOnRoot(new AddStripes(List.of(List.of(1, 2, 3)), Optional.empty()));
    importClusterMap();
  }

  private Outcome runOnRoot(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  /// Performs one random action and asserts that no chunk is lost.
  void step() {
    clock++;
    antiEntropy.recordPlacements();
    act(random.nextInt(36));
    files
        .chunks()
        .forEach(chunk ->
            assertTrue(heartbeats.isRecoverable(files.parentOrSelf(chunk)), () -> "lost " + chunk));
  }

  private void act(int action) {
    switch (action) {
      case 0 -> fail(false);
      case 1 -> fail(true);
      case 2, 3 -> restart(anyNode());
      case 4 -> setAdminState(anyNode(), Node.AdminState.DRAINING);
      case 5 -> setAdminState(anyNode(), Node.AdminState.SERVING);
      case 6 -> remove(random.nextBoolean());
      case 7 -> join();
      case 8, 9, 10 -> files.write();
      case 11, 12 -> files.commit();
      case 13 -> files.delete();
      case 14, 15, 16 -> plan();
      case 17, 18 -> importClusterMap();
      case 19, 20 -> sweep();
      case 21, 22, 23 -> heartbeats.heartbeat(anyNode());
      case 24 -> corruption.inject(anyNode());
      case 25 -> corruption.report(anyNode());
      case 26, 27 -> files.encode();
      default -> antiEntropy.step(anyNode());
    }
  }

  /// Occasionally changes a node's fault mode, or fills or frees its disk. At most two disks are
  /// full at a time.
  void injectFault() {
    int node = anyNode();
    switch (random.nextInt(60)) {
      case 0, 1, 2 -> disks.setFaultMode(node, FaultMode.pick(random));
      case 3 -> setFull(node, disks.count(disk -> disk.full) < 2 && !disk(node).full);
      default -> {}
    }
  }

  private void setFull(int node, boolean full) {
    if (disk(node).full != full) {
      disk(node).full = full;
      reportState(node, disk(node).up);
    }
  }

  /// Drains a node while the only possible target keeps confirming fetches that it does not
  /// execute. Anti-entropy runs several times during each settle delay.
  void drainToNodeThatFakesTasks() {
    for (int i = 0; i < 12; i++) {
      files.write();
      files.commit();
    }
    heal();
    disks.setFaultMode(4, FaultMode.FAKES_TASKS);
    setAdminState(1, Node.AdminState.DRAINING);
    for (int round = 0; round < 40; round++) {
      clock++;
      plan();
      importClusterMap();
      for (int i = 0; i < 4; i++) {
        antiEntropy.round();
        sweep();
        disks.nodes().stream().filter(any -> random.nextInt(3) == 0).forEach(heartbeats::heartbeat);
      }
      checks.checkReplicas();
    }
  }

  /// Drains a node while each moved shard is corrupted once on its new node. Nothing is scrubbed.
  void drainToNodeThatCorruptsShards() {
    for (int i = 0; i < 12; i++) {
      files.write();
      files.commit();
      antiEntropy.recordPlacements();
      files.encode();
    }
    heal();
    List<ChunkId> shards =
        disk(1).chunks.stream().filter(id -> !files.parentOrSelf(id).equals(id)).toList();
    assertFalse(shards.isEmpty());
    Set<ChunkId> corrupted = new TreeSet<>();
    setAdminState(1, Node.AdminState.DRAINING);
    for (int round = 0; shards.stream().anyMatch(disk(1).chunks::contains); round++) {
      assertTrue(round < MAX_ROUNDS, "the shards were not moved");
      clock++;
      plan();
      importClusterMap();
      sweep();
      disks.nodes().forEach(heartbeats::heartbeat);
      for (ChunkId shard : shards) {
        if (disk(4).chunks.contains(shard) && corrupted.add(shard)) {
          disk(4).corrupt.add(shard);
        }
        assertTrue(heartbeats.isRecoverable(shard), () -> "lost shard " + shard);
      }
    }
    assertEquals(shards.size(), corrupted.size());
  }

  private int anyNode() {
    List<Integer> ids = List.copyOf(disks.nodes());
    return ids.get(random.nextInt(ids.size()));
  }

  private Disk disk(int node) {
    return disks.of(node);
  }

  /// Takes a random node down. A permanent failure also wipes its disk, and is skipped if that
  /// would lose data.
  private void fail(boolean permanent) {
    int node = anyNode();
    Disk disk = disk(node);
    if (permanent && disks.count(other -> !other.lost) <= REPLICAS) {
      return;
    }
    if (permanent && !survivesLossOf(node)) {
      return;
    }
    if (disk.up) {
      disk.up = false;
      disk.downSince = clock;
      reportState(node, false);
    }
    if (permanent) {
      disk.lost = true;
      List.copyOf(disk.chunks).forEach(disk::lose);
    }
  }

  private boolean survivesLossOf(int node) {
    return files.chunks().stream()
        .allMatch(chunk -> files.isRecoverableWithout(node, files.parentOrSelf(chunk)));
  }

  private void reportState(int node, boolean up) {
    Node row = root.get(Node.key(node)).orElseThrow();
    long capacity = row.space().capacityBytes();
    Node.Space space = new Node.Space(capacity, disk(node).full ? 0 : capacity / 2);
    runOnRoot(new SetNodeState(node, up, row.address(), space));
  }

  private void restart(int node) {
    Disk disk = disk(node);
    if (!disk.up && !disk.lost && adminState(node) != Node.AdminState.REMOVED) {
      disk.up = true;
      reportState(node, true);
    }
  }

  private Node.AdminState adminState(int node) {
    return root.get(Node.key(node)).orElseThrow().adminState();
  }

  private void setAdminState(int node, Node.AdminState state) {
    var _ = runOnRoot(new SetNodeAdminState(node, state));
  }

  private void remove(boolean lost) {
    int node = anyNode();
    List<PlacementGroup> groups =
        root.all(PlacementGroup.class).stream()
            .filter(group -> group.member(node).isPresent())
            .toList();
    long lastReplicas = repairState().lastReplicasOn(node, groups);
    boolean removable =
        lost ? lastReplicas == 0 && disk(node).lost : adminState(node) != Node.AdminState.SERVING;
    // Removing a node that is down discards its surplus shards without a read-back.
    if (!removable || (!disk(node).up && !disk(node).lost && !survivesLossOf(node))) {
      return;
    }
    List<Integer> unneeded =
        groups.stream()
            .filter(group -> repairState().isUnneeded(node, List.of(group)))
            .map(PlacementGroup::id)
            .toList();
    Outcome outcome = runOnRoot(new RemoveNode(node, lost, unneeded));
    if (outcome instanceof Outcome.Done && disk(node).up) {
      disk(node).up = false;
      disk(node).lost = true;
    }
  }

  private RepairState repairState() {
    return new RepairState(List.of(metadata.store()));
  }

  private void join() {
    if (disks.size() == MAX_NODES) {
      return;
    }
    int number = disks.size() + 1;
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    Node.Location location = new Node.Location(number % 2 == 0 ? "a" : "b", "r1");
    runOnRoot(new RegisterNode("s" + number, Role.STORAGE, location, "host:" + number, space));
    disks.add(number);
    List<Node> nodes = root.all(Node.class);
    List<PlacementGroup> groups = root.all(PlacementGroup.class);
    List<List<Integer>> newGroups =
        PlacementGroupPlanner.plan(
            nodes,
            groups.stream().filter(group -> !group.isStriped()).toList(),
            REPLICAS,
            SiteReplicas.ANYWHERE,
            2);
    runOnRoot(new AddPlacementGroups(newGroups, SiteReplicas.ANYWHERE));
    var stripes = Stripes.asGroups(groups, new Stripes.Kind(REPLICAS, Optional.empty()));
    runOnRoot(
        new AddStripes(
            PlacementGroupPlanner.plan(nodes, stripes, REPLICAS, SiteReplicas.ANYWHERE, 1),
            Optional.empty()));
  }

  private void plan() {
    List<PlacementGroup> groups = root.all(PlacementGroup.class);
    for (PlacementGroup group : groups) {
      ObservedEpoch current = new ObservedEpoch(group.epoch(), clock);
      observedEpochs.merge(
          group.id(), current, (known, next) -> known.epoch() == next.epoch() ? known : next);
    }
    RepairPlanner.Inputs inputs =
        new RepairPlanner.Inputs(
            this::isOut,
            repairState()::isFinished,
            group ->
                clock - Optional.ofNullable(observedEpochs.get(group.id())).orElseThrow().since()
                    >= SETTLED_AFTER);
    List<PlacementGroup> changed =
        SpreadPlanner.reinstate(root.all(Node.class), groups, any -> true);
    if (changed.isEmpty()) {
      changed = RepairPlanner.plan(root.all(Node.class), groups, inputs);
    }
    if (changed.isEmpty()) {
      changed =
          SimulatedRebalancer.plan(
              root.all(Node.class), groups, metadata.store(), disks, this::isOut);
      moves += changed.size();
    }
    if (!changed.isEmpty()) {
      Outcome outcome = runOnRoot(new ChangePlacementGroups(changed));
      assertEquals(
          changed.size(),
          ((Outcome.Done) outcome).ids().size(),
          "all planned changes must be accepted: " + changed);
      checks.checkStripes();
    }
  }

  /// Returns the number of placement group moves started by rebalancing.
  int moves() {
    return moves;
  }

  private boolean isOut(int node) {
    return !disk(node).up && clock - disk(node).downSince >= OUT_AFTER;
  }

  private void importClusterMap() {
    metadata.runOk(
        new ImportClusterMap(
            metadata.tick(),
            1,
            root.get(ClusterIdentity.singletonKey()).orElseThrow(),
            root.get(MapVersion.singletonKey()).orElseThrow().version(),
            root.all(Node.class),
            root.all(PlacementGroup.class),
            List.of()));
  }

  private void sweep() {
    metadata.runOk(new SweepStep(metadata.nowMillis(), SWEEP_CHUNKS, List.of()));
  }

  /// Stops injecting faults, restarts the nodes that are not lost and waits for recovery. Lost
  /// nodes must be replaced even while some disks are full. Once those are freed, every placement
  /// group must become fully replicated.
  void heal() {
    assertEquals(List.of(), new FsckScan(metadata.store()).step(Integer.MAX_VALUE));
    while (disks.nodes().stream().filter(node -> checks.isUsable(node) && !disk(node).full).count()
        < REPLICAS) {
      assertTrue(disks.size() < 2 * MAX_NODES, "too many nodes");
      addNode();
    }
    disks.nodes().forEach(node -> disks.setFaultMode(node, FaultMode.NONE));
    if (disks.count(disk -> disk.full) > 0) {
      roundsUntil("replacement of lost nodes", checks::areLostNodesReplaced);
      disks.nodes().forEach(node -> setFull(node, false));
    }
    roundsUntil(
        "full replication",
        () ->
            files.allCommitted()
                && checks.isFullyReplicated()
                && antiEntropy.isConsistent()
                && corruption.isRepaired());
    checks.checkMembersHaveAllChunks();
  }

  private void roundsUntil(String goal, BooleanSupplier reached) {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      clock++;
      disks.nodes().forEach(this::restart);
      antiEntropy.recordPlacements();
      files.commit();
      plan();
      importClusterMap();
      sweep();
      disks.nodes().forEach(corruption::report);
      disks.nodes().forEach(heartbeats::heartbeat);
      antiEntropy.round();
      if (reached.getAsBoolean()) {
        return;
      }
    }
    throw new AssertionError(
        "the cluster did not reach "
            + goal
            + ": "
            + antiEntropy.differences()
            + root.all(PlacementGroup.class)
            + checks.missingReplicas());
  }

  /// Modifies disks out of band.
  void tamper() {
    antiEntropy.tamper();
    disks.nodes().forEach(corruption::inject);
  }

  private void addNode() {
    int before = disks.size();
    if (before < MAX_NODES) {
      join();
    } else {
      for (int node : disks.nodes()) {
        setAdminState(node, Node.AdminState.SERVING);
      }
      int number = before + 1;
      Node.Space space = new Node.Space(1L << 40, 1L << 39);
      runOnRoot(
          new RegisterNode(
              "s" + number, Role.STORAGE, new Node.Location("a", "r1"), "host:" + number, space));
      disks.add(number);
    }
  }
}
