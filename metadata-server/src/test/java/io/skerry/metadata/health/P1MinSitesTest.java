package io.skerry.metadata.health;

import static io.skerry.metadata.command.MetadataFixture.ADMIN;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.proto.settings.NamespaceSetting.ASYNC_SITES;
import static io.skerry.proto.settings.NamespaceSetting.ERASURE_CODING;
import static io.skerry.proto.settings.NamespaceSetting.LEADER_SITE;
import static io.skerry.proto.settings.NamespaceSetting.MIN_REPLICAS;
import static io.skerry.proto.settings.NamespaceSetting.MIN_SITES;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.policy.NamespaceUpdates;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.chunk.NewChunk;
import io.skerry.metadata.rules.chunk.RewriteRedundancy;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.SiteReplicas;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Nodes 2 and 4 are at site a, nodes 1 and 3 at site b, and the tie-breaker at site c.
class P1MinSitesTest {
  private static final SiteReplicas SITES = SiteReplicas.parse("a=2,b=2");
  private static final PlacementGroup GROUP =
      new PlacementGroup(3, 1, List.of(2, 4, 1, 3)).constrainedTo(SITES);
  private static final List<String> VOTERS = List.of("m1:1", "m2:1", "m3:1");

  private final MetadataFixture fixture = new MetadataFixture();
  private final StateReader state = fixture.store();
  private final long session = fixture.openSession(ADMIN);

  @BeforeEach
  void setUp() {
    put(GROUP);
    put(demo().withSites(SITES, 2));
    addVoter("m1", "a");
    addVoter("m2", "b");
    addVoter("m3", "c");
    fixture.runOk(set(NamespaceSettings.of(MIN_SITES, 2)));
  }

  @Test
  void severalSitesImplyMinSitesOrAreRefused() {
    NamespaceSettings both = NamespaceSettings.of(NamespaceSetting.SITES, SITES);
    Namespace anywhere =
        demo().withSites(SiteReplicas.ANYWHERE, 2).withReplicas(3, 2).withMinSites(1);
    put(anywhere);
    fixture.runOk(set(both));
    assertEquals(2, demo().policy().minSites());

    put(anywhere);
    fixture.runOk(set(both.with(NamespaceSetting.ASYNC_SITES, List.of("b"))));
    assertEquals(1, demo().policy().minSites());
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.ASYNC_SITES, List.of())));
    assertEquals(2, demo().policy().minSites());

    put(anywhere);
    assertRefused(
        "set min-sites=1",
        set(NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("a=2,b=1"))));
    addVoter("m4", "a");
    assertRefused("site a has 2 of 4 voters", set(both));
    fixture.runOk(set(both.with(MIN_SITES, 1)));
    fixture.runOk(set(NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("a=1,b=2"))));
    assertEquals(1, demo().policy().minSites());
  }

  @Test
  void commitNeedsReceiptsFromBothSites() {
    ChunkId chunk = allocate();
    assertRefused("min-sites is 2", commit(chunk, 2, 4));
    markUp(1, false);
    assertRefused("min-sites is 2", commit(chunk, 2, 4));
    fixture.runOk(commit(chunk, 2, 3));
    assertEquals(List.of(), guarantee().gaps());
  }

  @Test
  void degradesWhileSiteIsDownAndRecoversAfterRepair() {
    ChunkId before = allocate();
    markUp(1, false);
    markUp(3, false);
    assertEquals(
        List.of("writes are acknowledged at 1 of 2 sites while site b is down"),
        guarantee().gaps());
    fixture.runOk(commit(before, 2, 4));
    ChunkId during = allocate();

    markUp(1, true);
    assertRefused("min-sites is 2", commit(allocate(), 2, 4));
    assertEquals(List.of("some data is only at site a"), guarantee().gaps());
    confirm(1, before);
    assertTrue(
        guarantee().notice().orElseThrow().description().contains("except for 1 uncommitted"));

    // The writer no longer has the data, so the return of the site must not fail its commit.
    fixture.runOk(commit(during, 2, 4));
    assertTrue(guarantee().problem().isPresent());
    confirm(1, during);
    assertEquals(
        "namespace demo: survives the loss of any one site; writes are acknowledged at 2 sites",
        guarantee().notice().orElseThrow().description());
  }

  @Test
  void fullOrAvoidedSiteIsStillRequired() {
    var avoiding = new AllocationRequest(session, 1, 0, List.of(1, 3), 0);
    Command allocate = new AllocateChunks(ADMIN, NAMESPACE, avoiding, List.of());
    assertRefused("min-sites is 2", commit(fixture.runOk(allocate).chunks().getFirst(), 2, 4));
    for (int id : List.of(1, 3)) {
      Node node = state.get(Node.key(id)).orElseThrow();
      put(node.withState(true, node.address(), new Node.Space(1L << 30, 0)));
    }
    assertRefused("at 2 sites (min-sites)", allocate);
  }

  @Test
  void replacedSiteCountsOnlyOnceItIsFilled() {
    ChunkId chunk = allocate();
    fixture.runOk(commit(chunk, 1, 2, 3, 4));
    put(
        GROUP.withMembers(
            List.of(
                new Member(2, State.FULL, 1),
                new Member(4, State.FULL, 1),
                new Member(1, State.BACKFILLING, 2),
                new Member(3, State.BACKFILLING, 2))));
    assertEquals(List.of("some data is only at site a"), guarantee().gaps());
    fixture.runOk(new SweepStep(0, 100, List.of()));
    assertEquals(List.of("some data is only at site a"), guarantee().gaps());
    confirm(1, chunk);
    assertEquals(List.of(), guarantee().gaps());
  }

  @Test
  void rewriteDuringOutageKeepsTheOtherSitesReplicas() throws RejectedException {
    ChunkId old = allocate();
    fixture.runOk(commit(old, 1, 2, 3, 4));
    markUp(1, false);
    markUp(3, false);
    ChunkId recent = allocate();
    fixture.runOk(commit(recent, 2, 4));

    redundancyOf(recent).require(state, recent);
    var refused =
        assertThrows(RejectedException.class, () -> redundancyOf(old).require(state, recent));
    assertTrue(String.valueOf(refused.getMessage()).contains("at 2 sites"));
  }

  @Test
  void namespaceWithoutSiteConstraintUsesOnlyGroupsThatSpanSites() {
    put(
        MetadataFixture.clusterMapImport(1)
            .namespaces()
            .getFirst()
            .withReplicas(2, 1)
            .withMinSites(2));
    put(new PlacementGroup(4, 1, List.of(2, 4)));
    put(new PlacementGroup(5, 1, List.of(2, 1)));
    var avoiding = new AllocationRequest(session, 1, 0, List.of(1), 0);
    ChunkId chunk =
        fixture
            .runOk(new AllocateChunks(ADMIN, NAMESPACE, avoiding, List.of()))
            .chunks()
            .getFirst();
    assertEquals(5, state.get(Allocation.key(session, chunk)).orElseThrow().pg());
    put(demo().withReplicas(2, 2));
    assertEquals(List.of("min-replicas cannot be reached without site a"), guarantee().gaps());
    assertRefused(
        "too many shards",
        set(NamespaceSettings.of(ERASURE_CODING, Optional.of(new ErasureScheme(2, 2)))));
  }

  @Test
  void stoppedTieBreakerReducesTheGuarantee() {
    assertEquals(
        List.of("the metadata voters have no majority without site a or b"),
        guarantee(Set.of("m1:1", "m2:1")).gaps());
  }

  @Test
  void configurationsThatCannotSurviveAreRejected() {
    assertRefused("as many synchronous sites", set(NamespaceSettings.of(MIN_SITES, 3)));
    assertRefused(
        "as many synchronous sites", set(NamespaceSettings.of(ASYNC_SITES, List.of("b"))));
    assertRefused("set min-replicas=2", set(NamespaceSettings.of(MIN_REPLICAS, 3)));
    assertRefused("only a tie-breaker", set(NamespaceSettings.of(LEADER_SITE, Optional.of("c"))));
    addVoter("m4", "a");
    assertRefused("site a has 2 of 4 voters", set(NamespaceSettings.of(MIN_SITES, 2)));
  }

  private RewriteRedundancy redundancyOf(ChunkId chunk) {
    return RewriteRedundancy.of(
        state, List.of(new Extent(NAMESPACE, InodeId.ROOT, 0, chunk, 0, 1)));
  }

  private SiteGuarantee guarantee() {
    return guarantee(Set.copyOf(VOTERS));
  }

  private SiteGuarantee guarantee(Set<String> up) {
    var voters = new SiteGuarantee.Voters(List.of(VOTERS), up);
    return SiteGuarantee.of(new RootGroupSnapshot(1, state), state, demo(), voters);
  }

  private ChunkId allocate() {
    return fixture.allocateChunks(ADMIN, session, 1).getFirst();
  }

  /// Returns the commit of a chunk to a new file, with receipts from these nodes.
  private Command commit(ChunkId chunk, Integer... nodes) {
    Inode file = fixture.createFile(ADMIN, "/f" + fixture.tick(), 0644);
    List<ChunkReceipt> receipts =
        fixture.writtenChunk(session, chunk, 0, 10, 4).receipts().stream()
            .filter(it -> List.of(nodes).contains(it.node()))
            .toList();
    return fixture.commit(ADMIN, session, file, new NewChunk(0, chunk, 10, receipts));
  }

  private void confirm(int node, ChunkId id) {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    var receipt =
        new ChunkReceipt(
            MetadataFixture.INCARNATION, chunk.pg(), 1, node, id, chunk.length(), chunk.checksum());
    fixture.runOk(new ConfirmTasks(node, List.of(), List.of(receipt)));
  }

  private void markUp(int id, boolean up) {
    Node node = state.get(Node.key(id)).orElseThrow();
    put(node.withState(up, node.address(), node.space()));
  }

  private void addVoter(String name, String site) {
    var location = new Node.Location(site, "r1");
    put(new Peer(name, location, name + ":1", name + ":2", Peer.State.SERVING, site.equals("c")));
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
