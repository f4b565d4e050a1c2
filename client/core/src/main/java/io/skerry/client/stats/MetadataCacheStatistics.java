package io.skerry.client.stats;

/// What a client's memory for metadata was good for; all 0 if it keeps nothing.
///
/// @param hits questions answered from memory
/// @param misses questions that went to the service
/// @param nearby those of them that a server at the client's own site answered, which was no leader
/// @param recalls requests of the service to forget something
public record MetadataCacheStatistics(long hits, long misses, long nearby, long recalls) {}
