package io.skerry.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// Attributes to set atomically with a data commit. They apply only if the caller owns the file.
/// Empty values leave the attribute to the server.
///
/// @param mode permission bits, within 07777
/// @param atime access time
/// @param mtime modification time
public record CommitAttributes(OptionalInt mode, Optional<Instant> atime, Optional<Instant> mtime) {
  /// Sets no attributes.
  public static final CommitAttributes NONE = ofTimes(Optional.empty(), Optional.empty());

  /// Returns attributes that set only timestamps.
  public static CommitAttributes ofTimes(Optional<Instant> atime, Optional<Instant> mtime) {
    return new CommitAttributes(OptionalInt.empty(), atime, mtime);
  }

  /// Returns whether `status` has every attribute that is set here.
  public boolean matches(FileStatus status) {
    return (mode.isEmpty() || mode.getAsInt() == status.mode())
        && atime.filter(time -> !time.equals(status.atime())).isEmpty()
        && mtime.filter(time -> !time.equals(status.mtime())).isEmpty();
  }
}
