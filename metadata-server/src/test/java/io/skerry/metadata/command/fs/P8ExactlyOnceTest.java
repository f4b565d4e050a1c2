package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.MetadataFixture.ALICE;
import static io.skerry.metadata.command.MetadataFixture.BOB;
import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static io.skerry.metadata.command.MetadataFixture.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.OutcomeRecord;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class P8ExactlyOnceTest {
  private final MetadataFixture fixture = new MetadataFixture();
  private final long session = fixture.openSession(ALICE);

  private Outcome requestIn(int namespace, Command command) {
    RequestKey key = new RequestKey(session, 1, 1, 0).inNamespace(namespace, 0);
    return fixture.submit(new Submission(ALICE, Optional.of(key), command));
  }

  private Submission request(Caller caller, long number, long acknowledgedBelow, Command command) {
    RequestKey key = new RequestKey(session, number, acknowledgedBelow, 0);
    return new Submission(caller, Optional.of(key), command);
  }

  private Outcome mkdir(String path, long number, long acknowledgedBelow) {
    Command command = new MakeDirectory(fixture.tick(), ALICE, at(path), Mode.of(0755));
    return fixture.submit(request(ALICE, number, acknowledgedBelow, command));
  }

  private static void assertRejected(ErrorCode code, Outcome outcome) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, outcome).code());
  }

  @Test
  void retryReturnsFirstOutcomeAndIsAppliedOnce() {
    Outcome first = mkdir("d", 1, 1);
    long children = fixture.stat("").children();

    assertEquals(first, mkdir("d", 1, 1));
    assertEquals(children, fixture.stat("").children());
  }

  @Test
  void retryInSameBatchIsAppliedOnce() {
    Batch batch = new Batch(fixture.store());
    Submission submission =
        request(ALICE, 1, 1, new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755)));

    assertEquals(batch.execute(submission), batch.execute(submission));
  }

  /// Otherwise the reply would be built from the first outcome, and would expose the keys that have
  /// the same IDs in the other namespace.
  @Test
  void p5ReusedRequestNumberLeaksNothingFromAnotherNamespace() {
    fixture.runOk(MetadataFixture.clusterMapImport(3));
    AllocationRequest allocation = new AllocationRequest(session, 1, 1, List.of(), 3);
    AllocateChunks original = new AllocateChunks(ALICE, NAMESPACE, allocation, List.of());
    assertInstanceOf(Outcome.Done.class, requestIn(NAMESPACE, original));

    AllocateChunks other = new AllocateChunks(ALICE, NAMESPACE + 1, allocation, List.of());
    assertRejected(ErrorCode.INVALID_ARGUMENT, requestIn(NAMESPACE + 1, other));
    assertRejected(
        ErrorCode.INVALID_ARGUMENT,
        requestIn(NAMESPACE, new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755))));
  }

  /// The reply would contain the attributes of the inode with the same ID in the other namespace.
  @Test
  void p5ReusedRequestNumberRevealsNoAttributesFromAnotherNamespace() {
    fixture.createFile(ALICE, "f", 0644);
    var original = new SetAcl(fixture.tick(), ALICE, at("f"), /* isDefault= */ false, List.of());
    Outcome first = assertInstanceOf(Outcome.Done.class, requestIn(NAMESPACE, original));

    FileTarget elsewhere = new FileTarget(NAMESPACE + 1, InodeId.ROOT, List.of());
    var other = new SetAcl(fixture.tick(), ALICE, elsewhere, /* isDefault= */ false, List.of());
    assertRejected(ErrorCode.INVALID_ARGUMENT, requestIn(NAMESPACE + 1, other));
    assertEquals(first, requestIn(NAMESPACE, original));
  }

  @Test
  void conditionalUnlinkRequiresExpectedVersion() {
    Inode file = fixture.createFile(ALICE, "f", 0644);
    Unlink.ExpectedVersion older = new Unlink.ExpectedVersion(file.id(), file.version() - 1);
    Unlink.ExpectedVersion current = new Unlink.ExpectedVersion(file.id(), file.version());
    fixture.assertRejected(
        ErrorCode.VERSION_CONFLICT, new Unlink(fixture.tick(), ALICE, at("f"), Optional.of(older)));
    fixture.runOk(new Unlink(fixture.tick(), ALICE, at("f"), Optional.of(current)));
  }

  @Test
  void retryReturnsStoredRejection() {
    fixture.mkdir(ALICE, "d", 0755);
    assertRejected(ErrorCode.ALREADY_EXISTS, mkdir("d", 1, 1));
    fixture.runOk(new RemoveDirectory(fixture.tick(), ALICE, at("d")));

    assertRejected(ErrorCode.ALREADY_EXISTS, mkdir("d", 1, 1));
  }

  @Test
  void retryableRejectionIsNotStored() {
    fixture.runOk(withNodesDown(2));
    assertRejected(ErrorCode.RETRY, allocate(1, 3)); // the root group has a newer map
    assertEquals(List.of(), fixture.store().all(OutcomeRecord.class));

    fixture.runOk(MetadataFixture.clusterMapImport(3));
    assertInstanceOf(Outcome.Done.class, allocate(1, 3));
  }

  @Test
  void nodeShortageIsFinalIfMapIsCurrent() {
    fixture.runOk(withNodesDown(2));
    assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, allocate(1, 2));

    fixture.runOk(MetadataFixture.clusterMapImport(3));
    assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, allocate(1, 3));
    assertInstanceOf(Outcome.Done.class, allocate(2, 3));
  }

  @Test
  void missingPlacementGroupsAreAwaitedOnlyIfEnoughNodesAreUp() {
    fixture.runOk(withReplicas(5, List.of()));
    assertRejected(ErrorCode.NO_SPACE, allocate(1, 2));

    fixture.runOk(withReplicas(4, List.of()));
    assertRejected(ErrorCode.RETRY, allocate(2, 2));
    fixture.runOk(withReplicas(4, List.of(new PlacementGroup(3, 1, List.of(1, 2, 3, 4)))));
    assertInstanceOf(Outcome.Done.class, allocate(2, 2));
  }

  /// Returns an import that sets the namespace's replica count in a cluster of four nodes.
  private static ImportClusterMap withReplicas(int replicas, List<PlacementGroup> added) {
    ImportClusterMap map = MetadataFixture.clusterMapImport(2);
    var policy = new Namespace.Policy(replicas, 2, 65_536, 16 << 20);
    var namespace = new Namespace(NAMESPACE, "demo", 1000, 1000, 0777, 1, policy, new byte[40], 1);
    return new ImportClusterMap(
        map.nowNanos(), map.group(), map.cluster(), 2, map.nodes(), added, List.of(namespace));
  }

  @Test
  void fullNodesFailWithNoSpace() {
    fixture.runOk(
        withNodes(2, node -> node.withState(false, node.address(), new Node.Space(1, 0))));
    assertRejected(ErrorCode.NO_SPACE, allocate(1, 2));
  }

  private Outcome allocate(long number, long mapVersion) {
    AllocationRequest allocation = new AllocationRequest(session, 1, 1, List.of(), mapVersion);
    return fixture.submit(
        request(ALICE, number, 1, new AllocateChunks(ALICE, NAMESPACE, allocation, List.of())));
  }

  /// Returns an import of a cluster map in which all storage nodes are down.
  private static ImportClusterMap withNodesDown(int version) {
    return withNodes(version, node -> node.withState(false, node.address(), node.space()));
  }

  private static ImportClusterMap withNodes(int version, UnaryOperator<Node> change) {
    ImportClusterMap map = MetadataFixture.clusterMapImport(version);
    return new ImportClusterMap(
        map.nowNanos(),
        map.group(),
        map.cluster(),
        map.mapVersion(),
        map.nodes().stream().map(change).toList(),
        map.placementGroups(),
        map.namespaces());
  }

  @Test
  void acknowledgedRequestNumberIsDuplicate() {
    mkdir("a", 1, 1);
    mkdir("b", 2, 2);

    assertRejected(ErrorCode.DUPLICATE, mkdir("c", 1, 1));
    assertTrue(!fixture.exists("c"));
  }

  @Test
  void requestsMayArriveOutOfOrder() {
    mkdir("b", 2, 1);
    mkdir("a", 1, 1);

    assertTrue(fixture.exists("a") && fixture.exists("b"));
  }

  @Test
  void acknowledgedOutcomesAreDeleted() {
    for (int number = 1; number <= 300; number++) {
      mkdir("d" + number, number, 1);
    }
    mkdir("x", 301, 301);
    for (int number = 302; number < 330; number++) {
      mkdir("y" + number, number, number);
    }

    assertTrue(fixture.store().all(OutcomeRecord.class).size() < 30);
  }

  @Test
  void tooManyUnacknowledgedRequestsReturnBusy() {
    assertRejected(ErrorCode.BUSY, mkdir("d", 1_025, 1));
    assertInstanceOf(Outcome.Done.class, mkdir("d", 1_024, 1));
  }

  @Test
  void sessionCannotBeUsedByAnotherUser() {
    Command command = new MakeDirectory(fixture.tick(), BOB, at("d"), Mode.of(0755));

    assertRejected(ErrorCode.SESSION_LOST, fixture.submit(request(BOB, 1, 1, command)));
  }

  @Test
  void exceptionFailsOnlyItsCommand() {
    Batch batch = new Batch(fixture.store());
    batch.execute(
        request(ALICE, 1, 1, new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755))));
    int rows = batch.rows();
    Submission failing =
        request(
            ALICE,
            2,
            1,
            MetadataFixture.fileChange(state -> {
              state.put(new Session(99, "user/nobody", 0, 0, false));
              throw new IllegalStateException("injected failure");
            }));

    assertThrows(IllegalStateException.class, () -> batch.execute(failing));
    assertEquals(rows, batch.rows());
  }

  @Test
  void endedSessionRejectsRequests() {
    mkdir("a", 1, 1);
    fixture.runOk(new EndSession(Caller.SERVICE, session, fixture.nowMillis()));

    assertRejected(ErrorCode.SESSION_LOST, mkdir("b", 2, 1));
    assertRejected(ErrorCode.SESSION_LOST, mkdir("a", 1, 1));
    assertEquals(List.of(), fixture.store().all(OutcomeRecord.class));
    assertEquals(0, fixture.runOk(new EndSession(ALICE, session, 0)).ids().get(0));
  }

  @Test
  void endingSessionDiscardsAllocationsInSteps() {
    for (int i = 0; i < 6; i++) {
      fixture.allocateChunks(ALICE, session, 1_000);
    }
    fixture.assertRejected(ErrorCode.NOT_PERMITTED, new EndSession(BOB, session, 0));

    assertEquals(1, fixture.runOk(new EndSession(ALICE, session, 5)).ids().get(0));
    assertEquals(5_000, fixture.store().all(Garbage.class).size());
    assertRejected(ErrorCode.SESSION_LOST, mkdir("late", 1, 1));
    assertEquals(0, fixture.runOk(new EndSession(Caller.SERVICE, session, 5)).ids().get(0));
    assertEquals(6_000, fixture.store().all(Garbage.class).size());
    assertEquals(5, fixture.store().all(Garbage.class).get(0).notBeforeMillis());
    assertEquals(List.of(), fixture.store().all(Allocation.class));
    assertEquals(List.of(), fixture.store().all(Session.class));
    AllocationRequest allocation = new AllocationRequest(session, 1, 1, List.of(), 0);
    fixture.assertRejected(
        ErrorCode.SESSION_LOST, new AllocateChunks(ALICE, NAMESPACE, allocation, List.of()));
  }
}
