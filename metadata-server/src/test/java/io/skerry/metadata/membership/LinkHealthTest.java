package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.raft.transport.PeerReachability;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LinkHealthTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final PeerReachability B_UNREACHABLE =
      new PeerReachability(Set.of("c"), Set.of("b"));
  private static final LinkHealth BROKEN =
      new LinkHealth(
          Map.of("a", B_UNREACHABLE, "c", new PeerReachability(Set.of("a", "b"), Set.of())));

  @Test
  void bothEndsOfFailedLinkAreIneligible() {
    assertEquals(List.of("b"), BROKEN.unreachableFrom("a"));
    assertEquals(List.of("a", "b"), BROKEN.badlyConnected(ALL, ALL));
  }

  @Test
  void oneEndStaysEligibleIfThirdServerIsNot() {
    assertEquals(List.of("b"), BROKEN.badlyConnected(ALL, List.of("a", "b")));
  }

  @Test
  void firstServerToDetectDeadPeerStaysEligible() {
    LinkHealth health =
        new LinkHealth(
            Map.of("a", B_UNREACHABLE, "c", new PeerReachability(Set.of("a"), Set.of())));
    assertEquals(List.of("b"), health.badlyConnected(ALL, ALL));
  }
}
