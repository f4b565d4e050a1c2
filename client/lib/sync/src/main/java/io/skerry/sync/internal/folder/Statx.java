package io.skerry.sync.internal.folder;

import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.transfer.linux.Libc;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/// The result of `statx`. Times are nanoseconds since 1970.
///
/// @param id combines the inode number with the birth time, because inode numbers are reused
/// @param mode the type and permission bits; 0 if there is no such entry
/// @param mount the mount id; 0 before Linux 5.8
record Statx(
    long id,
    int mode,
    int links,
    int uid,
    int gid,
    long size,
    long mtime,
    long ctime,
    long device,
    long mount) {
  static final Statx ABSENT = new Statx(0, 0, 0, 0, 0, 0, 0, 0, 0, 0);
  static final long SECOND = 1_000_000_000;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_BTIME = 0x800;
  private static final int STATX_MNT_ID = 0x1000;
  static final int MASK = STATX_BASIC_STATS | STATX_BTIME | STATX_MNT_ID;
  private static final int CLOCK_REALTIME_COARSE = 5;
  private static final long CENTISECOND = SECOND / 100;
  private static final long MAX_WAIT = 3 * SECOND;

  static Statx parse(byte[] statx) {
    ByteBuffer in = ByteBuffer.wrap(statx).order(ByteOrder.nativeOrder());
    long birth = (in.getInt(0) & STATX_BTIME) == 0 ? 0 : time(in, 80);
    return new Statx(
        mix(in.getLong(32), birth),
        in.getChar(28),
        in.getInt(16),
        in.getInt(20),
        in.getInt(24),
        in.getLong(40),
        time(in, 112),
        time(in, 96),
        in.getLong(136),
        (in.getInt(0) & STATX_MNT_ID) == 0 ? 0 : in.getLong(144));
  }

  private static long time(ByteBuffer in, int offset) {
    long limit = Long.MAX_VALUE / SECOND - 1;
    return Math.max(-limit, Math.min(limit, in.getLong(offset))) * SECOND + in.getInt(offset + 8);
  }

  private static long mix(long first, long second) {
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

  boolean isSameInode(Statx other) {
    return id == other.id && device == other.device;
  }

  /// Returns the entry of a regular file. The stamp includes the mtime, which reveals a write in
  /// the same clock tick as a rename, and on file systems without a ctime.
  Entry toFile() {
    return Entry.file(id, mix(mtime, ctime), size, new Attributes(mode & 0777, mtime, ""));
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
    long[] now = new long[2];
    Libc.clock_gettime(CLOCK_REALTIME_COARSE, now); // The clock that file systems use.
    long remaining = ctime + granularity() - (now[0] * SECOND + now[1]);
    return remaining >= 0 && remaining < MAX_WAIT;
  }

  /// Returns whether a write at about the time of the last change would have changed the mtime.
  boolean hasDistinctMtime() {
    return Math.abs(ctime - mtime) > granularity() + 2 * CENTISECOND;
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
