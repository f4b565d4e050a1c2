package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Decides when a follower campaigns after losing contact with the leader. Followers campaign as
/// soon as the lease rules allow, but one after another to avoid split votes (ADR 0003). Each makes
/// several attempts, because the last leader contact of other voters may be up to one heartbeat
/// later.
///
/// @param electionTimeout the Raft election timeout
/// @param rank the follower's position in the order; 0 campaigns first
public record StaggeredElectionTimeout(Duration electionTimeout, int rank) {
  private static final int ATTEMPTS = 3;

  /// Attempts are a tenth of the election timeout apart, which is half a heartbeat interval.
  private static final int ATTEMPT_INTERVAL_DIVISOR = 10;

  /// Margin for the delay between the transport and JRaft recording a leader's message.
  private static final int MARGIN_DIVISOR = 50;

  /// Returns a voter's rank among the remaining voters. The order varies by group, so that the
  /// groups led by a failed server are spread over the others.
  ///
  /// @param failedLeader the address of the unresponsive leader, or empty if none was known
  public static int rank(int group, List<String> voters, String failedLeader, String self) {
    List<String> remaining = new ArrayList<>(voters);
    remaining.remove(failedLeader);
    Collections.sort(remaining);
    Collections.rotate(remaining, group);
    return Math.max(0, remaining.indexOf(self));
  }

  /// Returns whether this follower's first attempt is due.
  ///
  /// @param sinceContact time since the last leader contact
  public boolean isDue(Duration sinceContact) {
    return sinceContact.compareTo(attemptTime(0)) >= 0;
  }

  /// Returns the delay until the next attempt, or empty if none is left and randomized timeouts
  /// apply.
  public Optional<Duration> nextDelay(Duration sinceContact) {
    for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
      if (attemptTime(attempt).compareTo(sinceContact) > 0) {
        return Optional.of(attemptTime(attempt).minus(sinceContact));
      }
    }
    return Optional.empty();
  }

  private Duration attemptTime(int attempt) {
    Duration stagger =
        electionTimeout
            .dividedBy(ATTEMPT_INTERVAL_DIVISOR)
            .multipliedBy((long) rank * ATTEMPTS + attempt);
    return electionTimeout.plus(electionTimeout.dividedBy(MARGIN_DIVISOR)).plus(stagger);
  }
}
