package io.skerry.client.spi;

import io.skerry.client.FileStatus;

/// A status, and until when it may be given again without asking for it.
///
/// @param untilNanos of {@link System#nanoTime}; a moment that has passed if it may not
public record LeasedStatus(FileStatus status, long untilNanos) {}
