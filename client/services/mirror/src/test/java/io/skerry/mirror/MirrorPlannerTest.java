package io.skerry.mirror;

import static io.skerry.mirror.LinkModel.row;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.admin.MirrorLink;
import io.skerry.mirror.link.LinkRows;
import io.skerry.mirror.link.MirrorPlanner;
import io.skerry.mirror.link.MirrorPlanner.Action;
import io.skerry.mirror.link.MirrorPlanner.Step;
import io.skerry.mirror.link.Requests;
import io.skerry.proto.types.MirrorConfig.FreezeReason;
import io.skerry.proto.types.MirrorConfig.Request;
import io.skerry.proto.types.MirrorConfig.Role;
import io.skerry.sync.Side;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MirrorPlannerTest {
  private static final int MAX_WRITES = 2;
  private static final int MAX_COMMANDS = 3;

  /// @param commands number of requests, withdrawals and failovers so far
  private record State(LinkModel link, int writes, int commands) {
    int acknowledged() {
      return (1 << writes) - 1;
    }
  }

  @Test
  void everyInterleavingOfCrashesRequestsAndFailoversIsSafeAndRecoverable() {
    Deque<State> queue = new ArrayDeque<>(List.of(new State(LinkModel.initial(), 0, 0)));
    Set<State> seen = new HashSet<>(queue);
    Set<Action> actions = new HashSet<>();
    while (!queue.isEmpty()) {
      State state = queue.remove();
      LinkModel link = state.link;
      assertEquals(
          state.acknowledged(), link.tree(Side.LOCAL) | link.tree(Side.REMOTE), state::toString);
      if (link.rows().find(MirrorLink::promoted).isEmpty()) {
        assertTrue(link.rows().find(it -> it.role() != Role.PRIMARY).isPresent(), state::toString);
        link.rows()
            .find(Role.PRIMARY)
            .ifPresent(
                side -> assertEquals(state.acknowledged(), link.tree(side), state::toString));
      }
      if (link.running().isEmpty()) {
        actions.add(MirrorPlanner.next(link.rows()).action());
        assertRecoverable(state);
      }
      successors(state).stream().filter(seen::add).forEach(queue::add);
    }
    System.out.println("states: " + seen.size());
    assertTrue(actions.containsAll(Set.of(Action.LAST_ROUND, Action.RESCUE, Action.BLOCKED)));
  }

  private static List<State> successors(State state) {
    LinkModel link = state.link;
    List<State> next = new ArrayList<>();
    List<LinkModel> steps = new ArrayList<>(List.of(link.advance(), link.crash()));
    List<LinkModel> commands = new ArrayList<>();
    for (Side side : Side.values()) {
      MirrorLink row = link.rows().on(side);
      if (row.role() == Role.PROMOTING) {
        steps.add(link.failover(side));
        continue;
      } else if (row.role() == Role.PRIMARY && state.writes < MAX_WRITES) {
        next.add(new State(link.write(side, 1 << state.writes), state.writes + 1, state.commands));
      } else if (row.role() == Role.REPLICA
          || MirrorPlanner.isFrozen(row, FreezeReason.SWITCHOVER)) {
        commands.add(link.failover(side));
      }
      commands.add(link.request(side, Request.Kind.SWITCHOVER, ""));
      commands.add(link.request(side, Request.Kind.FAILBACK, ""));
      if (Requests.changesRoles(row)) {
        commands.add(link.update(side, Requests.with(row, Request.State.FAILED, "")));
      }
    }
    steps.forEach(it -> next.add(new State(it, state.writes, state.commands)));
    if (state.commands < MAX_COMMANDS) {
      commands.forEach(it -> next.add(new State(it, state.writes, state.commands + 1)));
    }
    return next;
  }

  /// Follows the advice in the planner's messages.
  private static void assertRecoverable(State state) {
    LinkModel link = state.link;
    while (link.rows().find(Role.PROMOTING).isPresent()) {
      link = link.failover(link.rows().find(Role.PROMOTING).orElseThrow());
    }
    link = link.settle();
    assertEquals(
        Optional.empty(),
        link.rows().find(it -> Requests.changesRoles(it) && !Requests.awaitsPartner(it)),
        state::toString);
    if (link.rows().find(it -> !it.promoted()).isEmpty()) {
      assertBlocked(link.rows(), "skerry mirror delete");
      return;
    }
    assertTrue(link.rows().find(it -> it.role() != Role.PRIMARY).isPresent(), state::toString);
    Optional<Side> promoted = link.rows().find(MirrorLink::promoted);
    if (promoted.isPresent()) {
      link = link.request(promoted.get(), Request.Kind.FAILBACK, "").settle();
      link = link.request(promoted.get().other(), Request.Kind.FAILBACK, "").settle();
      assertEquals(promoted, link.rows().find(Role.REPLICA), state::toString);
    }
    assertEquals(Action.ONE_WAY, MirrorPlanner.next(link.rows()).action(), state::toString);
    assertEquals(
        state.acknowledged(), link.tree(Side.LOCAL) & link.tree(Side.REMOTE), state::toString);
  }

  private static void assertBlocked(LinkRows rows, String advice) {
    Step step = MirrorPlanner.next(rows);
    assertEquals(Action.BLOCKED, step.action(), rows::toString);
    assertTrue(step.message().contains(advice), step.message());
  }

  @Test
  void aSwitchoverRepeatedAtAnyPointEndsWithTheSamePrimary() {
    LinkModel link =
        LinkModel.initial().write(Side.LOCAL, 1).request(Side.LOCAL, Request.Kind.SWITCHOVER, "");
    for (int i = 0; i < 30; i++) {
      LinkRows rows = link.crash().request(Side.LOCAL, Request.Kind.SWITCHOVER, "").settle().rows();
      assertEquals(
          List.of(Role.PRIMARY, 2L, Request.State.SUCCEEDED),
          List.of(
              rows.remote().role(),
              rows.remote().epoch(),
              rows.local().request().orElseThrow().state()));
      link = link.advance();
    }
    assertEquals(Role.PRIMARY, link.rows().remote().role());
  }

  @Test
  void aSourceThatLostChangesOverwritesItsReplicaOnlyAfterAForcedFailover() {
    MirrorLink replica = row(Role.REPLICA, 1, 3);
    MirrorLink restored = row(Role.PRIMARY, 1, 1).withFrozen(FreezeReason.RESTORED);
    assertBlocked(new LinkRows(restored, replica), "failover --force");
    assertFalse(MirrorPlanner.mayOverwrite(row(Role.PRIMARY, 1, 1), replica));
    assertTrue(MirrorPlanner.mayOverwrite(MirrorPlanner.failoverStep(restored), replica));
    assertTrue(MirrorPlanner.mayOverwrite(row(Role.PRIMARY, 1, 7), replica));
    // A primary that was rolled back to its time as the replica is no unfinished switchover.
    assertBlocked(new LinkRows(row(Role.REPLICA, 1, 1), row(Role.REPLICA, 2, 3)), "failover");
  }

  @Test
  void everyPairOfRowsEndsInMirroringOrNamesACommand() {
    List<MirrorLink> rows = new ArrayList<>();
    for (int epoch = 1; epoch <= 3; epoch++) {
      for (int point = 0; point <= 1; point++) {
        rows.add(row(Role.REPLICA, epoch, point));
        rows.add(row(Role.PROMOTING, epoch, point));
        for (boolean promoted : List.of(false, true)) {
          MirrorLink primary = LinkModel.with(row(Role.PRIMARY, epoch, point), promoted, point);
          rows.add(primary);
          Stream.of(FreezeReason.values())
              .filter(it -> !promoted || it != FreezeReason.RESTORED_REPLICA)
              .map(primary::withFrozen)
              .forEach(rows::add);
        }
      }
    }
    for (MirrorLink first : rows) {
      for (MirrorLink second : rows) {
        LinkRows settled =
            new LinkModel(
                    new LinkModel.Site(first, 0), new LinkModel.Site(second, 0), Optional.empty())
                .settle()
                .rows();
        if (MirrorPlanner.next(settled).action() != Action.ONE_WAY) {
          assertBlocked(settled, "skerry mirror ");
        }
      }
    }
  }
}
