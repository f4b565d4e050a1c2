package io.skerry.proto.types;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import java.time.Instant;

/// A snapshot that belongs to a mirror link. Immutable and thread-safe.
///
/// @param sourceTime when the source took it
/// @param sourceFeed the position of the source's change feed at that time
public record MirrorRecoveryPoint(String snapshot, Instant sourceTime, FeedPosition sourceFeed) {
  /// A position in the change feed of a namespace. The snapshot has all changes up to `sequence`,
  /// and none that a client can first observe after it has seen a higher one.
  ///
  /// @param cluster the cluster ID; empty if the position is unknown
  /// @param incarnation changes when the cluster is restored from a backup
  public record FeedPosition(String cluster, @JsonAs(TEXT) long incarnation, long sequence) {}

  /// Creates a recovery point whose feed position is unknown.
  public MirrorRecoveryPoint(String snapshot, Instant sourceTime) {
    this(snapshot, sourceTime, new FeedPosition("", 0, 0));
  }

  /// Returns the same point for a snapshot with another name.
  public MirrorRecoveryPoint withSnapshot(String name) {
    return new MirrorRecoveryPoint(name, sourceTime, sourceFeed);
  }
}
