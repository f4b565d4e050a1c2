package io.skerry.metadata.raft.lease;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/// When a follower whose leader has fallen silent stands for election: as soon as the voters are
/// free, but one after the other, so that they do not split their votes (ADR 0085). Each tries a
/// few times, since the others may have heard the leader up to a heartbeat later.
///
/// @param election the election timeout
/// @param rank of the follower; 0 stands first
public record StaggeredElectionTimeout(Duration election, int rank) {
  private static final int TRIES = 3;

  /// From one try to the next, in parts of the election timeout: half a heartbeat.
  private static final int TRY_PARTS = 10;

  /// Raft notes a message of the leader a moment after the transport.
  private static final int MARGIN_PARTS = 50;

  /// The place of a voter among those that are left. It differs from group to group, so that not
  /// all groups of a dead server go to the same one.
  ///
  /// @param silent address of the leader; empty if none was known
  public static int rank(int group, List<String> voters, String silent, String self) {
    List<String> left = new ArrayList<>(voters);
    left.remove(silent);
    Collections.sort(left);
    Collections.rotate(left, group);
    return Math.max(0, left.indexOf(self));
  }

  /// Whether it is this follower's turn, or has been.
  ///
  /// @param silence since it has heard of a leader
  public boolean begun(Duration silence) {
    return silence.compareTo(at(0)) >= 0;
  }

  /// How long until the next try; empty when all are over, and chance has to decide.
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
