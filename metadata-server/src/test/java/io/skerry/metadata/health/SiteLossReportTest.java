package io.skerry.metadata.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.state.Overlay;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Storage nodes 2 and 4 are at site a, 1 and 3 at site b. A voter's name starts with its site.
class SiteLossReportTest {
  private static final List<String> SPREAD = List.of("a1", "b1", "c1");
  private final Overlay state = new Overlay(new MetadataFixture().store());

  private List<String> warnings(List<String> root, List<String> data) {
    Stream.concat(root.stream(), data.stream())
        .forEach(it ->
            state.put(
                new Peer(
                    it, new Node.Location(it.substring(0, 1), "r"), it, it, Peer.State.SERVING)));
    return new SiteLossReport(new RootGroupSnapshot(1, state), List.of(root, data))
        .warnings().stream()
            .map(it -> it.code().tag(it.description().substring(0, it.description().indexOf(':'))))
            .toList();
  }

  @Test
  void warnsOfSiteWithAtLeastHalfOfTheVoters() {
    assertEquals(List.of(), warnings(SPREAD, SPREAD));
    assertEquals(
        List.of("losing site a would stop the cluster [site-loss-stops-quorum]"),
        warnings(List.of("a1", "a2", "b1", "c1"), SPREAD));
    assertEquals(
        List.of("losing site b would stop /demo [site-loss-stops-quorum]"),
        warnings(SPREAD, List.of("a1", "b1", "b2")));
  }

  @Test
  void warnsIfEveryPlacementGroupNeedsTheSite() {
    state.put(new PlacementGroup(2, 2, List.of(1, 3, 4)));
    assertEquals(
        List.of("losing site b would stop writes to /demo [site-loss-stops-writes]"),
        warnings(SPREAD, SPREAD));
  }

  @Test
  void asynchronousReplicasDoNotCount() {
    state.put(new PlacementGroup(2, 2, List.of(1, 3, 4)));
    state.put(new RootGroupSnapshot(1, state).namespaces().getFirst().withAsyncSites(List.of("b")));
    assertTrue(
        warnings(SPREAD, SPREAD)
            .contains("losing site a would stop writes to /demo [site-loss-stops-writes]"));
  }

  @Test
  void singleSiteHasNoWarning() {
    state.delete(Node.key(1));
    state.delete(Node.key(3));
    assertEquals(List.of(), warnings(List.of("a1"), List.of("a1")));
  }
}
