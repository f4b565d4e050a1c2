package io.skerry.metadata.raft.lease;

/// The fields of a vote request that matter to the lease rules.
///
/// @param preVote whether this is a pre-vote
/// @param leadershipTransfer whether the leader of the previous term asked the candidate to take
///   over
public record VoteRequest(long term, boolean preVote, boolean leadershipTransfer) {}
