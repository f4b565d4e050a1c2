package io.skerry.metadata.raft.lease;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/// The timing rules of leader leases. A follower does not vote for one election timeout after
/// contact with a leader. A leader whose message a quorum has acknowledged can therefore assume
/// that it is the only leader for half an election timeout from the send time.
///
/// @param electionNanos the election timeout
public record LeaseRules(long electionNanos) {
  private static final int LEASE_DIVISOR = 2;
  private static final int DRIFT_DIVISOR = 10;

  public LeaseRules {
    if (electionNanos <= 0) {
      throw new IllegalArgumentException(
          "election timeout must be positive: " + electionNanos + " ns");
    }
  }

  public static LeaseRules ofElectionMillis(long millis) {
    return new LeaseRules(TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /// Returns half the election timeout. The other half is a margin for clock drift.
  long leaseNanos() {
    return electionNanos / LEASE_DIVISOR;
  }

  /// Returns the minimum time between the end of a leader lease and an election that is not a
  /// leadership transfer, less 10% for clock drift.
  long gapNanos() {
    long gap = electionNanos - leaseNanos();
    return gap - gap / DRIFT_DIVISOR;
  }

  /// Returns whether the leader may serve reads locally.
  ///
  /// @param voters number of voters, including the leader
  /// @param acknowledged for each other voter, the send time of the latest message it acknowledged
  ///   in this term
  boolean isLeaseValid(int voters, Collection<ClockReading> acknowledged, ClockReading now) {
    long validAcks = acknowledged.stream().filter(sent -> isAckValid(sent, now)).count();
    return validAcks + 1 >= voters / 2 + 1;
  }

  private boolean isAckValid(ClockReading sent, ClockReading now) {
    return now.since(sent) < leaseNanos() && now.driftSince(sent) <= leaseNanos() / DRIFT_DIVISOR;
  }

  /// Returns whether a server may vote or request votes.
  ///
  /// @param lastContact the time of the last leader contact or, after a restart, the start time
  boolean mayVote(ClockReading lastContact, ClockReading now) {
    return now.since(lastContact) >= electionNanos;
  }
}
