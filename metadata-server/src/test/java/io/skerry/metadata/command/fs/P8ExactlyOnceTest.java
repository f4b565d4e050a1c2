package io.skerry.metadata.command.fs;

import static io.skerry.metadata.command.Scene.ALICE;
import static io.skerry.metadata.command.Scene.BOB;
import static io.skerry.metadata.command.Scene.NAMESPACE;
import static io.skerry.metadata.command.Scene.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.batch.Batch;
import io.skerry.metadata.command.batch.RequestKey;
import io.skerry.metadata.command.batch.Submission;
import io.skerry.metadata.command.cluster.ImportClusterMap;
import io.skerry.metadata.command.session.AllocateChunks;
import io.skerry.metadata.command.session.EndSession;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.OutcomeRecord;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.rules.chunk.AllocationRequest;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Mode;
import io.skerry.metadata.state.Outcome;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class P8ExactlyOnceTest {
  private final Scene fixture = new Scene();
  private final long session = fixture.session(ALICE);

  private Submission request(Caller caller, long number, long answeredBelow, Command command) {
    RequestKey key = new RequestKey(session, number, answeredBelow);
    return new Submission(caller, Optional.of(key), command);
  }

  private Outcome make(String path, long number, long answeredBelow) {
    Command command = new MakeDirectory(fixture.tick(), ALICE, at(path), Mode.of(0755));
    return fixture.submit(request(ALICE, number, answeredBelow, command));
  }

  private static void assertRejected(ErrorCode code, Outcome outcome) {
    assertEquals(code, assertInstanceOf(Outcome.Rejected.class, outcome).code());
  }

  @Test
  void aRepeatedRequestGetsTheFirstOutcomeAndIsAppliedOnce() {
    Outcome first = make("d", 1, 1);
    long children = fixture.stat("").children();

    assertEquals(first, make("d", 1, 1));
    assertEquals(children, fixture.stat("").children());
  }

  @Test
  void aRepeatedRequestInTheSameBatchIsAppliedOnce() {
    Batch batch = new Batch(fixture.store());
    Submission twice =
        request(ALICE, 1, 1, new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755)));

    assertEquals(batch.execute(twice), batch.execute(twice));
  }

  /// The reply would be made of the first outcome: with the keys that have its numbers there.
  @Test
  void p5ARepeatedNumberBringsNothingOfAnotherNamespace() {
    fixture.done(Scene.adoption(3));
    AllocationRequest demand = new AllocationRequest(session, 1, 1, List.of(), 3);
    AllocateChunks own = new AllocateChunks(ALICE, NAMESPACE, demand, List.of());
    assertInstanceOf(Outcome.Done.class, fixture.submit(request(ALICE, 1, 1, own)));

    AllocateChunks other = new AllocateChunks(ALICE, NAMESPACE + 1, demand, List.of());
    assertRejected(ErrorCode.INVALID_ARGUMENT, fixture.submit(request(ALICE, 1, 1, other)));
    assertRejected(ErrorCode.INVALID_ARGUMENT, make("d", 1, 1));
  }

  @Test
  void onlyTheContentThatWasNamedLosesItsName() {
    Inode file = fixture.file(ALICE, "f", 0644);
    Unlink.ExpectedVersion older = new Unlink.ExpectedVersion(file.id(), file.version() - 1);
    Unlink.ExpectedVersion found = new Unlink.ExpectedVersion(file.id(), file.version());
    fixture.rejected(
        ErrorCode.VERSION_CONFLICT, new Unlink(fixture.tick(), ALICE, at("f"), Optional.of(older)));
    fixture.done(new Unlink(fixture.tick(), ALICE, at("f"), Optional.of(found)));
  }

  @Test
  void aRefusalIsRememberedToo() {
    fixture.directory(ALICE, "d", 0755);
    assertRejected(ErrorCode.ALREADY_EXISTS, make("d", 1, 1));
    fixture.done(new RemoveDirectory(fixture.tick(), ALICE, at("d")));

    assertRejected(ErrorCode.ALREADY_EXISTS, make("d", 1, 1));
  }

  @Test
  void whatIsToBeTriedAgainIsExecutedWhenItComesAgain() {
    fixture.done(withoutNodes(2));
    assertRejected(ErrorCode.RETRY, allocate(1, 3)); // group 0 knows more than this group
    assertEquals(List.of(), fixture.store().all(OutcomeRecord.class));

    fixture.done(Scene.adoption(3));
    assertInstanceOf(Outcome.Done.class, allocate(1, 3));
  }

  @Test
  void wantOfNodesIsFinalWhereTheMapIsTheNewest() {
    fixture.done(withoutNodes(2));
    assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, allocate(1, 2));

    fixture.done(Scene.adoption(3));
    assertRejected(ErrorCode.NOT_ENOUGH_REPLICAS, allocate(1, 3));
    assertInstanceOf(Outcome.Done.class, allocate(2, 3));
  }

  @Test
  void nodesThatAreFullAreNotWaitedFor() {
    fixture.done(withNodes(2, node -> node.withState(false, node.address(), new Node.Space(1, 0))));
    assertRejected(ErrorCode.NO_SPACE, allocate(1, 2));
  }

  private Outcome allocate(long number, long mapVersion) {
    AllocationRequest demand = new AllocationRequest(session, 1, 1, List.of(), mapVersion);
    return fixture.submit(
        request(ALICE, number, 1, new AllocateChunks(ALICE, NAMESPACE, demand, List.of())));
  }

  /// The map in which all storage nodes are down.
  private static ImportClusterMap withoutNodes(int version) {
    return withNodes(version, node -> node.withState(false, node.address(), node.space()));
  }

  private static ImportClusterMap withNodes(int version, UnaryOperator<Node> change) {
    ImportClusterMap full = Scene.adoption(version);
    return new ImportClusterMap(
        full.nowNanos(),
        full.group(),
        full.cluster(),
        full.mapVersion(),
        full.nodes().stream().map(change).toList(),
        full.placementGroups(),
        full.namespaces());
  }

  @Test
  void aLateLowerNumberIsADuplicate() {
    make("a", 1, 1);
    make("b", 2, 2);

    assertRejected(ErrorCode.DUPLICATE, make("c", 1, 1));
    assertTrue(!fixture.exists("c"));
  }

  @Test
  void numbersMayArriveOutOfOrder() {
    make("b", 2, 1);
    make("a", 1, 1);

    assertTrue(fixture.exists("a") && fixture.exists("b"));
  }

  @Test
  void answeredOutcomesAreForgotten() {
    for (int number = 1; number <= 300; number++) {
      make("d" + number, number, 1);
    }
    make("x", 301, 301);
    for (int number = 302; number < 330; number++) {
      make("y" + number, number, number);
    }

    assertTrue(fixture.store().all(OutcomeRecord.class).size() < 30);
  }

  @Test
  void tooManyUnansweredRequestsAreToldToWait() {
    assertRejected(ErrorCode.BUSY, make("d", 1_025, 1));
    assertInstanceOf(Outcome.Done.class, make("d", 1_024, 1));
  }

  @Test
  void aSessionIsItsOpenersOwn() {
    Command command = new MakeDirectory(fixture.tick(), BOB, at("d"), Mode.of(0755));

    assertRejected(ErrorCode.SESSION_LOST, fixture.submit(request(BOB, 1, 1, command)));
  }

  @Test
  void aBugFailsOnlyItsOwnCommand() {
    Batch batch = new Batch(fixture.store());
    batch.execute(
        request(ALICE, 1, 1, new MakeDirectory(fixture.tick(), ALICE, at("d"), Mode.of(0755))));
    int rows = batch.rows();
    Submission broken =
        request(
            ALICE,
            2,
            1,
            state -> {
              state.put(new Session(99, "user/nobody", 0, 0));
              throw new IllegalStateException("broken");
            });

    assertThrows(IllegalStateException.class, () -> batch.execute(broken));
    assertEquals(rows, batch.rows());
  }

  @Test
  void anEndedSessionExecutesNothing() {
    make("a", 1, 1);
    fixture.done(new EndSession(Caller.SERVICE, session, fixture.nowMillis()));

    assertRejected(ErrorCode.SESSION_LOST, make("b", 2, 1));
    assertRejected(ErrorCode.SESSION_LOST, make("a", 1, 1));
    assertEquals(List.of(), fixture.store().all(OutcomeRecord.class));
    assertEquals(0, fixture.done(new EndSession(ALICE, session, 0)).ids().get(0));
  }

  @Test
  void theEndOfASessionTurnsItsAllocationsIntoGarbageInSteps() {
    for (int i = 0; i < 6; i++) {
      fixture.chunks(ALICE, session, 1_000);
    }
    fixture.rejected(ErrorCode.NOT_PERMITTED, new EndSession(BOB, session, 0));

    assertEquals(1, fixture.done(new EndSession(ALICE, session, 5)).ids().get(0));
    assertEquals(5_000, fixture.store().all(Garbage.class).size());
    assertRejected(ErrorCode.SESSION_LOST, make("late", 1, 1));
    assertEquals(0, fixture.done(new EndSession(Caller.SERVICE, session, 5)).ids().get(0));
    assertEquals(6_000, fixture.store().all(Garbage.class).size());
    assertEquals(5, fixture.store().all(Garbage.class).get(0).notBeforeMillis());
    assertEquals(List.of(), fixture.store().all(Allocation.class));
    assertEquals(List.of(), fixture.store().all(Session.class));
    AllocationRequest demand = new AllocationRequest(session, 1, 1, List.of(), 0);
    fixture.rejected(
        ErrorCode.SESSION_LOST, new AllocateChunks(ALICE, NAMESPACE, demand, List.of()));
  }
}
