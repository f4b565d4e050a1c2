package io.skerry.fuse.ops;

import io.skerry.client.CommitAttributes;
import io.skerry.fuse.protocol.Operation.SetAttributes;
import io.skerry.fuse.protocol.Operation.TimeChange;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// The timestamps requested by SETATTR.
///
/// @param now whether both are `UTIME_NOW`, which requires only write permission
record TimestampUpdate(Optional<Instant> atime, Optional<Instant> mtime, boolean now) {
  static TimestampUpdate of(SetAttributes wanted) {
    boolean now =
        wanted.atime().filter(TimestampUpdate::present).isPresent()
            && wanted.mtime().filter(TimestampUpdate::present).isPresent();
    return new TimestampUpdate(instant(wanted.atime()), instant(wanted.mtime()), now);
  }

  private static boolean present(TimeChange change) {
    return change.instant().isEmpty();
  }

  private static Optional<Instant> instant(Optional<TimeChange> change) {
    return change.map(wanted -> wanted.instant().orElseGet(Instant::now));
  }

  boolean none() {
    return atime.isEmpty() && mtime.isEmpty();
  }

  /// Returns the attributes that can be set as part of a commit. Omits the timestamps if both must
  /// come from the cluster's clock.
  CommitAttributes given(OptionalInt mode) {
    return now
        ? new CommitAttributes(mode, Optional.empty(), Optional.empty())
        : new CommitAttributes(mode, atime, mtime);
  }
}
