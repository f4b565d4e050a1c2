package io.skerry.metadata.raft;

/// The number of reads that a replica has served, by read mode.
///
/// @param lease served immediately under the leader lease
/// @param leaseWait served under the lease after waiting for committed entries to be applied
/// @param readIndex served after a quorum confirmed the leader
/// @param stale served immediately within the caller's staleness bound
public record ReadCounts(long lease, long leaseWait, long readIndex, long stale) {}
