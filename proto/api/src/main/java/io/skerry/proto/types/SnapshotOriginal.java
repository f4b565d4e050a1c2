package io.skerry.proto.types;

import java.nio.charset.StandardCharsets;

/// A manual or scheduled snapshot of a mirror's primary. Immutable and thread-safe.
///
/// @param createdNanos since the epoch; identifies it across renames and clusters
/// @param schedule the label of its [SnapshotSource]; empty for a manual one
/// @param lockedUntilMillis since the epoch; 0 if it is not locked
public record SnapshotOriginal(
    String name, long createdNanos, String schedule, long lockedUntilMillis) {
  /// Returns the name of the copy if the replica has its own snapshot with the original's name.
  public String alternativeName() {
    String suffix = "-copy-" + Long.toString(createdNanos, Character.MAX_RADIX);
    return name.getBytes(StandardCharsets.UTF_8).length + suffix.length() <= Name.MAX_BYTES
        ? name + suffix
        : "snapshot" + suffix;
  }

  /// Returns whether a snapshot at either side is this one or its copy.
  public boolean matches(String otherName, long otherCreatedNanos) {
    return createdNanos == otherCreatedNanos
        && (name.equals(otherName) || alternativeName().equals(otherName));
  }
}
