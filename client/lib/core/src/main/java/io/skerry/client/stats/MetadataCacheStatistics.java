package io.skerry.client.stats;

/// Counters of the metadata cache; all zero if it is disabled.
///
/// @param hits requests served from the cache
/// @param misses requests sent to a server
/// @param followerReads misses served by a follower at the client's site
/// @param recalls delegation recalls received
public record MetadataCacheStatistics(long hits, long misses, long followerReads, long recalls) {}
