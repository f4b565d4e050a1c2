package io.skerry.metadata.raft.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class PingTrackerTest {
  private static final List<String> OTHERS = List.of("b", "c");
  private static final List<String> VOTERS = List.of("a", "b", "c");
  private final PingTracker tracker = new PingTracker();

  private PeerReachability after(int rounds, Map<String, Boolean> responses) {
    for (int i = 0; i < rounds; i++) {
      var _ = tracker.startRound(OTHERS);
      responses.forEach(tracker::onResponse);
    }
    return tracker.reachability();
  }

  @Test
  void reachabilityIsUnknownForSomeRoundsAfterChange() {
    Map<String, Boolean> both = Map.of("b", true, "c", true);
    assertEquals(new PeerReachability(Set.of("b", "c"), Set.of()), after(4, both));
    assertEquals(new PeerReachability(Set.of("b"), Set.of()), after(3, Map.of("b", true)));
    assertEquals(Set.of("c"), tracker.unresponsivePeers());
    assertEquals(new PeerReachability(Set.of("b"), Set.of("c")), after(3, Map.of("b", true)));
    assertEquals(new PeerReachability(Set.of("b"), Set.of()), after(3, both));
  }

  @Test
  void oneWayLinkCountsAsUnreachable() {
    assertEquals(
        new PeerReachability(Set.of("b"), Set.of("c")), after(4, Map.of("b", true, "c", false)));
    assertFalse(tracker.isUnreachableFromMajority(VOTERS));
    assertEquals(Set.of("b", "c"), after(4, Map.of("b", false, "c", false)).unreachable());
    assertTrue(tracker.isUnreachableFromMajority(VOTERS));
    assertEquals(Set.of("b", "c"), after(6, Map.of("c", false)).unreachable());
    assertFalse(tracker.isUnreachableFromMajority(VOTERS), "no other server could be elected");
  }

  @Test
  void learnersArePingedUntilRemoved() {
    tracker.setExtraPeers(List.of("d"));
    assertEquals(Set.of("b", "c", "d"), after(6, Map.of()).unreachable());
    tracker.setExtraPeers(List.of());
    assertEquals(Set.of("b", "c"), after(1, Map.of()).unreachable());
  }
}
