package io.skerry.fuse.ops;

import io.skerry.client.CommitAttributes;
import io.skerry.client.Timestamps;
import io.skerry.fuse.protocol.Operation.SetAttributes;
import io.skerry.fuse.protocol.Operation.TimeChange;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// The timestamps requested by SETATTR.
///
/// @param now whether both are `UTIME_NOW`, which requires only write permission
record TimestampUpdate(Optional<Instant> atime, Optional<Instant> mtime, boolean now) {
  static TimestampUpdate of(SetAttributes requested) {
    boolean now =
        requested.atime().filter(TimestampUpdate::isNow).isPresent()
            && requested.mtime().filter(TimestampUpdate::isNow).isPresent();
    return new TimestampUpdate(instant(requested.atime()), instant(requested.mtime()), now);
  }

  private static boolean isNow(TimeChange change) {
    return change.instant().isEmpty();
  }

  private static Optional<Instant> instant(Optional<TimeChange> change) {
    return change.map(
        requested -> requested.instant().map(Timestamps::clamp).orElseGet(Instant::now));
  }

  boolean isEmpty() {
    return atime.isEmpty() && mtime.isEmpty();
  }

  /// Returns the attributes that can be set as part of a commit. Omits the timestamps if both must
  /// come from the cluster's clock.
  CommitAttributes toCommitAttributes(OptionalInt mode) {
    return now
        ? new CommitAttributes(mode, Optional.empty(), Optional.empty())
        : new CommitAttributes(mode, atime, mtime);
  }
}
