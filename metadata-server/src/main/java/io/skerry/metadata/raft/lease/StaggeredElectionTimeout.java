package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// Decides when a follower campaigns after losing contact with the leader. Followers campaign as
/// soon as the lease rules allow, but one after another to avoid split votes (ADR 0085). Each makes
/// several attempts, because the last leader contact of other voters may be up to one heartbeat
/// later.
///
/// @param electionTimeout the Raft election timeout
/// @param rank the follower's position in the order; 0 campaigns first
public record StaggeredElectionTimeout(Duration election, int rank) {
  private static final int TRIES = 3;

  /// Attempts are a tenth of the election timeout apart, which is half a heartbeat interval.
  private static final int TRY_PARTS = 10;

  /// Margin for the delay between the transport and JRaft recording a leader's message.
  private static final int MARGIN_PARTS = 50;

  /// Returns a voter's rank among the remaining voters. The order varies by group, so that the
  /// groups led by a failed server are spread over the others.
  ///
  /// @param failedLeader the address of the unresponsive leader, or empty if none was known
  public static int rank(int group, List<String> voters, String silent, String self) {
    List<String> left = new ArrayList<>(voters);
    left.remove(silent);
    Collections.sort(left);
    Collections.rotate(left, group);
    return Math.max(0, left.indexOf(self));
  }

  /// Returns whether this follower's first attempt is due.
  ///
  /// @param sinceContact time since the last leader contact
  public boolean begun(Duration silence) {
    return silence.compareTo(at(0)) >= 0;
  }

  /// Returns the delay until the next attempt, or empty if none is left and randomized timeouts
  /// apply.
  public Optional<Duration> next(Duration silence) {
    for (int attempt = 0; attempt < TRIES; attempt++) {
      if (at(attempt).compareTo(silence) > 0) {
        return Optional.of(at(attempt).minus(silence));
      }
    }
    return Optional.empty();
  }

  private Duration at(int attempt) {
    Duration before = election.dividedBy(TRY_PARTS).multipliedBy((long) rank * TRIES + attempt);
    return election.plus(election.dividedBy(MARGIN_PARTS)).plus(before);
  }
}
