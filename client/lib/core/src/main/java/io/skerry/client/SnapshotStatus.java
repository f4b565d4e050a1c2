package io.skerry.client;

import static io.skerry.proto.annotation.JsonFormat.TEXT;

import io.skerry.proto.annotation.JsonAs;
import io.skerry.proto.types.SnapshotSource;
import java.time.Instant;
import java.util.Optional;

/// Describes a snapshot. Immutable and thread-safe.
///
/// @param namespace the name of its namespace, without a slash
/// @param generation identifies it in the namespace across renames; later snapshots have higher
///   ones
/// @param creator the principal that created it, such as `user/alice`
/// @param lockedUntil the end of its lock; empty if it is not locked
/// @param schedule what took it automatically; empty if retention does not apply to it
/// @param lastInode files with a higher [FileStatus#inode] were created after the snapshot
public record SnapshotStatus(
    String namespace,
    String name,
    long generation,
    Instant created,
    String creator,
    Optional<Instant> lockedUntil,
    Optional<SnapshotSource> schedule,
    @JsonAs(TEXT) long lastInode) {
  /// Returns the path of its read-only root directory.
  public String path() {
    return '/' + namespace + "/.snapshots/" + name;
  }
}
