package io.skerry.sync.internal.folder;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import java.io.InterruptedIOException;
import java.util.function.LongSupplier;

/// The status of an entry. Times are nanoseconds since 1970.
///
/// @param id identifies the inode. Unless `isUnix`, it is the creation time, which is not unique.
/// @param stamp includes the mtime besides the ctime, which reveals a write in the same clock tick
///   as a rename
/// @param mode the type and permission bits; 0 if there is no such entry
/// @param mount the mount id; 0 if unknown
/// @param clock returns a time that no later change can precede
/// @param isUnix whether the system has inodes and a ctime; otherwise `ctime` is the mtime
record Stat(
    long id,
    long stamp,
    int mode,
    int links,
    int uid,
    int gid,
    long size,
    long mtime,
    long ctime,
    long device,
    long mount,
    LongSupplier clock,
    boolean isUnix) {
  static final Stat ABSENT = new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, () -> 0, true);
  static final long SECOND = 1_000_000_000;

  private static final long CENTISECOND = SECOND / 100;
  private static final long MAX_WAIT = 3 * SECOND;

  /// Converts a time, limited to the range of a `long`.
  static long nanos(long seconds, long fraction) {
    long limit = Long.MAX_VALUE / SECOND - 1;
    return Math.max(-limit, Math.min(limit, seconds)) * SECOND + fraction;
  }

  static long mix(long first, long second) {
    return first * 0x9e3779b97f4a7c15L + second;
  }

  boolean exists() {
    return mode != 0;
  }

  boolean isFile() {
    return (mode & 0170000) == 0100000;
  }

  boolean isDirectory() {
    return (mode & 0170000) == 0040000;
  }

  boolean isLink() {
    return (mode & 0170000) == 0120000;
  }

  /// Returns whether an entry is a file in the same version as `expected`.
  boolean isVersion(Entry expected) {
    return isFile() && Entry.file(id, stamp, size, Attributes.NONE).sameVersion(expected);
  }

  boolean isSameInode(Stat other) {
    return id == other.id && device == other.device;
  }

  /// Returns whether the file system appears to store whole seconds.
  boolean isCoarse() {
    return ctime % SECOND == 0;
  }

  /// Returns how many nanoseconds apart two changes with equal timestamps may be, beyond one tick.
  private long granularity() {
    if (isCoarse()) {
      return 2 * SECOND;
    }
    return ctime % CENTISECOND == 0 ? CENTISECOND : 0;
  }

  /// Returns whether a write at this moment could leave the ctime unchanged.
  boolean isRacy() {
    long remaining = ctime + granularity() - clock.getAsLong();
    return remaining >= 0 && remaining < MAX_WAIT;
  }

  /// Returns whether a write at about the time of the last change would have changed the mtime.
  boolean hasDistinctMtime() {
    return isUnix
        ? Math.abs(ctime - mtime) > granularity() + 2 * CENTISECOND
        : Math.abs(clock.getAsLong() - mtime) > 60 * SECOND;
  }

  /// Waits, for three seconds at most, until any further write changes the ctime.
  void awaitStable() throws InterruptedIOException {
    long start = System.nanoTime();
    try {
      while (isRacy() && System.nanoTime() - start < MAX_WAIT) {
        Thread.sleep(isCoarse() ? 50 : 1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }
}
