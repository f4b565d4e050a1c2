package io.skerry.client.stats;

import java.util.Optional;

/// What a client's content cache was good for; all 0 if there is none.
///
/// @param hitBytes sealed bytes that were read from it
/// @param missedBytes of those that could be there and were not
/// @param problem why nothing could be kept lately; files are read even so
public record ContentCacheStatistics(long hitBytes, long missedBytes, Optional<String> problem) {}
