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

  /// Returns the times of a follower's election attempts, in milliseconds since its last leader
  /// contact.
  private static List<Long> attemptTimes(int rank) {
    StaggeredElectionTimeout timeout = new StaggeredElectionTimeout(ELECTION, rank);
    List<Long> attempts = new ArrayList<>();
    Duration elapsed = Duration.ZERO;
    for (Optional<Duration> next = timeout.nextDelay(elapsed);
        next.isPresent();
        next = timeout.nextDelay(elapsed)) {
      elapsed = elapsed.plus(next.get());
      assertTrue(timeout.isDue(elapsed));
      attempts.add(elapsed.toMillis());
    }
    assertFalse(timeout.isDue(Duration.ofMillis(attempts.getFirst() - 1)));
    return attempts;
  }

  @Test
  void firstFollowerCanWinBeforeSecondCampaigns() {
    assertEquals(List.of(1_020L, 1_120L, 1_220L), attemptTimes(0));
    for (long offset = -HEARTBEAT_MILLIS; offset <= HEARTBEAT_MILLIS; offset++) {
      long canVoteAt = offset + ELECTION.toMillis();
      long requestedAt =
          attemptTimes(0).stream().filter(at -> at >= canVoteAt).findFirst().orElseThrow();
      assertTrue(
          offset + attemptTimes(1).getFirst() - requestedAt >= 100,
          "the second follower's last heartbeat arrived " + offset + " ms later");
    }
  }

  @Test
  void followersAgreeOnRanksThatVaryByGroup() {
    assertEquals(0, StaggeredElectionTimeout.rank(0, VOTERS, "a:1", "b:1"));
    assertEquals(1, StaggeredElectionTimeout.rank(0, VOTERS.reversed(), "a:1", "c:1"));
    assertEquals(1, StaggeredElectionTimeout.rank(1, VOTERS, "a:1", "b:1"));
    assertEquals(0, StaggeredElectionTimeout.rank(1, VOTERS.reversed(), "a:1", "c:1"));
  }
}
