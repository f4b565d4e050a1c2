package io.skerry.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.session.AwaitSession;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.AwaitedWriters;
import io.skerry.metadata.maintenance.repair.RepairBacklog;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.maintenance.repair.RepairProgress;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.LoneChunks;
import io.skerry.metadata.model.Allocation;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Session;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.types.ChunkId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// What operators are told of repair. Nodes 1 and 2 are full members; node 3 is to go.
class RepairReportTest {
  private final Overlay state = new Overlay(new Scene().store());
  private final RepairState facts = new RepairState(List.of(state));

  /// @param states of node 3 and those after it
  private static PlacementGroup group(int id, State... states) {
    List<Member> members = new ArrayList<>(new PlacementGroup(id, 1, List.of(1, 2)).members());
    for (State next : states) {
      members.add(new Member(members.size() + 1, next, 2));
    }
    return new PlacementGroup(id, 2, 3, members);
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(Scene.INCARNATION, 1, counter);
  }

  /// Node 5 is drained, too.
  private String advice(PlacementGroup left) {
    Node drained = state.get(Node.key(3)).orElseThrow();
    return RepairReport.describeDrain(drained, "", List.of(left), node -> node != 3 && node != 5)
        .operatorAction();
  }

  @Test
  void aNodeIsAskedForOnlyIfNoneTakesOver() {
    assertTrue(advice(group(1, State.FULL)).contains("add a storage node"));
    assertEquals("", advice(group(1, State.LEAVING, State.BACKFILLING)));
    assertEquals("", advice(group(1, State.LEAVING, State.FULL)));
    assertTrue(
        advice(group(1, State.LEAVING, State.SURPLUS, State.FULL)).contains("add a storage node"));
  }

  @Test
  void aChunkReliesOnWhoLeavesIfThatMakesTheDifference() {
    PlacementGroup group = group(1, State.MOVING, State.FULL, State.SURPLUS);
    assertTrue(group.reliesOnLeaving(List.of(1, 3), 2));
    assertTrue(group.reliesOnLeaving(List.of(1, 2, 3), 3));
    assertFalse(group.reliesOnLeaving(List.of(1, 2, 3), 2), "enough stay");
    assertFalse(group.reliesOnLeaving(List.of(3, 5), 2), "it is too late");
  }

  @Test
  void aWriterIsAwaitedUntilAFullMemberHasItsChunk() throws RejectedException {
    PlacementGroup group = group(1, State.LEAVING, State.FULL);
    Allocation given = new Allocation(7, chunk(1), Scene.NAMESPACE, 1, 1);
    state.put(new Session(7, "user/alice", 0, 0));
    state.put(given);
    assertFalse(new AwaitedWriters(facts).needsLeavingMembers(group), "it may never be used");
    AwaitSession foreign = new AwaitSession(Scene.BOB, 7, List.of(1));
    assertThrows(RejectedException.class, () -> foreign.execute(state));

    var _ = new AwaitSession(Scene.ALICE, 7, List.of(1, 2)).execute(state);
    assertEquals(Set.of("user/alice"), new AwaitedWriters(facts).principalsIn(group));
    assertFalse(
        new AwaitedWriters(facts).needsLeavingMembers(group(2, State.LEAVING)),
        "it has no chunk there");

    state.delete(given.key());
    state.put(LoneChunks.of(1, 1, 100));
    group.fullNodes().forEach(node -> state.put(new MissingReplica(node, 1, chunk(1))));
    assertTrue(
        new AwaitedWriters(facts).needsLeavingMembers(group), "committed, and only on who leaves");
    state.delete(MissingReplica.key(4, 1, chunk(1)));
    assertFalse(new AwaitedWriters(facts).needsLeavingMembers(group));
    state.put(new MissingReplica(4, 1, chunk(2)));
    assertFalse(
        new AwaitedWriters(facts).needsLeavingMembers(group),
        "all owe something, but not the same");
  }

  @Test
  void aWriterIsAwaitedForADayAtMost() throws RejectedException {
    PlacementGroup group = group(1, State.LEAVING, State.FULL);
    state.put(new Session(7, "user/alice", 0, 0));
    state.put(new Allocation(7, chunk(1), Scene.NAMESPACE, 1, 1));
    assertFalse(RepairMonitor.isBlockedByWriters(group, Duration.ZERO, new AwaitedWriters(facts)));

    var _ = new AwaitSession(Scene.ALICE, 7, List.of(1)).execute(state);
    AwaitedWriters writers = new AwaitedWriters(facts);
    assertTrue(
        RepairMonitor.isBlockedByWriters(group, Duration.ofDays(1).minusSeconds(1), writers));
    assertFalse(RepairMonitor.isBlockedByWriters(group, Duration.ofDays(1), writers));
  }

  @Test
  void copiesCountThatAreNotListedYet() {
    int chunks = 30_000;
    for (int i = 1; i <= chunks; i++) {
      state.put(LoneChunks.of(i, 1 + i % 3, 100));
    }
    state.put(new Counter(Counter.Kind.CHUNK, 0, chunks));
    state.put(Sweep.begin(1, 4, 2).withCursor(chunk(chunks / 2)));
    for (int i = 1; i <= 1_000; i++) {
      state.put(new MissingReplica(4, 1, chunk(3L * i)));
    }
    List<PlacementGroup> groups =
        List.of(
            group(1, State.LEAVING, State.BACKFILLING),
            group(2, State.FULL),
            group(3, State.LEAVING, State.FULL));
    double replicas = (double) new RepairBacklog(groups, node -> node != 3).estimateReplicas(facts);
    assertEquals(1_000 + 5_000 + 10_000, replicas, 500);
  }

  @Test
  void timeIsReckonedFromWhatWasMade() {
    RepairProgress progress = new RepairProgress();
    progress.update(4_000, 0);
    assertEquals(
        Optional.of("repair: 0 % done, about 4000 copies to go in all"), progress.describe());
    progress.markIdle();
    progress.update(3_000, Duration.ofSeconds(590).toNanos());
    assertEquals(
        Optional.of("repair: 25 % done, about 3000 copies to go in all, about 30 min more"),
        progress.describe());
    progress.markIdle();
    assertEquals(Optional.empty(), progress.describe());
  }

  @Test
  void anEstimateThatWaversIsNoProgress() {
    RepairProgress progress = new RepairProgress();
    for (int i = 0; i < 100; i++) {
      progress.update(i % 2 == 0 ? 4_000 : 3_920, Duration.ofSeconds(10L * i).toNanos());
    }
    assertEquals(
        Optional.of("repair: 2 % done, about 3920 copies to go in all"), progress.describe());
  }

  @Test
  void whoMayLackChunksDoesNotStandInForANodeInMaintenance() {
    List<PlacementGroup> shared = List.of(group(1, State.MOVING, State.BACKFILLING));
    state.put(new Inconsistency(1, 2, 0, true, 0, 0));
    state.put(new MissingReplica(3, 1, chunk(1)));
    assertTrue(facts.hasInconsistentPeer(1, shared));
    assertFalse(facts.hasInconsistentPeer(2, shared));
    assertEquals(1, facts.missingOnPeers(1, shared, 10).size());
  }

  @Test
  void fragmentsThatCouldLieAtAnotherSiteAreNamed() {
    state.put(new PlacementGroup(7, 1, List.of(1)).in(7));
    state.put(new PlacementGroup(8, 1, List.of(2)).in(7));
    assertEquals(List.of(), RepairReport.describePoorSpread(new RootGroupSnapshot(1, state)));

    state.put(new PlacementGroup(8, 2, List.of(3)).in(7));

    assertEquals(
        List.of(
            "1 stripes have more fragments at one site or in one rack than they need to, until"
                + " balancing finds room for them: pg/7, pg/8"),
        RepairReport.describePoorSpread(new RootGroupSnapshot(2, state)));
  }

  @Test
  void aPauseOfComparingIsAProblemAndOneOfTheScrubIsNot() {
    Duration hour = Duration.ofHours(1);
    PauseReport report = new PauseReport(Map.of(Job.ANTI_ENTROPY, hour, Job.SCRUB, hour));
    assertEquals(
        List.of("compare"), report.problems().stream().map(HealthProblem::subject).toList());
    assertEquals(1, report.activities().size());
  }

  @Test
  void aNodeThatIsUpAndNotComparedIsAProblem() {
    Node down = state.get(Node.key(2)).orElseThrow();
    state.put(down.withState(false, down.address(), down.space()));
    state.put(Inconsistency.unverified(1, 1, 0));
    state.put(Inconsistency.unverified(1, 2, 0));
    List<HealthProblem> problems = new ArrayList<>();
    assertEquals(
        0,
        new InconsistencyReport(List.of(state), new RootGroupSnapshot(1, state))
            .addProblems(problems));
    assertEquals(
        List.of("storage node s1"), problems.stream().map(HealthProblem::subject).toList());
    assertTrue(problems.getFirst().description().contains("not compared"));
  }
}
