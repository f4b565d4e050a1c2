package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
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
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.MapVersion;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.placement.PlacementGroupPlanner;
import io.skerry.metadata.placement.RepairPlanner;
import io.skerry.metadata.placement.SpreadPlanner;
import io.skerry.metadata.placement.Stripes;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.simulation.RepairDisks.Disk;
import io.skerry.metadata.simulation.RepairDisks.Mood;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/// Group 0, one data group and storage nodes that hold chunks, without disks and wires: the
/// commands, the planner and the instructions are those of the servers.
final class RepairWorld {
  private static final int SWEEP_CHUNKS = 3;
  private static final int OUT_AFTER = 12;
  private static final int SETTLED_AFTER = 6;
  private static final int MAX_NODES = 9;

  /// A sweep takes up to 70 rounds, and moves go in waves of two sweeps each. Half of all seeds are
  /// through after 70 rounds, a rare one needs more than 600.
  private static final int MAX_ROUNDS = 3_000;

  /// Copies that a namespace of the scene has.
  private static final int REPLICAS = 3;

  private final Random random;
  private final MemoryStore root = new MemoryStore();
  private final Scene data = new Scene();
  private final RepairDisks disks = new RepairDisks();
  private final Map<Integer, Seen> seen = new TreeMap<>();
  private final RepairFiles files;
  private final RepairDigests digests;
  private final RepairRot rot;
  private final RepairBeats beats;
  private final RepairChecks checks;
  private int clock;
  private int moves;

  private record Seen(int epoch, int since) {}

  RepairWorld(long seed) {
    random = new Random(seed);
    ImportClusterMap fixture = Scene.adoption(1);
    List<Change> rows = new ArrayList<>();
    rows.add(new Change.Put(fixture.cluster()));
    rows.add(new Change.Put(new MapVersion(1)));
    rows.add(new Change.Put(new Counter(Counter.Kind.NODE, 0, fixture.nodes().size())));
    rows.add(
        new Change.Put(
            new Counter(Counter.Kind.PLACEMENT_GROUP, 0, fixture.placementGroups().size())));
    fixture.nodes().forEach(node -> rows.add(new Change.Put(node)));
    fixture.placementGroups().forEach(group -> rows.add(new Change.Put(group)));
    root.commit(1, rows);
    fixture.nodes().forEach(node -> disks.add(node.id()));
    files = new RepairFiles(random, data, disks);
    digests = new RepairDigests(random, data, disks, files);
    rot = new RepairRot(random, data, disks, files);
    beats = new RepairBeats(random, data, disks, files);
    checks = new RepairChecks(root, data, disks, files);
    atRoot(new AddStripes(List.of(List.of(1, 2, 3)), Optional.empty()));
    adopt();
  }

  private Outcome atRoot(Command command) {
    Batch batch = new Batch(root);
    Outcome outcome = batch.execute(new Submission(Caller.SERVICE, Optional.empty(), command));
    root.commit(root.appliedIndex() + 1, batch.changes());
    return outcome;
  }

  /// Something happens.
  void step() {
    clock++;
    digests.notePlaces();
    act(random.nextInt(36));
    files
        .chunks()
        .forEach(chunk -> assertTrue(beats.exists(files.whole(chunk)), () -> "lost " + chunk));
  }

  private void act(int what) {
    switch (what) {
      case 0 -> fail(false);
      case 1 -> fail(true);
      case 2, 3 -> comeBack(anyNode());
      case 4 -> setDuty(anyNode(), Node.AdminState.DRAINING);
      case 5 -> setDuty(anyNode(), Node.AdminState.SERVING);
      case 6 -> remove(random.nextBoolean());
      case 7 -> join();
      case 8, 9, 10 -> files.write();
      case 11, 12 -> files.commit();
      case 13 -> files.delete();
      case 14, 15, 16 -> plan();
      case 17, 18 -> adopt();
      case 19, 20 -> sweep();
      case 21, 22, 23 -> beats.beat(anyNode());
      case 24 -> rot.strike(anyNode());
      case 25 -> rot.report(anyNode());
      case 26, 27 -> files.code();
      default -> digests.step(anyNode());
    }
  }

  /// Now and then a node changes its ways, or its disk fills up or has room again. Two at most are
  /// full.
  void misbehave() {
    int node = anyNode();
    switch (random.nextInt(60)) {
      case 0, 1, 2 -> disks.setMood(node, Mood.any(random));
      case 3 -> setFull(node, disks.count(disk -> disk.full) < 2 && !disk(node).full);
      default -> {}
    }
  }

  private void setFull(int node, boolean full) {
    if (disk(node).full != full) {
      disk(node).full = full;
      setUp(node, disk(node).up);
    }
  }

  /// A node is drained, and the only one that can take over says that it has fetched what it has
  /// not, again and again. Digests are compared several times while a group settles.
  void drainBesideAnIdleNode() {
    for (int i = 0; i < 12; i++) {
      files.write();
      files.commit();
    }
    calm();
    disks.setMood(4, Mood.IDLE);
    setDuty(1, Node.AdminState.DRAINING);
    for (int round = 0; round < 40; round++) {
      clock++;
      plan();
      adopt();
      for (int i = 0; i < 4; i++) {
        digests.round();
        sweep();
        disks.nodes().stream().filter(any -> random.nextInt(3) == 0).forEach(beats::beat);
      }
      checks.checkReplicas();
    }
  }

  private int anyNode() {
    List<Integer> ids = List.copyOf(disks.nodes());
    return ids.get(random.nextInt(ids.size()));
  }

  private Disk disk(int node) {
    return disks.of(node);
  }

  /// A node falls silent. It is lost with its disk only if nothing that was promised goes with it.
  private void fail(boolean forGood) {
    int node = anyNode();
    Disk disk = disk(node);
    if (forGood && disks.count(other -> !other.lost) <= REPLICAS) {
      return;
    }
    if (forGood && !bearable(node)) {
      return;
    }
    if (disk.up) {
      disk.up = false;
      disk.silentSince = clock;
      setUp(node, false);
    }
    if (forGood) {
      disk.lost = true;
      List.copyOf(disk.chunks).forEach(disk::lose);
    }
  }

  private boolean bearable(int node) {
    return files.chunks().stream().allMatch(chunk -> files.keptWithout(node, files.whole(chunk)));
  }

  private void setUp(int node, boolean up) {
    Node row = root.get(Node.key(node)).orElseThrow();
    long capacity = row.space().capacityBytes();
    Node.Space space = new Node.Space(capacity, disk(node).full ? 0 : capacity / 2);
    atRoot(new SetNodeState(node, up, row.address(), space));
  }

  private void comeBack(int node) {
    Disk disk = disk(node);
    if (!disk.up && !disk.lost && duty(node) != Node.AdminState.REMOVED) {
      disk.up = true;
      setUp(node, true);
    }
  }

  private Node.AdminState duty(int node) {
    return root.get(Node.key(node)).orElseThrow().adminState();
  }

  private void setDuty(int node, Node.AdminState duty) {
    var _ = atRoot(new SetNodeAdminState(node, duty));
  }

  private void remove(boolean lost) {
    int node = anyNode();
    List<PlacementGroup> groups =
        root.all(PlacementGroup.class).stream()
            .filter(group -> group.member(node).isPresent())
            .toList();
    long last = facts().lastReplicasOn(node, groups);
    boolean wanted = lost ? last == 0 && disk(node).lost : duty(node) != Node.AdminState.SERVING;
    if (!wanted) {
      return;
    }
    List<Integer> unneeded =
        groups.stream()
            .filter(group -> facts().isUnneeded(node, List.of(group)))
            .map(PlacementGroup::id)
            .toList();
    Outcome outcome = atRoot(new RemoveNode(node, lost, unneeded));
    if (outcome instanceof Outcome.Done && disk(node).up) {
      disk(node).up = false;
      disk(node).lost = true;
    }
  }

  private RepairState facts() {
    return new RepairState(List.of(data.store()));
  }

  private void join() {
    if (disks.size() == MAX_NODES) {
      return;
    }
    int number = disks.size() + 1;
    Node.Space space = new Node.Space(1L << 40, 1L << 39);
    Node.Location place = new Node.Location(number % 2 == 0 ? "a" : "b", "r1");
    atRoot(new RegisterNode("s" + number, Role.STORAGE, place, "host:" + number, space));
    disks.add(number);
    List<Node> nodes = root.all(Node.class);
    List<PlacementGroup> groups = root.all(PlacementGroup.class);
    List<List<Integer>> more =
        PlacementGroupPlanner.plan(
            nodes, groups.stream().filter(group -> !group.isStriped()).toList(), REPLICAS, 2);
    atRoot(new AddPlacementGroups(more));
    var stripes = Stripes.asGroups(groups, new Stripes.Kind(REPLICAS, Optional.empty()));
    atRoot(
        new AddStripes(PlacementGroupPlanner.plan(nodes, stripes, REPLICAS, 1), Optional.empty()));
  }

  private void plan() {
    List<PlacementGroup> groups = root.all(PlacementGroup.class);
    for (PlacementGroup group : groups) {
      Seen now = new Seen(group.epoch(), clock);
      seen.merge(group.id(), now, (known, next) -> known.epoch() == next.epoch() ? known : next);
    }
    RepairPlanner.Inputs sight =
        new RepairPlanner.Inputs(
            this::out,
            facts()::isFinished,
            group ->
                clock - Optional.ofNullable(seen.get(group.id())).orElseThrow().since()
                    >= SETTLED_AFTER);
    List<PlacementGroup> changed =
        SpreadPlanner.reinstate(root.all(Node.class), groups, any -> true);
    if (changed.isEmpty()) {
      changed = RepairPlanner.plan(root.all(Node.class), groups, sight);
    }
    if (changed.isEmpty()) {
      changed = RepairBalance.plan(root.all(Node.class), groups, data.store(), disks, this::out);
      moves += changed.size();
    }
    if (!changed.isEmpty()) {
      Outcome outcome = atRoot(new ChangePlacementGroups(changed));
      assertEquals(changed.size(), ((Outcome.Done) outcome).ids().size(), "legal: " + changed);
      checks.checkStripes();
    }
  }

  /// Placement groups that began to move to even out nodes.
  int moves() {
    return moves;
  }

  private boolean out(int node) {
    return !disk(node).up && clock - disk(node).silentSince >= OUT_AFTER;
  }

  private void adopt() {
    data.done(
        new ImportClusterMap(
            data.tick(),
            1,
            root.get(ClusterIdentity.singletonKey()).orElseThrow(),
            root.get(MapVersion.singletonKey()).orElseThrow().version(),
            root.all(Node.class),
            root.all(PlacementGroup.class),
            List.of()));
  }

  private void sweep() {
    data.done(new SweepStep(data.nowMillis(), SWEEP_CHUNKS, List.of()));
  }

  /// Nobody fails or lies any more, whoever is only silent comes back: lost nodes are replaced
  /// though disks are full, and when these have room again all groups become whole.
  void calm() {
    while (disks.nodes().stream().filter(node -> checks.usable(node) && !disk(node).full).count()
        < REPLICAS) {
      assertTrue(disks.size() < 2 * MAX_NODES, "nodes can be added");
      addNode();
    }
    disks.nodes().forEach(node -> disks.setMood(node, Mood.HONEST));
    if (disks.count(disk -> disk.full) > 0) {
      roundsUntil("replaced", checks::replaced);
      disks.nodes().forEach(node -> setFull(node, false));
    }
    roundsUntil(
        "whole", () -> files.allCommitted() && checks.whole() && digests.agreed() && rot.cured());
    checks.checkEverything();
  }

  private void roundsUntil(String what, BooleanSupplier reached) {
    for (int round = 0; round < MAX_ROUNDS; round++) {
      clock++;
      disks.nodes().forEach(this::comeBack);
      digests.notePlaces();
      files.commit();
      plan();
      adopt();
      sweep();
      disks.nodes().forEach(rot::report);
      disks.nodes().forEach(beats::beat);
      digests.round();
      if (reached.getAsBoolean()) {
        return;
      }
    }
    throw new AssertionError(
        "not "
            + what
            + ": "
            + digests.differences()
            + root.all(PlacementGroup.class)
            + checks.owed());
  }

  /// Changes disks behind everybody's back.
  void tamper() {
    digests.tamper();
    disks.nodes().forEach(rot::strike);
  }

  private void addNode() {
    int before = disks.size();
    if (before < MAX_NODES) {
      join();
    } else {
      for (int node : disks.nodes()) {
        setDuty(node, Node.AdminState.SERVING);
      }
      int number = before + 1;
      Node.Space space = new Node.Space(1L << 40, 1L << 39);
      atRoot(
          new RegisterNode(
              "s" + number, Role.STORAGE, new Node.Location("a", "r1"), "host:" + number, space));
      disks.add(number);
    }
  }
}
