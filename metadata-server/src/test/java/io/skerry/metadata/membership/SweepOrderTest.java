package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.command.replication.SweepStep;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Which sweep goes on. Two placement groups of one copy, on nodes 1 and 2, have 20 chunks each;
/// node 4 comes or goes, and a step sees five chunks of each.
final class SweepOrderTest {
  private final Overlay state = new Overlay(new Scene().store());

  @BeforeEach
  void chunks() {
    for (int i = 0; i < 40; i++) {
      state.put(LoneChunks.of(i + 1, 1 + i % 2, 100));
    }
  }

  @Test
  void missingCopiesDoNotWaitForSurplusOnesOfWhichNoneIsSkipped() {
    member(1, State.BACKFILLING);
    steps(2);
    member(2, State.SURPLUS);
    steps(2);
    assertEquals(20, state.scan(MissingReplica.of(4), 100).size());
    steps(6);
    assertEquals(20, garbage());
  }

  @Test
  void sweepsThatAreEquallyFarShareAPass() {
    member(1, State.BACKFILLING);
    member(2, State.SURPLUS);
    steps(4);
    assertEquals(20, garbage());
  }

  @Test
  void aSweepThatCanFreeNothingLetsOthersPassAndIsInNoHurry() {
    member(1, State.SURPLUS);
    steps(2);
    up(2, false);
    member(2, State.SURPLUS);
    assertEquals(1, steps(2));
    assertEquals(20, garbage());
    assertEquals(0, steps(2));

    up(2, true);

    assertEquals(1, steps(1));
    steps(8);
    assertEquals(40, garbage());
  }

  @Test
  void p7ItEndsAllTheSameIfItsGroupHasNoChunks() {
    up(3, false);
    member(3, State.SURPLUS);
    steps(5);
    assertTrue(state.get(Sweep.key(3, 4)).orElseThrow().done());
  }

  private void member(int pg, State now) {
    state.put(
        new PlacementGroup(
            pg, 2, 1, List.of(new Member(pg, State.FULL, 1), new Member(4, now, 2))));
  }

  private void up(int id, boolean up) {
    Node node = state.get(Node.key(id)).orElseThrow();
    state.put(node.withState(up, node.address(), node.space()));
  }

  /// @return the outcome of the last
  private long steps(int count) {
    long more = 0;
    for (int i = 0; i < count; i++) {
      more = ((Outcome.Done) new SweepStep(0, 10, List.of()).execute(state)).ids().getFirst();
    }
    return more;
  }

  private int garbage() {
    return state.scan(Garbage.all(), 100).size();
  }
}
