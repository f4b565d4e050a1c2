package io.skerry.metadata.maintenance.erasure;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.ErasureCodingReport;
import io.skerry.metadata.maintenance.repair.RepairState;
import io.skerry.metadata.membership.TestChunks;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Tests when a closed stripe counts as empty and how health reports stripes. The test stripe has
/// two nodes at each of two sites.
class ClosedStripesTest {
  private static final List<PlacementGroup> OPEN =
      IntStream.rangeClosed(1, 4)
          .mapToObj(i -> new PlacementGroup(10 + i, 1, List.of(i)).in(11))
          .toList();
  private static final List<PlacementGroup> CLOSED =
      OPEN.stream().map(it -> it.withClosed(true)).toList();

  private static Overlay stateWith(List<PlacementGroup> stripe) {
    Overlay state = new Overlay(new MetadataFixture().store());
    stripe.forEach(state::put);
    return state;
  }

  @Test
  void stripeIsClosedOnlyOnceAllDataGroupsImportTheChange() {
    RootGroupSnapshot rows = new RootGroupSnapshot(1, stateWith(CLOSED));
    RepairState lagging = new RepairState(List.of(stateWith(CLOSED), stateWith(OPEN)));
    RepairState imported = new RepairState(List.of(stateWith(CLOSED), stateWith(CLOSED)));

    assertEquals(List.of(), StripeMonitor.closedEverywhere(rows, lagging));
    assertEquals(List.of(CLOSED), StripeMonitor.closedEverywhere(rows, imported));
  }

  @Test
  void stripeWithShardOrGarbageIsNotEmpty() {
    Overlay data = stateWith(CLOSED);
    RepairState repairState = new RepairState(List.of(stateWith(CLOSED), data));
    assertEquals(List.of(CLOSED), StripeMonitor.emptyStripes(List.of(CLOSED), repairState));
    Chunk shard = TestChunks.of(2, 13, 0);
    data.put(shard);
    assertEquals(List.of(), StripeMonitor.emptyStripes(List.of(CLOSED), repairState));
    data.delete(shard.key());

    data.put(new Garbage(ChunkId.of(1, 1, 1), 14, 0, List.of(4)));
    assertEquals(List.of(), StripeMonitor.emptyStripes(List.of(CLOSED), repairState));
  }

  @Test
  void healthReportsClosedStripesAndSiteFailureRisk() {
    assertEquals(List.of(), activities(new ErasureScheme(2, 2)));
    assertEquals(
        List.of(NoticeCode.STRIPES_NEED_SITE),
        activities(new ErasureScheme(3, 1)).stream().map(HealthNotice::code).toList());

    List<HealthNotice> closed =
        new ErasureCodingReport(new RootGroupSnapshot(1, stateWith(CLOSED))).activities();
    assertEquals(1, closed.size(), closed::toString);
    assertEquals(NoticeCode.STRIPES_OBSOLETE, closed.getFirst().code());
    assertEquals(
        CLOSED.stream().map(it -> Subject.placementGroup(it.id())).toList(),
        closed.getFirst().affected());
  }

  private static List<HealthNotice> activities(ErasureScheme scheme) {
    Overlay state = stateWith(OPEN);
    Namespace demo = state.get(Namespace.key(MetadataFixture.NAMESPACE)).orElseThrow();
    state.put(demo.withErasureRule(Optional.of(new Namespace.ErasureRule(scheme, 60))));
    return new ErasureCodingReport(new RootGroupSnapshot(1, state)).activities();
  }
}
