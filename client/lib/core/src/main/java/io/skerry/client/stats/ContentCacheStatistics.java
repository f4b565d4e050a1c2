package io.skerry.client.stats;

import java.util.Optional;

/// Counters of the on-disk content cache; all zero if it is disabled.
///
/// @param hitBytes ciphertext bytes served from the cache
/// @param missedBytes cacheable bytes that were not in the cache
/// @param problem the most recent cache I/O error, if unresolved; reads still succeed
public record ContentCacheStatistics(long hitBytes, long missedBytes, Optional<String> problem) {}
