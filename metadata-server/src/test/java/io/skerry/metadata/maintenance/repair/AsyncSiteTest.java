package io.skerry.metadata.maintenance.repair;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.cluster.StartNodeMaintenance;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.snapshot.AdvanceSiteRecoveryPoint;
import io.skerry.metadata.command.snapshot.CreateSnapshot;
import io.skerry.metadata.command.snapshot.LockSnapshot;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.AsyncSiteReport;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.SiteSnapshot;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.SiteReplicas;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Nodes 2 and 4 are at site a; nodes 1 and 3 are at the asynchronous site b.
class AsyncSiteTest {
  private static final SiteReplicas SITES = SiteReplicas.parse("a=2,b=2");
  private static final PlacementGroup GROUP =
      new PlacementGroup(3, 1, List.of(2, 4, 1, 3)).constrainedTo(SITES);

  private final MetadataFixture fixture = new MetadataFixture();
  private final StateReader state = fixture.store();
  private final long session = fixture.openSession(ADMIN);

  @BeforeEach
  void setUp() {
    put(GROUP);
    put(demo().withSites(SITES, 2));
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of("b"))));
  }

  @Test
  void conflictingSettingsAreRejected() {
    assertRefused(
        "has only 2 outside", set(NamespaceSettings.of(NamespaceSetting.MIN_REPLICAS, 3)));
    assertRefused(
        "has only 1 outside",
        set(NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("a=1,b=2"))));
    assertRefused(
        "not in sites=a=2",
        set(NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("a=2"))));
    assertRefused("names c", set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of("c"))));
    assertRefused(
        "at least one site",
        set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of("a", "b"))));
    assertRefused(
        "combined with erasure",
        set(
            NamespaceSettings.of(
                NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(2, 2)))));
    fixture.runOk(
        set(
            NamespaceSettings.of(NamespaceSetting.MIN_REPLICAS, 3)
                .with(NamespaceSetting.MIN_SITES, 1)
                .with(NamespaceSetting.ASYNC_SITES, List.of())));
    put(MetadataFixture.clusterMapImport(1).namespaces().getFirst());
    assertRefused(
        "requires a site constraint",
        set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of("b"))));
  }

  @Test
  void asynchronousNodesDoNotReplaceSynchronousOnes() {
    assertRefused("could not be written", new StartNodeMaintenance(2, Duration.ofHours(1), 0));
    fixture.runOk(new StartNodeMaintenance(1, Duration.ofHours(1), 0));
    markDown(2);
    Command allocate =
        new AllocateChunks(
            ADMIN, NAMESPACE, new AllocationRequest(session, 1, 0, List.of(), 0), List.of());
    assertRefused("set async-sites=none", allocate);
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of())));
    fixture.runOk(allocate);
  }

  @Test
  void oneNodeFetchesAcrossSitesAndAnotherTakesOver() {
    Chunk chunk = write(100);
    AtomicLong nanos = new AtomicLong();
    NodeTasks tasks = new NodeTasks(nanos::get);
    int first = tasks.fetches(state, 1).isEmpty() ? 3 : 1;
    int second = 4 - first;
    assertEquals(1, tasks.fetches(state, first).size());
    assertEquals(List.of(), tasks.fetches(state, second));

    nanos.set(NodeTasks.REMOTE_FETCH_TURN.toNanos());
    assertEquals(1, tasks.fetches(state, second).size());

    nanos.set(0);
    confirm(first, chunk);
    assertEquals(first, tasks.fetches(state, second).getFirst().sources().getFirst());
    markDown(first);
    assertEquals(1, tasks.fetches(state, second).size());
  }

  @Test
  void backlogCountsEachChunkOnceAndWarnsWhenOld() {
    Chunk first = write(100);
    Chunk second = write(20);
    assertEquals(
        new AsyncSiteStatus("b", 120, 7, false, Optional.empty(), List.of()), statusAfter(7));
    assertEquals(NoticeCode.ASYNC_SITE_BEHIND, statusAfter(400).warnings().getFirst().code());
    assertEquals(
        new SiteBacklog.Size(100, first.committedAtMillis(), true),
        new SiteBacklog(state, demo(), "b").measure(1));
    confirm(1, first);
    assertEquals(20, statusAfter(0).backlogBytes());
    confirm(3, second);
    assertEquals(
        new AsyncSiteStatus("b", 0, 0, false, Optional.empty(), List.of()), statusAfter(400));
  }

  @Test
  void warnsIfCommitsCanWaitForTheSite() {
    addVoter("m1", "a");
    assertEquals(List.of(), statusAfter(0).warnings());
    addVoter("m2", "b");
    assertEquals(NoticeCode.ASYNC_SITE_IN_QUORUM, statusAfter(0).warnings().getFirst().code());
    addVoter("m3", "a");
    assertEquals(NoticeCode.ASYNC_SITE_MAY_LEAD, statusAfter(0).warnings().getFirst().code());
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.LEADER_SITE, Optional.of("a"))));
    assertEquals(List.of(), statusAfter(0).warnings());
  }

  @Test
  void recoveryPointWaitsOnlyForEarlierChunks() {
    Chunk first = write(1);
    advance();
    Chunk second = write(1);
    assertEquals(List.of(), advance());
    confirm(1, first);
    assertEquals(List.of(1L), advance());
    assertEquals(List.of(1L), advance());
    confirm(1, second);
    assertEquals(List.of(2L), advance());
    assertEquals(1, RestorePointLookup.snapshots(state, NAMESPACE).size());
    assertEquals(List.of(), SiteRecoveryPoints.plan(state, fixture.tick()));
    assertRefused("reserved", new CreateSnapshot(0, ADMIN, NAMESPACE, new Name("auto-site-b-9")));
  }

  @Test
  void newMemberProvesNothingUntilItIsFilled() {
    Chunk chunk = write(5);
    confirm(1, chunk);
    advance();
    put(
        GROUP.withMembers(
            List.of(new Member(2, State.FULL, 1), new Member(1, State.BACKFILLING, 2))));
    assertEquals(List.of(), advance());
    assertTrue(statusAfter(0).lowerBound());
    fixture.runOk(new SweepStep(0, 100, List.of()));
    assertEquals(List.of(), advance());
    confirm(1, chunk);
    assertEquals(List.of(1L), advance());
  }

  @Test
  void siteThatBecomesSynchronousKeepsItsRecoveryPointUntilItCatchesUp() {
    advance();
    Chunk chunk = write(1);
    advance();
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of())));
    assertEquals(List.of(1L), advance());
    confirm(3, chunk);
    advance();
    assertEquals(List.of(), RestorePointLookup.snapshots(state, NAMESPACE));
  }

  @Test
  void snapshotLockedAfterPlanningIsKept() {
    advance();
    confirm(1, write(1));
    advance();
    List<AdvanceSiteRecoveryPoint> steps = SiteRecoveryPoints.plan(state, fixture.tick());
    fixture.runOk(
        new LockSnapshot(0, ADMIN, NAMESPACE, steps.getFirst().delete().getFirst().name(), 9));
    steps.forEach(fixture::runOk);
    assertEquals(List.of(2L, 1L), advance());
  }

  /// Runs one step and returns the generations of the recovery points.
  private List<Long> advance() {
    SiteRecoveryPoints.plan(state, fixture.tick()).forEach(fixture::runOk);
    return SiteSnapshot.RECOVERY_POINT
        .select(RestorePointLookup.snapshots(state, NAMESPACE), "b")
        .stream()
        .map(Snapshot::generation)
        .toList();
  }

  private AsyncSiteStatus statusAfter(long seconds) {
    return AsyncSiteReport.of(
            state, new RootGroupSnapshot(1, state), demo(), fixture.nowMillis() + 1_000 * seconds)
        .getFirst();
  }

  private Chunk write(int bytes) {
    Inode file = fixture.createFile(ADMIN, "/f" + fixture.tick(), 0644);
    ChunkId id = fixture.allocateChunks(ADMIN, session, 1).getFirst();
    fixture.runOk(
        fixture.commit(ADMIN, session, file, fixture.writtenChunk(session, id, 0, bytes, 2)));
    return state.get(Chunk.key(id)).orElseThrow();
  }

  private void confirm(int node, Chunk chunk) {
    ChunkReceipt receipt =
        new ChunkReceipt(
            MetadataFixture.INCARNATION,
            chunk.pg(),
            1,
            node,
            chunk.id(),
            chunk.length(),
            chunk.checksum());
    fixture.runOk(new ConfirmTasks(node, List.of(), List.of(receipt)));
  }

  private void markDown(int id) {
    Node node = state.get(Node.key(id)).orElseThrow();
    put(node.withState(false, node.address(), node.space()));
  }

  private void addVoter(String name, String site) {
    put(
        new Peer(
            name, new Node.Location(site, "r1"), name + ":1", name + ":2", Peer.State.SERVING));
  }

  private void put(Row row) {
    fixture.store().commitIndexed(fixture.store().appliedIndex() + 1, List.of(new Change.Put(row)));
  }

  private Namespace demo() {
    return state.get(Namespace.key(NAMESPACE)).orElseThrow();
  }

  private static Command set(NamespaceSettings changes) {
    return NamespaceUpdates.of(ADMIN, "demo", changes);
  }

  private void assertRefused(String expected, Command command) {
    String message = assertInstanceOf(Outcome.Rejected.class, fixture.run(command)).message();
    assertTrue(message.contains(expected), message);
  }
}
