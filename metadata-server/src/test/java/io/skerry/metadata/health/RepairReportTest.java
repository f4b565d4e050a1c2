package io.skerry.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.command.session.RecordUncommittedWrites;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.maintenance.repair.BlockingWriters;
import io.skerry.metadata.maintenance.repair.RepairBacklog;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.maintenance.repair.RepairProgress;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.TestChunks;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.session.Allocation;
import io.skerry.metadata.model.session.Session;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.RejectedException;
import io.skerry.proto.health.DataMovement;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.Job;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/// Tests the health reports about repair. Nodes 1 and 2 are full members; node 3 is leaving.
class RepairReportTest {
  private final Overlay state = new Overlay(new MetadataFixture().store());
  private final RepairState repairState = new RepairState(List.of(state));

  /// @param states the member states of nodes 3, 4 and so on
  private static PlacementGroup group(int id, State... states) {
    List<Member> members = new ArrayList<>(new PlacementGroup(id, 1, List.of(1, 2)).members());
    for (State next : states) {
      members.add(new Member(members.size() + 1, next, 2));
    }
    return new PlacementGroup(id, 2, 3, members);
  }

  private static ChunkId chunk(long counter) {
    return ChunkId.of(MetadataFixture.INCARNATION, 1, counter);
  }

  /// Returns the operator action for draining node 3 while node 5 is also draining.
  private String operatorAction(PlacementGroup remaining) {
    Node drained = state.get(Node.key(3)).orElseThrow();
    return RepairReport.describeDrain(
            drained, "", List.of(remaining), node -> node != 3 && node != 5, "")
        .operatorAction();
  }

  @Test
  void suggestsAddingNodeOnlyWithoutReplacement() {
    assertTrue(operatorAction(group(1, State.FULL)).contains("add a storage node"));
    assertEquals("", operatorAction(group(1, State.LEAVING, State.BACKFILLING)));
    assertEquals("", operatorAction(group(1, State.LEAVING, State.FULL)));
    assertTrue(
        operatorAction(group(1, State.LEAVING, State.SURPLUS, State.FULL))
            .contains("add a storage node"));
  }

  @Test
  void drainNamesWhatItWaitsFor() {
    assertTrue(handover(0).contains("about a minute"));
    state.put(new Allocation(7, chunk(1), MetadataFixture.NAMESPACE, 1, 1));
    assertTrue(handover(0).contains("clients that have exited, for up to 600 s"));
    assertTrue(handover(4).contains("to be up"));
  }

  private String handover(int downNode) {
    return RepairReport.describeHandover(
        List.of(group(1, State.LEAVING, State.FULL)),
        node -> node != downNode,
        repairState,
        Duration.ofMinutes(10));
  }

  @Test
  void chunkReliesOnLeavingMemberOnlyToReachMinReplicas() {
    PlacementGroup group = group(1, State.MOVING, State.FULL, State.SURPLUS);
    assertTrue(group.reliesOnLeaving(quorum(List.of(1, 3), 2)));
    assertTrue(group.reliesOnLeaving(quorum(List.of(1, 2, 3), 3)));
    assertFalse(group.reliesOnLeaving(quorum(List.of(1, 2, 3), 2)), "enough replicas remain");
    assertFalse(
        group.reliesOnLeaving(quorum(List.of(3, 5), 2)),
        "too few replicas even with the leaving member");
  }

  @Test
  void writerIsAwaitedUntilFullMemberHasItsChunk() throws RejectedException {
    PlacementGroup group = group(1, State.LEAVING, State.FULL);
    Allocation allocation = new Allocation(7, chunk(1), MetadataFixture.NAMESPACE, 1, 1);
    state.put(new Session(7, "user/alice", 0, 0, false));
    state.put(allocation);
    assertFalse(
        new BlockingWriters(repairState).needsLeavingMembers(group),
        "the allocation may never be used");
    RecordUncommittedWrites foreign =
        new RecordUncommittedWrites(MetadataFixture.BOB, 7, List.of(1));
    assertThrows(RejectedException.class, () -> foreign.execute(state));

    var _ = new RecordUncommittedWrites(MetadataFixture.ALICE, 7, List.of(1, 2)).execute(state);
    assertEquals(Set.of("user/alice"), new BlockingWriters(repairState).principalsIn(group));
    assertFalse(
        new BlockingWriters(repairState).needsLeavingMembers(group(2, State.LEAVING)),
        "the session has no chunk in this placement group");

    state.delete(allocation.key());
    state.put(TestChunks.of(1, 1, 100));
    group.fullNodes().forEach(node -> state.put(new MissingReplica(node, 1, chunk(1))));
    assertTrue(
        new BlockingWriters(repairState).needsLeavingMembers(group),
        "the committed chunk is only on the leaving member");
    state.delete(MissingReplica.key(4, 1, chunk(1)));
    assertFalse(new BlockingWriters(repairState).needsLeavingMembers(group));
    state.put(new MissingReplica(4, 1, chunk(2)));
    assertFalse(
        new BlockingWriters(repairState).needsLeavingMembers(group),
        "the members are missing different chunks");
  }

  @Test
  void writerIsAwaitedForAtMostOneDay() throws RejectedException {
    PlacementGroup group = group(1, State.LEAVING, State.FULL);
    state.put(new Session(7, "user/alice", 0, 0, false));
    state.put(new Allocation(7, chunk(1), MetadataFixture.NAMESPACE, 1, 1));
    assertFalse(
        RepairMonitor.isBlockedByWriters(group, Duration.ZERO, new BlockingWriters(repairState)));

    var _ = new RecordUncommittedWrites(MetadataFixture.ALICE, 7, List.of(1)).execute(state);
    BlockingWriters writers = new BlockingWriters(repairState);
    assertTrue(
        RepairMonitor.isBlockedByWriters(group, Duration.ofDays(1).minusSeconds(1), writers));
    assertFalse(RepairMonitor.isBlockedByWriters(group, Duration.ofDays(1), writers));
  }

  @Test
  void backlogEstimateIncludesUnsweptChunks() {
    int chunks = 30_000;
    for (int i = 1; i <= chunks; i++) {
      state.put(TestChunks.of(i, 1 + i % 3, 100));
    }
    state.put(new Counter(Counter.Kind.CHUNK, 0, chunks));
    state.put(Sweep.begin(1, 4, 2).advance(chunk(chunks / 2), chunks / 6));
    for (int i = 1; i <= 1_000; i++) {
      state.put(new MissingReplica(4, 1, chunk(3L * i)));
    }
    List<PlacementGroup> groups =
        List.of(
            group(1, State.LEAVING, State.BACKFILLING),
            group(2, State.FULL),
            group(3, State.LEAVING, State.FULL));
    double replicas =
        (double) new RepairBacklog(groups, node -> node != 3).estimateReplicas(repairState);
    assertEquals(1_000 + 5_000 + 10_000, replicas, 500);
  }

  @Test
  void etaIsDerivedFromProgress() {
    RepairProgress progress = new RepairProgress();
    progress.update(4_000, 0);
    assertEquals(
        Optional.of("repair: 0% done, about 4000 replicas remaining"), progress.describe("repair"));
    progress.markIdle();
    progress.update(3_000, Duration.ofSeconds(590).toNanos());
    assertEquals(
        Optional.of("repair: 25% done, about 3000 replicas remaining, ETA about 30 min"),
        progress.describe("repair"));
    progress.markIdle();
    assertEquals(Optional.empty(), progress.describe("repair"));
  }

  @Test
  void rebalancingBacklogCountsTheMovingMembersChunks() {
    for (int i = 1; i <= 40; i++) {
      state.put(TestChunks.of(i, 1, 100));
    }
    PlacementGroup moving = RepairReport.afterMove(group(1, State.MOVING, State.BACKFILLING));
    assertEquals(40, new RepairBacklog(List.of(moving), _ -> true).estimateReplicas(repairState));
  }

  @Test
  void movementSurvivesOneIdleSampleAndKeepsItsTotalWhenCopied() {
    MovementTracker tracker = new MovementTracker(() -> 0);
    AtomicLong remaining = new AtomicLong(100);
    var drain = new MovementTracker.Work(DataMovement.Kind.DRAIN, "s3", 2, false, remaining::get);
    assertEquals(100, tracker.movement(drain).remainingReplicas());
    tracker.sample(List.of());
    remaining.set(0);
    tracker.sample(List.of(drain));
    tracker.sample(List.of(drain));
    assertEquals(100, tracker.movement(drain).copiedReplicas());

    tracker.sample(List.of());
    tracker.sample(List.of());
    assertEquals(0, tracker.movement(drain).copiedReplicas());
  }

  @Test
  void fluctuatingEstimateIsNotProgress() {
    RepairProgress progress = new RepairProgress();
    for (int i = 0; i < 100; i++) {
      progress.update(i % 2 == 0 ? 4_000 : 3_920, Duration.ofSeconds(10L * i).toNanos());
    }
    assertEquals(
        Optional.of("repair: 2% done, about 3920 replicas remaining"), progress.describe("repair"));
  }

  @Test
  void maintenanceCheckFindsInconsistentOrIncompletePeers() {
    List<PlacementGroup> shared = List.of(group(1, State.MOVING, State.BACKFILLING));
    state.put(new Inconsistency(1, 2, 0, true, 0, 0));
    state.put(new MissingReplica(3, 1, chunk(1)));
    assertTrue(repairState.hasInconsistentPeer(1, shared));
    assertFalse(repairState.hasInconsistentPeer(2, shared));
    assertEquals(1, repairState.missingOnPeers(1, shared, 10).size());
  }

  @Test
  void reportsPoorlySpreadStripes() {
    state.put(new PlacementGroup(7, 1, List.of(1)).in(7));
    state.put(new PlacementGroup(8, 1, List.of(2)).in(7));
    assertEquals(List.of(), RepairReport.describePoorSpread(new RootGroupSnapshot(1, state)));

    state.put(new PlacementGroup(8, 2, List.of(3)).in(7));

    assertEquals(
        List.of(
            new HealthNotice(
                NoticeCode.SHARDS_POORLY_SPREAD,
                Subject.of(Subject.Kind.PLACEMENT_GROUPS),
                List.of(Subject.placementGroup(7), Subject.placementGroup(8)),
                "1 stripe(s) have more shards in one site or rack than necessary; waiting for"
                    + " rebalancing to find free space: pg/7, pg/8")),
        RepairReport.describePoorSpread(new RootGroupSnapshot(2, state)));
  }

  @Test
  void pausedAntiEntropyIsProblemButPausedScrubIsNot() {
    Duration hour = Duration.ofHours(1);
    PauseReport report = new PauseReport(Map.of(Job.ANTI_ENTROPY, hour, Job.SCRUB, hour));
    assertEquals(
        List.of(Subject.job(Job.ANTI_ENTROPY)),
        report.problems().stream().map(HealthProblem::subject).toList());
    assertEquals(ProblemCode.SAFETY_JOB_PAUSED, report.problems().getFirst().code());
    assertEquals(
        List.of(NoticeCode.JOB_PAUSED),
        report.activities().stream().map(HealthNotice::code).toList());
  }

  @Test
  void unverifiedNodeIsProblemOnlyWhileUp() {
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
        List.of(Subject.storageNode("s1")), problems.stream().map(HealthProblem::subject).toList());
    assertEquals(ProblemCode.REPLICAS_UNVERIFIED, problems.getFirst().code());
  }

  private static Predicate<List<Integer>> quorum(List<Integer> stored, int minReplicas) {
    return members -> members.stream().filter(stored::contains).count() >= minReplicas;
  }
}
