package io.skerry.client.spi;

import io.skerry.client.FileStatus;

/// File attributes with a lease for caching them outside the client.
///
/// @param status the attributes
/// @param untilNanos the {@link System#nanoTime} at which the lease expires; in the past if they
///   must not be cached
public record LeasedStatus(FileStatus status, long untilNanos) {}
