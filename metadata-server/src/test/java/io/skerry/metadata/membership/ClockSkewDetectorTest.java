package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.security.AvailableMasterKeys;
import io.skerry.proto.types.FormatLevel;
import io.skerry.proto.types.Release;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/// Tests the choice of the reference clock and the resulting leader eligibility.
class ClockSkewDetectorTest {
  private static final long HOUR = Duration.ofHours(1).toMillis();
  private static final Node.Space HAS_SPACE = new Node.Space(100, 10);
  private static final Node.Space FULL = new Node.Space(100, 0);

  @Test
  void singleOutlierIsSkewed() {
    assertEquals(40, ClockSkewDetector.referenceSkewMillis(List.of(0L, 40L, HOUR), 3));
    assertEquals(-30, ClockSkewDetector.referenceSkewMillis(List.of(0L, -HOUR, -30L), 3));
  }

  @Test
  void leaderIsSkewedIfMajorityAgreesOnAnotherTime() {
    assertEquals(HOUR, ClockSkewDetector.referenceSkewMillis(List.of(0L, HOUR + 20, HOUR), 3));
    assertEquals(
        -HOUR, ClockSkewDetector.referenceSkewMillis(List.of(0L, -HOUR, -HOUR, -HOUR, 0L), 5));
  }

  @Test
  void leaderIsTheReferenceWithoutOpposingMajority() {
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(0L), 3));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(0L, HOUR), 3));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(-HOUR, 0L), 2));
    assertEquals(0, ClockSkewDetector.referenceSkewMillis(List.of(), 1));
  }

  @Test
  void skewedFullOrCorruptServersAreIneligible() {
    assertEquals(
        Set.of("a:1"),
        ineligible(voter("a", HAS_SPACE, 0), voter("b", HAS_SPACE, HOUR), skewed("c", HOUR)));
    assertEquals(
        Set.of("c:1"),
        ineligible(voter("a", HAS_SPACE, 0), voter("b", HAS_SPACE, 5), skewed("c", HOUR)));
    assertEquals(
        Set.of("b:1"), ineligible(voter("a", HAS_SPACE, 0), voter("b", FULL, 0), unknown("c")));
    assertEquals(Set.of(), ineligible(voter("a", HAS_SPACE, 0), skewed("b", 25_000), unknown("c")));
    HeartbeatTracker.Report corrupt =
        new HeartbeatTracker.Report(
            HAS_SPACE,
            0,
            Optional.empty(),
            AvailableMasterKeys.UNKNOWN,
            "group 1: corrupt",
            "",
            1,
            "0.1.0");
    assertEquals(
        Set.of("a:1"), ineligible(voter("a", Optional.of(corrupt)), voter("b", HAS_SPACE, 0)));
  }

  @Test
  void formatsSkewAndAppliesWarningThreshold() {
    assertEquals("12 s ahead", ClockSkewDetector.format(12_900));
    assertEquals("90 s behind", ClockSkewDetector.format(-90_000));
    assertEquals("5 min 3 s ahead", ClockSkewDetector.format(303_000));
    assertEquals("3 h 0 min behind", ClockSkewDetector.format(-3 * HOUR));
    assertEquals("9 days ahead", ClockSkewDetector.format(9 * 24 * HOUR));
    assertTrue(ClockSkewDetector.exceeds(ClockSkewDetector.WARNING_SKEW, -10_001));
    assertFalse(ClockSkewDetector.exceeds(ClockSkewDetector.WARNING_SKEW, 10_000));
  }

  private static Set<String> ineligible(HeartbeatTracker.Voter... voters) {
    return LeaderEligibility.ineligible(List.of(voters));
  }

  private static HeartbeatTracker.Voter skewed(String name, long skewMillis) {
    return voter(name, HAS_SPACE, skewMillis);
  }

  private static HeartbeatTracker.Voter voter(String name, Node.Space space, long skewMillis) {
    return voter(
        name,
        Optional.of(
            new HeartbeatTracker.Report(
                space,
                skewMillis,
                Optional.empty(),
                AvailableMasterKeys.UNKNOWN,
                "",
                "",
                FormatLevel.INITIAL,
                Release.version())));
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
