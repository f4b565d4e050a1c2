package io.skerry.provision;

/// The part that a new metadata server takes in elections.
public enum RaftRole {
  VOTER,
  /// Replicates the metadata but does not vote.
  LEARNER,
  /// Votes but never stays leader.
  TIE_BREAKER
}
