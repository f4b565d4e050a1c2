package io.skerry.metadata.maintenance.relocation;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.backup.ImportBackups;
import io.skerry.metadata.command.backup.ReleaseRetainedChunks;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.erasure.CommitErasureCoding;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.fsck.FsckFinding;
import io.skerry.metadata.fsck.FsckScan;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.backup.Backup;
import io.skerry.metadata.model.backup.RetainedChunk;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.Relocation;
import io.skerry.metadata.model.chunk.SiteErasureCoding;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.ChunkAllocation;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.SiteReplicas;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A data group with a relocation planner, and six storage nodes that execute its tasks. Even nodes
/// are at site a. Placement groups exist for all of [#POLICIES], and never change.
final class RelocationCluster {
  static final List<String> POLICIES = List.of("3", "2", "1", "a=2", "a=1,b=1");
  static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final List<Integer> NODES = List.of(1, 2, 3, 4, 5, 6);

  final MetadataFixture fixture = new MetadataFixture(500);
  final long session = fixture.openSession(ALICE);
  final Map<Integer, Set<Replica>> disks = new TreeMap<>();
  final List<ExternalStore> stores = new ArrayList<>();
  private final NodeTasks tasks = new NodeTasks(() -> 0);
  private RelocationPlanner planner = new RelocationPlanner(8);
  private long version = 10;
  private long nowMillis = fixture.nowMillis();

  RelocationCluster() {
    NODES.forEach(node -> disks.put(node, new HashSet<>()));
    NODES.forEach(node -> setUp(node, true));
    List<PlacementGroup> groups = new ArrayList<>();
    groups.add(new PlacementGroup(3, 1, List.of(1, 4)));
    groups.add(new PlacementGroup(4, 1, List.of(3)));
    groups.add(new PlacementGroup(5, 1, List.of(2, 6)).constrainedTo(SiteReplicas.parse("a=2")));
    groups.add(
        new PlacementGroup(6, 1, List.of(4, 5)).constrainedTo(SiteReplicas.parse("a=1,b=1")));
    addStripe(groups, 10, List.of(1, 2, 3), SiteReplicas.ANYWHERE);
    addStripe(groups, 20, List.of(2, 4, 6), SiteReplicas.parse("a=2"));
    addStripe(groups, 30, List.of(4, 5, 6), SiteReplicas.parse("a=1,b=1"));
    importMap(List.of(), groups, List.of());
  }

  private static void addStripe(
      List<PlacementGroup> groups, int first, List<Integer> nodes, SiteReplicas sites) {
    for (int i = 0; i < nodes.size(); i++) {
      PlacementGroup group = new PlacementGroup(first + i, 1, List.of(nodes.get(i))).in(first);
      groups.add(
          sites.isUnconstrained()
              ? group
              : group.constrainedTo(site(nodes.get(i)), new SiteErasureCoding(SCHEME, sites)));
    }
  }

  static String site(int node) {
    return node % 2 == 0 ? "a" : "b";
  }

  MemoryStore rows() {
    return fixture.store();
  }

  Namespace namespace() {
    return rows().get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  Optional<Relocation> relocation() {
    return rows().get(Relocation.key(NAMESPACE));
  }

  private void importMap(List<Node> nodes, List<PlacementGroup> groups, List<Namespace> changed) {
    fixture.runOk(
        new ImportClusterMap(5, 1, rows().clusterIdentity(), ++version, nodes, groups, changed));
  }

  void setUp(int node, boolean up) {
    setUp(node, up, 50);
  }

  void setUp(int node, boolean up, long freePercent) {
    Node.Space space = new Node.Space(100L << 30, freePercent << 30);
    Node.Location location = new Node.Location(site(node), "r1");
    importMap(
        List.of(new Node(node, "s" + node, Role.STORAGE, location, "host:" + node, up, space)),
        List.of(),
        List.of());
  }

  /// @param policy a replica count or a site constraint
  void setPolicy(String policy) {
    Namespace changed =
        policy.contains("=")
            ? namespace().withSites(SiteReplicas.parse(policy), 1).withInlineBytes(0)
            : namespace()
                .withSites(SiteReplicas.ANYWHERE, 1)
                .withReplicas(Integer.parseInt(policy), 1)
                .withInlineBytes(500);
    importMap(List.of(), List.of(), List.of(changed.withPendingChange(version)));
  }

  void setMinSites(int sites) {
    importMap(List.of(), List.of(), List.of(namespace().withMinSites(sites)));
  }

  void addGroup(PlacementGroup group) {
    importMap(List.of(), List.of(group), List.of());
  }

  void put(Row... added) {
    rows()
        .commit(rows().appliedIndex() + 1, Stream.of(added).<Change>map(Change.Put::new).toList());
  }

  void setBackups(List<Long> ids) {
    fixture.runOk(
        new ImportBackups(
            1,
            version,
            ids.stream().map(id -> new Backup(id, 0, 0, "admin/admin", true)).toList()));
    fixture.runOk(new ReleaseRetainedChunks(nowMillis, rows().all(RetainedChunk.class)));
  }

  void changeLeader() {
    planner = new RelocationPlanner(8);
  }

  ChunkId allocate() {
    return fixture.allocateChunks(ALICE, session, 1).getFirst();
  }

  /// Writes a chunk to all members and makes it the content of a file.
  ChunkId write(String path, ChunkId chunk) {
    int pg = rows().get(Allocation.key(session, chunk)).orElseThrow().pg();
    List<Integer> nodes = rows().get(PlacementGroup.key(pg)).orElseThrow().nodes();
    nodes.forEach(node -> disk(node).add(new Replica(pg, chunk)));
    commit(
        path,
        fixture.writtenChunk(session, chunk, 0, 1 << 20, nodes.size()).withStoredBytes(1_000));
    return chunk;
  }

  void writeInline(String path) {
    commit(path, MetadataFixture.inline(allocate(), 0, 100));
  }

  private void commit(String path, NewChunk chunk) {
    Inode file = fixture.exists(path) ? fixture.stat(path) : fixture.createFile(ALICE, path, 0644);
    fixture.runOk(MetadataFixture.replacing(fixture.commit(ALICE, session, file, chunk)));
  }

  void encode(ChunkId id) {
    var request = new AllocationRequest(session, 0, 0, List.of(), 0);
    List<ChunkId> shards =
        fixture
            .runOk(state ->
                new Outcome.Done(
                    List.of(),
                    new ChunkAllocation(state, ALICE).allocateStripe(NAMESPACE, SCHEME, request)))
            .chunks();
    CommitErasureCoding commit =
        fixture.commitShards(
            ALICE, session, rows().get(Chunk.key(id)).orElseThrow(), SCHEME, shards);
    commit.receipts().forEach(it -> disk(it.node()).add(new Replica(it.pg(), it.chunk())));
    fixture.runOk(commit);
  }

  Set<Replica> disk(int node) {
    return Objects.requireNonNull(disks.get(node));
  }

  boolean isUp(int node) {
    return rows().get(Node.key(node)).orElseThrow().up();
  }

  /// Advances by ten seconds, with one step of the planner and a heartbeat of the selected nodes.
  void step(IntPredicate heartbeats) {
    nowMillis += 10_000;
    planner.step(rows(), stores, nowMillis).forEach(fixture::runOk);
    NODES.stream().filter(node -> isUp(node) && heartbeats.test(node)).forEach(this::heartbeat);
  }

  void run(int steps) {
    IntStream.range(0, steps).forEach(_ -> step(_ -> true));
  }

  private void heartbeat(int node) {
    List<Replica> deleted =
        tasks.deletes(rows(), node, Long.MAX_VALUE, _ -> false).stream()
            .map(it -> new Replica(it.pg(), it.chunk()))
            .toList();
    deleted.forEach(disk(node)::remove);
    List<ChunkReceipt> fetched = new ArrayList<>();
    for (NodeTasks.Fetch fetch : tasks.fetches(rows(), node)) {
      Chunk chunk = fetch.chunk();
      Replica source = new Replica(fetch.source().group().id(), chunk.id());
      if (fetch.source().inline().isPresent()
          || fetch.sources().stream().anyMatch(it -> isUp(it) && disk(it).contains(source))) {
        int pg = fetch.placementGroup().id();
        disk(node).add(new Replica(pg, chunk.id()));
        fetched.add(
            new ChunkReceipt(
                MetadataFixture.INCARNATION,
                pg,
                1,
                node,
                chunk.id(),
                chunk.length(),
                chunk.checksum()));
      }
    }
    fixture.runOk(new ConfirmTasks(node, deleted, fetched));
    Set<ChunkId> intact = new TreeSet<>();
    for (NodeTasks.Fetch task : tasks.readBacks(rows(), node, Set.of())) {
      Replica replica = new Replica(task.chunk().pg(), task.chunk().id());
      if (disk(node).contains(replica)) {
        intact.add(replica.chunk());
      } else {
        fixture.runOk(new ReplaceCorruptReplicas(node, List.of(replica)));
      }
    }
    var _ = tasks.readBacks(rows(), node, intact);
  }

  /// Returns the places from which the rows say that the current chunks can be read.
  Set<Replica> referenced() {
    return rows().all(Chunk.class).stream()
        .filter(it -> it.hasReplicas() && it.liveBytes() > 0 && it.shardSet().isEmpty())
        .map(it -> new Replica(it.pg(), it.id()))
        .collect(Collectors.toSet());
  }

  /// Returns whether every member of the placement group stores the chunk.
  boolean isComplete(Replica replica) {
    return rows().get(PlacementGroup.key(replica.pg())).orElseThrow().nodes().stream()
        .allMatch(node -> disk(node).contains(replica));
  }

  List<FsckFinding> fsck() {
    FsckScan scan = new FsckScan(rows());
    List<FsckFinding> findings = new ArrayList<>();
    while (!scan.isFinished()) {
      findings.addAll(scan.step(1_000));
    }
    return findings;
  }
}
