package io.skerry.metadata.raft.lease;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class StaggeredElectionTimeoutTest {
  private static final Duration ELECTION = Duration.ofSeconds(1);
  private static final int HEARTBEAT_MILLIS = 200;
  private static final List<String> VOTERS = List.of("c:1", "a:1", "b:1");

  /// After how many milliseconds of silence a follower tries.
  private static List<Long> tries(int rank) {
    StaggeredElectionTimeout turns = new StaggeredElectionTimeout(ELECTION, rank);
    List<Long> tries = new ArrayList<>();
    Duration silence = Duration.ZERO;
    for (Optional<Duration> next = turns.nextDelay(silence);
        next.isPresent();
        next = turns.nextDelay(silence)) {
      silence = silence.plus(next.get());
      assertTrue(turns.isDue(silence));
      tries.add(silence.toMillis());
    }
    assertFalse(turns.isDue(Duration.ofMillis(tries.getFirst() - 1)));
    return tries;
  }

  @Test
  void theFirstFindsTheSecondFreeWellBeforeThatOneStands() {
    assertEquals(List.of(1_020L, 1_120L, 1_220L), tries(0));
    for (long later = -HEARTBEAT_MILLIS; later <= HEARTBEAT_MILLIS; later++) {
      long free = later + ELECTION.toMillis();
      long asked = tries(0).stream().filter(at -> at >= free).findFirst().orElseThrow();
      assertTrue(later + tries(1).getFirst() - asked >= 100, "heard " + later + " ms later");
    }
  }

  @Test
  void thoseWhoAreLeftAgreeOnTheirOrderWhichDiffersBetweenGroups() {
    assertEquals(0, StaggeredElectionTimeout.rank(0, VOTERS, "a:1", "b:1"));
    assertEquals(1, StaggeredElectionTimeout.rank(0, VOTERS.reversed(), "a:1", "c:1"));
    assertEquals(1, StaggeredElectionTimeout.rank(1, VOTERS, "a:1", "b:1"));
    assertEquals(0, StaggeredElectionTimeout.rank(1, VOTERS.reversed(), "a:1", "c:1"));
  }
}
