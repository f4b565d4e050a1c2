package io.skerry.client;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// Attributes that a file gets with a commit of its content, in one step, if the caller owns it.
/// What is empty is left to the service.
///
/// @param mode permission bits, 07777
public record CommitAttributes(OptionalInt mode, Optional<Instant> atime, Optional<Instant> mtime) {
  public static final CommitAttributes NONE = ofTimes(Optional.empty(), Optional.empty());

  public static CommitAttributes ofTimes(Optional<Instant> atime, Optional<Instant> mtime) {
    return new CommitAttributes(OptionalInt.empty(), atime, mtime);
  }

  /// Whether a file has them all.
  public boolean in(FileStatus status) {
    return (mode.isEmpty() || mode.getAsInt() == status.mode())
        && atime.filter(time -> !time.equals(status.atime())).isEmpty()
        && mtime.filter(time -> !time.equals(status.mtime())).isEmpty();
  }
}
