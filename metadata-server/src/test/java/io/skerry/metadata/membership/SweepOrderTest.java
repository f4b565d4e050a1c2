package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the scheduling of concurrent sweeps. Two single-replica placement groups, on nodes 1 and
/// 2, have 20 chunks each. Node 4 joins or leaves them, and one step scans ten chunks.
final class SweepOrderTest {
  private final Overlay state = new Overlay(new MetadataFixture().store());

  @BeforeEach
  void createChunks() {
    for (int i = 0; i < 40; i++) {
      state.put(TestChunks.of(i + 1, 1 + i % 2, 100));
    }
  }

  @Test
  void backfillTakesPriorityAndNoSurplusReplicaIsSkipped() {
    addMember(1, State.SURPLUS);
    addMember(2, State.BACKFILLING);
    runSteps(2);
    assertEquals(20, state.scan(MissingReplica.of(4), 100).size());
    assertEquals(0, runSteps(2));
    assertEquals(20, garbageCount());
  }

  @Test
  void equallyUrgentSweepsShareEachStep() {
    addMember(1, State.BACKFILLING);
    addMember(2, State.BACKFILLING);
    runSteps(1);
    assertEquals(5, state.backlog(4, 1).missing());
    assertEquals(5, state.backlog(4, 2).missing());
  }

  @Test
  void sweepsThatSkipChunksRestartTogetherAfterAPause() {
    state.put(new MissingReplica(1, 1, TestChunks.of(1, 1, 100).id()));
    state.put(new MissingReplica(2, 2, TestChunks.of(2, 2, 100).id()));
    addMember(1, State.SURPLUS);
    runSteps(1);
    addMember(2, State.SURPLUS);
    assertEquals(1, runSteps(3));
    assertEquals(0, runSteps(1));
    assertEquals(38, garbageCount());
    assertEquals(List.of(Sweep.begin(1, 4, 2), Sweep.begin(2, 4, 2)), state.scanAll(Sweep.all()));
  }

  @Test
  void blockedSweepYieldsAndIsNotUrgent() {
    setNodeUp(1, false);
    addMember(1, State.SURPLUS);
    addMember(2, State.SURPLUS);
    assertEquals(1, runSteps(2));
    assertEquals(20, garbageCount());
    assertEquals(0, runSteps(2));
    setNodeUp(1, true);
    assertEquals(1, runSteps(1));
    runSteps(2);
    assertEquals(40, garbageCount());
  }

  @Test
  void p7BlockedSweepOfEmptyGroupCompletes() {
    setNodeUp(3, false);
    addMember(3, State.SURPLUS);
    runSteps(5);
    assertTrue(state.get(Sweep.key(3, 4)).orElseThrow().done());
  }

  private void addMember(int pg, State memberState) {
    state.put(
        new PlacementGroup(
            pg, 2, 1, List.of(new Member(pg, State.FULL, 1), new Member(4, memberState, 2))));
  }

  private void setNodeUp(int id, boolean up) {
    Node node = state.get(Node.key(id)).orElseThrow();
    state.put(node.withState(up, node.address(), node.space()));
  }

  /// Runs `count` steps and returns the result of the last: 1 if another step should follow
  /// immediately, otherwise 0.
  private long runSteps(int count) {
    long more = 0;
    for (int i = 0; i < count; i++) {
      more = ((Outcome.Done) new SweepStep(0, 10, List.of()).execute(state)).ids().getFirst();
    }
    return more;
  }

  private int garbageCount() {
    return state.scan(Garbage.all(), 100).size();
  }
}
