package io.skerry.metadata.maintenance.erasure;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.ErasureCodingReport;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// When a stripe counts as empty, and what health says of stripes. This one has two nodes at each
/// of two sites.
class ClosedStripesTest {
  private static final List<PlacementGroup> OPEN =
      IntStream.rangeClosed(1, 4)
          .mapToObj(i -> new PlacementGroup(10 + i, 1, List.of(i)).in(11))
          .toList();
  private static final List<PlacementGroup> CLOSED =
      OPEN.stream().map(it -> it.withClosed(true)).toList();

  private static Overlay with(List<PlacementGroup> stripe) {
    Overlay state = new Overlay(new Scene().store());
    stripe.forEach(state::put);
    return state;
  }

  @Test
  void noneIsCountedWhileADataGroupCouldStillCommitToIt() {
    RootGroupSnapshot rows = new RootGroupSnapshot(1, with(CLOSED));
    RepairState behind = new RepairState(List.of(with(CLOSED), with(OPEN)));
    RepairState adopted = new RepairState(List.of(with(CLOSED), with(CLOSED)));

    assertEquals(List.of(), StripeMonitor.closedEverywhere(rows, behind));
    assertEquals(List.of(CLOSED), StripeMonitor.closedEverywhere(rows, adopted));
  }

  @Test
  void oneFragmentOrWhatIsLeftOfOneKeepsIt() {
    Overlay data = with(CLOSED);
    RepairState facts = new RepairState(List.of(with(CLOSED), data));
    assertEquals(List.of(CLOSED), StripeMonitor.emptyStripes(List.of(CLOSED), Set.of(1, 2), facts));
    assertEquals(List.of(), StripeMonitor.emptyStripes(List.of(CLOSED), Set.of(13), facts));

    data.put(new Garbage(ChunkId.of(1, 1, 1), 14, 0, List.of(4)));
    assertEquals(List.of(), StripeMonitor.emptyStripes(List.of(CLOSED), Set.of(), facts));
  }

  @Test
  void healthNamesStripesThatAreClosedOrWouldBeLostWithASite() {
    assertEquals(List.of(), activities(new ErasureScheme(2, 2)));
    assertTrue(
        activities(new ErasureScheme(3, 1)).toString().contains("1 stripes may not outlive"));

    List<String> closed =
        new ErasureCodingReport(new RootGroupSnapshot(1, with(CLOSED))).activities();
    assertEquals(1, closed.size(), closed::toString);
    assertTrue(closed.getFirst().endsWith("namespace recode): stripe of pg/11"), closed::toString);
  }

  private static List<String> activities(ErasureScheme coding) {
    Overlay state = with(OPEN);
    Namespace demo = state.get(Namespace.key(Scene.NAMESPACE)).orElseThrow();
    state.put(demo.withErasureRule(Optional.of(new Namespace.ErasureRule(coding, 60))));
    return new ErasureCodingReport(new RootGroupSnapshot(1, state)).activities();
  }
}
