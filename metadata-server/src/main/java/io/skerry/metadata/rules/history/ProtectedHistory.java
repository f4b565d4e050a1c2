package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.TrashedInode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.PurgeRights;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import java.time.Duration;

/// For seven days, a trash entry or file version gives way to no write but its owner's.
public final class ProtectedHistory {
  /// Ends an error message about a lack of space.
  public static final String ADVICE =
      "what other users own, wrote or deleted is kept for seven days; to free space, see skerry"
          + " trash empty and skerry version purge -r";

  private static final long AGE_NANOS = Duration.ofDays(7).toNanos();

  private ProtectedHistory() {}

  /// Returns the time before which history is no longer protected.
  public static long limit(long nowNanos) {
    return nowNanos - AGE_NANOS;
  }

  /// Returns whether a version that is not permanent may make room for a user's write.
  public static boolean givesWay(FileVersion version, int uid, long nowNanos) {
    return version.createdNanos() < limit(nowNanos) || version.author() == uid;
  }

  /// Returns whether a trash entry may make room for the caller's write. A recent one must have
  /// been deleted by the caller, and contain only the caller's files.
  ///
  /// @throws RejectedException RETRY while a large tree is being read
  public static boolean givesWay(
      StateReader state, TrashedInode entry, Caller caller, long nowNanos)
      throws RejectedException {
    return entry.removedNanos() < limit(nowNanos)
        || (entry.uid() == caller.uid()
            && new PurgeRights(state, caller, entry.namespace())
                .ownsAll(
                    state.get(Inode.key(entry.namespace(), entry.inode())).orElseThrow(),
                    /* history= */ false));
  }
}
