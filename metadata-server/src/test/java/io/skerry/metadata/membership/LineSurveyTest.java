package io.skerry.metadata.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.raft.transport.PeerReach;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LineSurveyTest {
  private static final List<String> ALL = List.of("a", "b", "c");
  private static final PeerReach MISSES_B = new PeerReach(Set.of("c"), Set.of("b"));
  private static final LineSurvey BROKEN =
      new LineSurvey(Map.of("a", MISSES_B, "c", new PeerReach(Set.of("a", "b"), Set.of())));

  @Test
  void neitherEndOfABrokenLineLeads() {
    assertEquals(List.of("b"), BROKEN.beyond("a"));
    assertEquals(List.of("a", "b"), BROKEN.badlyConnected(ALL, ALL));
  }

  @Test
  void unlessTheThirdCannot() {
    assertEquals(List.of("b"), BROKEN.badlyConnected(ALL, List.of("a", "b")));
  }

  @Test
  void aDeadServerIsNotHeldAgainstWhoMissesItFirst() {
    LineSurvey survey =
        new LineSurvey(Map.of("a", MISSES_B, "c", new PeerReach(Set.of("a"), Set.of())));
    assertEquals(List.of("b"), survey.badlyConnected(ALL, ALL));
  }
}
