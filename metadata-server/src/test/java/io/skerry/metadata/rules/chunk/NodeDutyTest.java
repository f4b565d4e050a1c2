package io.skerry.metadata.rules.chunk;

import static io.skerry.metadata.command.Scene.ALICE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.cluster.PurgeNode;
import io.skerry.metadata.command.cluster.RegisterNode;
import io.skerry.metadata.command.cluster.RemoveNode;
import io.skerry.metadata.command.cluster.SetNodeAdminState;
import io.skerry.metadata.command.cluster.SetNodeState;
import io.skerry.metadata.command.cluster.StartNodeMaintenance;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.maintenance.repair.NodeTasks;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.Change;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Draining and removing nodes, and the sweeps that follow from changed memberships.
class NodeDutyTest {
  private final Scene fixture = new Scene();

  private Node node(int id) {
    return fixture.store().get(Node.key(id)).orElseThrow();
  }

  private PlacementGroup group(int id) {
    return fixture.store().get(PlacementGroup.key(id)).orElseThrow();
  }

  private void goesDown(int id) {
    fixture.done(new SetNodeState(id, false, node(id).address(), node(id).space()));
  }

  /// A committed chunk with copies on so many members.
  private Chunk chunk(int replicas) {
    long session = fixture.session(ALICE);
    String path = "f" + fixture.tick();
    Inode file = fixture.file(ALICE, path, 0644);
    ChunkId id = fixture.chunks(ALICE, session, 1).get(0);
    fixture.done(
        fixture.commit(ALICE, session, file, fixture.written(session, id, 0, 10, replicas)));
    return fixture.store().get(Chunk.key(id)).orElseThrow();
  }

  /// The first member goes and the node that was none comes.
  private int changed(Chunk chunk, State going, State coming) {
    PlacementGroup now = group(chunk.pg());
    List<Member> members = new ArrayList<>(now.members());
    int first = members.get(0).node();
    members.set(0, new Member(first, going, now.epoch() + 1));
    int fourth = 10 - now.nodes().stream().mapToInt(Integer::intValue).sum();
    members.add(new Member(fourth, coming, now.epoch() + 1));
    fixture.store().commit(100, List.of(new Change.Put(now.withMembers(members))));
    return coming == State.BACKFILLING ? fourth : first;
  }

  @Test
  void aDrainNeedsAsManyOtherNodesAsCopies() {
    fixture.done(new SetNodeAdminState(1, Node.AdminState.DRAINING));
    fixture.done(new SetNodeAdminState(1, Node.AdminState.DRAINING));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new SetNodeAdminState(2, Node.AdminState.DRAINING));
    fixture.done(new SetNodeAdminState(1, Node.AdminState.SERVING));
    fixture.done(new SetNodeAdminState(2, Node.AdminState.DRAINING));
    fixture.rejected(ErrorCode.NOT_FOUND, new SetNodeAdminState(9, Node.AdminState.DRAINING));
  }

  @Test
  void ofNodesWithTheSameChunksOneIsInMaintenance() {
    long now = 1_000_000;
    Duration hour = Duration.ofHours(1);
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT, new StartNodeMaintenance(1, Duration.ofDays(8), now));
    fixture.rejected(
        ErrorCode.INVALID_ARGUMENT, new StartNodeMaintenance(1, Duration.ofSeconds(-1), now));
    fixture.rejected(ErrorCode.NOT_FOUND, new StartNodeMaintenance(9, hour, now));
    fixture.done(new StartNodeMaintenance(1, hour, now));
    fixture.done(new StartNodeMaintenance(1, hour.multipliedBy(2), now));
    assertEquals(hour, node(1).remainingMaintenance(now + hour.toMillis()));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new StartNodeMaintenance(2, hour, now));
    fixture.done(new StartNodeMaintenance(2, hour, now + hour.multipliedBy(2).toMillis()));
    fixture.done(new SetNodeAdminState(2, Node.AdminState.SERVING));
    assertEquals(Duration.ZERO, node(2).remainingMaintenance(now));
    goesDown(3);
    fixture.rejected(ErrorCode.NOT_PERMITTED, new StartNodeMaintenance(1, hour, now));
    fixture.done(new StartNodeMaintenance(3, hour, now + hour.multipliedBy(3).toMillis()));
  }

  @Test
  void aNodeThatIsNeededIsRemovedOnlyWhenItIsDownAndLost() {
    fixture.rejected(ErrorCode.NOT_PERMITTED, new RemoveNode(1, false, List.of()));
    fixture.rejected(ErrorCode.NOT_PERMITTED, new RemoveNode(1, true, List.of()));
    goesDown(1);
    fixture.rejected(ErrorCode.NOT_PERMITTED, new RemoveNode(1, false, List.of(1)));
    fixture.done(new RemoveNode(1, true, List.of()));

    assertEquals(List.of(2, 3), group(1).nodes());
    assertEquals(3, group(1).replicas());
    assertEquals(Node.AdminState.REMOVED, node(1).adminState());
    fixture.rejected(ErrorCode.NOT_FOUND, new RemoveNode(1, true, List.of()));
    Node again = node(1);
    fixture.rejected(
        ErrorCode.ROLE_REFUSED,
        new RegisterNode("s1", Role.STORAGE, again.location(), again.address(), again.space()));
  }

  @Test
  void whatARemovedNodeOwedIsForgotten() {
    Chunk chunk = chunk(2);
    int owing = fixture.store().all(MissingReplica.class).get(0).node();
    goesDown(owing);
    fixture.rejected(ErrorCode.INVALID_ARGUMENT, new PurgeNode(owing, List.of(), 10));
    fixture.done(new RemoveNode(owing, true, List.of()));
    Garbage garbage = new Garbage(chunk.id(), chunk.pg(), 0, List.of(owing));
    fixture.store().commit(100, List.of(new Change.Put(garbage)));

    fixture.done(new PurgeNode(owing, List.of(garbage), 10));

    assertEquals(List.of(), fixture.store().all(MissingReplica.class));
    assertEquals(List.of(), fixture.store().all(Garbage.class));
  }

  @Test
  void aFillingMemberOwesWhatWasCommittedBefore() {
    Chunk before = chunk(3);
    int filling = changed(before, State.LEAVING, State.BACKFILLING);
    RepairState facts = new RepairState(List.of(fixture.store()));
    Member member = group(before.pg()).member(filling).orElseThrow();
    assertFalse(facts.isSwept(group(before.pg()), member));

    fixture.done(new SweepStep(0, 100, List.of(Sweep.key(before.pg(), filling))));
    assertEquals(List.of(), fixture.store().all(MissingReplica.class), "it has enough to do");
    fixture.done(new SweepStep(0, 100, List.of()));

    assertEquals(
        List.of(new MissingReplica(filling, before.pg(), before.id())),
        fixture.store().all(MissingReplica.class));
    assertTrue(facts.isSwept(group(before.pg()), member));
    assertFalse(facts.isFinished(group(before.pg()), member));
  }

  @Test
  void deletionsThatGoOnKeepNoSurplusMember() {
    Chunk chunk = chunk(3);
    int surplus = changed(chunk, State.SURPLUS, State.FULL);
    PlacementGroup group = group(chunk.pg());
    Member member = group.member(surplus).orElseThrow();
    fixture.done(new SweepStep(0, 100, List.of()));
    Overlay state = new Overlay(fixture.store());
    RepairState facts = new RepairState(List.of(state));
    GarbageRows.discard(state, chunk, 0);
    assertFalse(facts.isFinished(group, member), "it has the chunk still");

    GarbageRows.confirm(state, chunk.id(), surplus);
    GarbageRows.discard(state, chunk, 0);
    assertTrue(facts.isFinished(group, member));
    GarbageRows.discard(state, new Allocation(1, chunk.id(), 1, group.id(), member.since()), 0);
    assertTrue(facts.isFinished(group, member));

    GarbageRows.discard(state, new Allocation(1, chunk.id(), 1, group.id(), member.since() - 1), 0);
    assertFalse(facts.isFinished(group, member), "that may have been written to it");
  }

  @Test
  void p6ASurplusCopyIsGarbageOnlyWhenEnoughFullMembersHoldTheChunk() {
    Chunk chunk = chunk(3);
    int surplus = changed(chunk, State.SURPLUS, State.FULL);
    int owing = group(chunk.pg()).fullNodes().get(2);
    MissingReplica missingReplica = new MissingReplica(owing, chunk.pg(), chunk.id());
    fixture.store().commit(101, List.of(new Change.Put(missingReplica)));
    fixture.done(new SweepStep(0, 100, List.of()));
    assertEquals(List.of(), fixture.store().all(Garbage.class), "one full member owes it");

    fixture.store().commit(102, List.of(new Change.Delete(missingReplica.key())));
    goesDown(owing);
    fixture.done(new SweepStep(0, 100, List.of()));
    assertEquals(List.of(), fixture.store().all(Garbage.class), "one full member is down");

    fixture.done(new SetNodeState(owing, true, node(owing).address(), node(owing).space()));
    fixture.done(new SweepStep(0, 100, List.of()));
    assertEquals(
        List.of(List.of(surplus)),
        fixture.store().all(Garbage.class).stream().map(Garbage::nodes).toList());
    assertTrue(
        new RepairState(List.of(fixture.store())).isUnneeded(surplus, List.of(group(chunk.pg()))));
  }

  @Test
  void chunksThatWouldLoseTheirLastCopyAreCounted() {
    Chunk chunk = chunk(2);
    RepairState facts = new RepairState(List.of(fixture.store()));
    List<PlacementGroup> groups = List.of(group(chunk.pg()));
    int first = group(chunk.pg()).fullNodes().get(0);
    int second = group(chunk.pg()).fullNodes().get(1);
    assertEquals(0, facts.lastReplicasOn(first, groups));
    MissingReplica missingReplica = new MissingReplica(second, chunk.pg(), chunk.id());
    fixture.store().commit(100, List.of(new Change.Put(missingReplica)));

    assertEquals(1, facts.lastReplicasOn(first, groups));
    assertTrue(facts.missingOnPeers(second, groups, 10).stream().noneMatch(missingReplica::equals));
    List<MissingReplica> owed = facts.missingOnPeers(first, groups, 10);
    assertTrue(owed.contains(missingReplica));
    for (MissingReplica paid : owed) {
      fixture.store().commit(101, List.of(new Change.Delete(paid.key())));
    }
    assertEquals(List.of(), facts.stillMissing(owed));
  }

  /// An operator waits for the count, however many chunks there are.
  @Test
  void lastCopiesAreFoundAmongDebtsWhileAnotherMemberVouches() {
    Chunk chunk = chunk(3);
    PlacementGroup group = group(chunk.pg());
    List<Integer> full = group.fullNodes();
    List<Change> rows = new ArrayList<>();
    for (int i = 1; i <= 10_000; i++) {
      ChunkId id = new ChunkId(chunk.id().high(), chunk.id().low() + i);
      rows.add(new Change.Put(new Chunk(id, 1, chunk.pg(), 1, 1, 10, 0, 10)));
      if (i % 2 == 0) {
        rows.add(new Change.Put(new MissingReplica(full.get(1), chunk.pg(), id)));
      }
      if (i % 5 == 0) {
        rows.add(new Change.Put(new MissingReplica(full.get(2), chunk.pg(), id)));
      }
    }
    fixture.store().commit(100, rows);
    RepairState byMissingReplicas =
        new RepairState(List.of(new WithoutWalksOverChunks(fixture.store())));
    assertEquals(1_000, byMissingReplicas.lastReplicasOn(full.get(0), List.of(group)));

    differs(group, full.get(1));
    assertEquals(2_000, byMissingReplicas.lastReplicasOn(full.get(0), List.of(group)));

    differs(group, full.get(2));
    RepairState facts = new RepairState(List.of(fixture.store()));
    assertEquals(10_001, facts.lastReplicasOn(full.get(0), List.of(group)));
  }

  private void differs(PlacementGroup group, int node) {
    fixture
        .store()
        .commit(101, List.of(new Change.Put(new Inconsistency(group.id(), node, 0, true, 0, 0))));
  }

  private record WithoutWalksOverChunks(StateReader state) implements StateReader {
    @Override
    public <R extends Row> Optional<R> get(RowKey<R> key) {
      return state.get(key);
    }

    @Override
    public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
      List<R> rows = state.scan(range, limit);
      assertTrue(rows.stream().noneMatch(Chunk.class::isInstance));
      return rows;
    }
  }

  @Test
  void debtsOfOneGroupDoNotKeepANodeFromOthers() {
    Chunk chunk = chunk(3);
    int filling = changed(chunk, State.LEAVING, State.BACKFILLING);
    MissingReplica other = new MissingReplica(filling, chunk.pg() + 1, chunk.id());
    fixture.store().commit(200, List.of(new Change.Put(other)));
    assertEquals(List.of(), SweepStep.busy(fixture.store(), 1));

    fixture.done(new SweepStep(0, 100, List.of()));
    assertEquals(List.of(Sweep.key(chunk.pg(), filling)), SweepStep.busy(fixture.store(), 2));
    assertEquals(List.of(), SweepStep.busy(fixture.store(), 3));
  }

  @Test
  void aPassThatIsRepeatedPutsNoDeletionOff() {
    Chunk chunk = chunk(3);
    int surplus = changed(chunk, State.SURPLUS, State.FULL);
    fixture.done(new SweepStep(0, 100, List.of()));
    List<Garbage> told = fixture.store().all(Garbage.class);
    Sweep again = Sweep.begin(chunk.pg(), surplus, group(chunk.pg()).epoch());
    fixture.store().commit(200, List.of(new Change.Put(again)));

    fixture.done(new SweepStep(5_000, 100, List.of()));

    assertEquals(1, told.size());
    assertEquals(told, fixture.store().all(Garbage.class));
  }

  /// A chunk that is committed to a group as it is now, without one member.
  private static ChunkId missedBy(Overlay state, int node, PlacementGroup group, int number) {
    ChunkId id = ChunkId.of(1, 1, 1_000 + number);
    state.put(new Chunk(id, 1, group.id(), group.epoch(), 1, 10, 0, 10));
    state.put(new MissingReplica(node, group.id(), id));
    return id;
  }

  @Test
  void aMemberThatMissesSomeNewChunksBecomesFull() {
    Chunk before = chunk(3);
    int filling = changed(before, State.LEAVING, State.BACKFILLING);
    PlacementGroup group = group(before.pg());
    Member member = group.member(filling).orElseThrow();
    fixture.done(new SweepStep(0, 100, List.of()));
    Overlay state = new Overlay(fixture.store());
    RepairState facts = new RepairState(List.of(state));

    ChunkId missed = missedBy(state, filling, group, 0);
    assertFalse(facts.isFinished(group, member), "it lacks an old one");
    state.delete(MissingReplica.key(filling, group.id(), before.id()));
    assertTrue(facts.isFinished(group, member));

    assertFalse(
        facts.isFinished(group.withMembers(List.of(member)), member), "no full member has it");
    state.put(node(filling).withState(true, node(filling).address(), new Node.Space(1, 0)));
    assertFalse(facts.isFinished(group, member), "it has no room for it");
    state.put(node(filling));
    state.put(new MissingReplica(filling, group.id(), missed, true));
    assertFalse(facts.isFinished(group, member), "it has spoilt one");
    for (int number = 0; number < 300; number++) {
      missedBy(state, filling, group, number);
    }
    assertFalse(facts.isFinished(group, member), "it does not keep up");
  }

  @Test
  void p6NewChunksThatAnotherOwesHoldUpNoDrainAndAreNotDeleted() {
    Chunk before = chunk(3);
    int surplus = changed(before, State.SURPLUS, State.FULL);
    PlacementGroup group = group(before.pg());
    int slow = group.fullNodes().getFirst();
    Overlay state = new Overlay(fixture.store());
    ChunkId missed = missedBy(state, slow, group, 0);

    var _ = new SweepStep(0, 100, List.of()).execute(state);
    assertTrue(new RepairState(List.of(state)).isUnneeded(surplus, List.of(group)));
    assertEquals(Set.of(before.id()), deletes(state, surplus));
    state.delete(MissingReplica.key(slow, group.id(), missed));
    assertEquals(Set.of(before.id(), missed), deletes(state, surplus));
  }

  private static Set<ChunkId> deletes(StateReader state, int node) {
    return new NodeTasks()
        .deletes(state, node, Long.MAX_VALUE, chunk -> false).stream()
            .map(Garbage::chunk)
            .collect(Collectors.toSet());
  }
}
