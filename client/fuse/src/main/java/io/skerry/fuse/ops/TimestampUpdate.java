package io.skerry.fuse.ops;

import io.skerry.client.CommitAttributes;
import io.skerry.fuse.protocol.Operation.SetAttributes;
import io.skerry.fuse.protocol.Operation.TimeChange;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalInt;

/// The times that a caller wants a file to have.
///
/// @param now whether both are the present time, which everybody may set who may write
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

  /// What can be given to a file with its content; the present time is the cluster's to tell.
  CommitAttributes given(OptionalInt mode) {
    return now
        ? new CommitAttributes(mode, Optional.empty(), Optional.empty())
        : new CommitAttributes(mode, atime, mtime);
  }
}
