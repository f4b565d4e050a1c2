package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.security.AvailableMasterKeys;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Which clock is the wrong one, and who should not lead.
class ClockSkewDetectorTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final Node.Space ROOM = new Node.Space(100, 10);
  private static final Node.Space NO_ROOM = new Node.Space(100, 0);

  @Test
  void oneThatDiffersFromTheLeaderAndTheOthersIsWrong() {
    assertEquals(40, ClockSkewDetector.referenceSkewMillis(List.of(0L, 40L, HOUR), 3));
    assertEquals(-30, ClockSkewDetector.referenceSkewMillis(List.of(0L, -HOUR, -30L), 3));
  }

  @Test
  void theLeaderIsWrongIfMostAgreeOnAnotherTime() {
    assertEquals(HOUR, ClockSkewDetector.referenceSkewMillis(List.of(0L, HOUR + 20, HOUR), 3));
    assertEquals(
        -HOUR, ClockSkewDetector.referenceSkewMillis(List.of(0L, -HOUR, -HOUR, -HOUR, 0L), 5));
  }

  @Test
  void theLeaderIsBelievedWhileTooFewAreKnownToOutvoteIt() {
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(0L), 3));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(0L, HOUR), 3));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(-HOUR, 0L), 2));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(), 1));
  }

  @Test
  void whoShouldNotLead() {
    assertEquals(Set.of("a:1"), unfit(voter("a", ROOM, 0), voter("b", ROOM, HOUR), of("c", HOUR)));
    assertEquals(Set.of("c:1"), unfit(voter("a", ROOM, 0), voter("b", ROOM, 5), of("c", HOUR)));
    assertEquals(Set.of("b:1"), unfit(voter("a", ROOM, 0), voter("b", NO_ROOM, 0), unknown("c")));
    assertEquals(Set.of(), unfit(voter("a", ROOM, 0), of("b", 25_000), unknown("c")));
    HeartbeatTracker.Report damaged =
        new HeartbeatTracker.Report(
            ROOM, 0, Optional.empty(), AvailableMasterKeys.UNKNOWN, "group 1: rotten", "", 1);
    assertEquals(Set.of("a:1"), unfit(voter("a", Optional.of(damaged)), voter("b", ROOM, 0)));
  }

  @Test
  void amountsAreWordsForAPerson() {
    assertEquals("12 s ahead", ClockSkewDetector.format(12_900));
    assertEquals("90 s behind", ClockSkewDetector.format(-90_000));
    assertEquals("5 min 3 s ahead", ClockSkewDetector.format(303_000));
    assertEquals("3 h 0 min behind", ClockSkewDetector.format(-3 * HOUR));
    assertEquals("9 days ahead", ClockSkewDetector.format(9 * 24 * HOUR));
    assertTrue(ClockSkewDetector.exceeds(ClockSkewDetector.WARNING_SKEW, -10_001));
    assertFalse(ClockSkewDetector.exceeds(ClockSkewDetector.WARNING_SKEW, 10_000));
  }

  private static Set<String> unfit(HeartbeatTracker.Voter... voters) {
    return LeaderEligibility.ineligible(List.of(voters));
  }

  private static HeartbeatTracker.Voter of(String name, long skewMillis) {
    return voter(name, ROOM, skewMillis);
  }

  private static HeartbeatTracker.Voter voter(String name, Node.Space space, long skewMillis) {
    return voter(
        name, Optional.of(new HeartbeatTracker.Report(space, skewMillis, Optional.empty())));
  }

  private static HeartbeatTracker.Voter unknown(String name) {
    return voter(name, Optional.empty());
  }

  private static HeartbeatTracker.Voter voter(
      String name, Optional<HeartbeatTracker.Report> report) {
    Peer peer =
        new Peer(name, new Node.Location("a", "r1"), name + ":1", name + ":2", Peer.State.SERVING);
    return new HeartbeatTracker.Voter(peer, true, Duration.ZERO, report);
  }
}
