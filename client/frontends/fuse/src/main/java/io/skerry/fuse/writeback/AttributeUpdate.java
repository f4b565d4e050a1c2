package io.skerry.fuse.writeback;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// A partial update of an inode's attributes. Empty values are left unchanged.
///
/// @param mode permission bits, within 07777
public record AttributeUpdate(
    OptionalInt mode,
    OptionalInt uid,
    OptionalInt gid,
    Optional<Instant> atime,
    Optional<Instant> mtime) {
  /// Returns an update of the permission bits alone.
  public static AttributeUpdate ofMode(int mode) {
    return new AttributeUpdate(
        OptionalInt.of(mode),
        OptionalInt.empty(),
        OptionalInt.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
