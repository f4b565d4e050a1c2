package io.skerry.proto.types;

import java.time.Instant;

/// A snapshot that belongs to a mirror link. Immutable and thread-safe.
///
/// @param sourceTime when the source took it
public record MirrorRecoveryPoint(String snapshot, Instant sourceTime) {}
