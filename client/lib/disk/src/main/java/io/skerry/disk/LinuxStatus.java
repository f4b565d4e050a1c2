package io.skerry.disk;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Instant;

/// Reads a [Stat] with `statx`, whose structure is the same on all architectures.
final class LinuxStatus {
  static final int AT_FDCWD = -100;
  static final int AT_SYMLINK_NOFOLLOW = 0x100;
  static final int AT_EMPTY_PATH = 0x1000;
  private static final int AT_NO_AUTOMOUNT = 0x800;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_BTIME = 0x800;
  private static final int STATX_MNT_ID = 0x1000;
  private static final int WANTED = STATX_BASIC_STATS | STATX_BTIME | STATX_MNT_ID;
  private static final int STATX_BYTES = 256;
  private static final int CLOCK_REALTIME_COARSE = 5;

  private LinuxStatus() {}

  /// Triggers an automount, so that a copy finds the directory that the user means.
  static Stat ofPath(Path path, boolean follow) throws DiskException {
    byte[] fields = new byte[STATX_BYTES];
    int flags = follow ? 0 : AT_SYMLINK_NOFOLLOW;
    long result = Libc.STATX.call(AT_FDCWD, path.toString(), flags, WANTED, fields);
    if (result < 0 && result != -Libc.ENOENT) {
      throw DiskException.ofResult(path.toString(), result);
    }
    return result < 0 ? Stat.ABSENT : parse(fields);
  }

  static Stat ofEntry(LinuxDescriptor directory, String name) throws DiskException {
    byte[] fields = new byte[STATX_BYTES];
    int flags = AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT;
    long result = Libc.STATX.call(directory.number(), name, flags, WANTED, fields);
    if (result < 0 && result != -Libc.ENOENT && result != -Libc.ENAMETOOLONG) {
      throw DiskException.ofResult(directory.pathOf(name), result);
    }
    return result < 0 ? Stat.ABSENT : parse(fields);
  }

  static Stat parse(byte[] statx) {
    ByteBuffer in = ByteBuffer.wrap(statx).order(ByteOrder.nativeOrder());
    int known = in.getInt(0);
    long size = in.getLong(40);
    return new Stat(
        Stat.Origin.STATX,
        /* mode= */ in.getChar(28),
        /* inode= */ in.getLong(32),
        /* device= */ in.getLong(136),
        /* links= */ in.getInt(16),
        /* uid= */ in.getInt(20),
        /* gid= */ in.getInt(24),
        size,
        /* special= */ (long) in.getInt(128) << 32 | in.getInt(132),
        /* atime= */ time(in, 64),
        /* mtime= */ time(in, 112),
        /* ctime= */ time(in, 96),
        /* btime= */ (known & STATX_BTIME) == 0 ? Instant.EPOCH : time(in, 80),
        /* mount= */ (known & STATX_MNT_ID) == 0 ? 0 : in.getLong(144),
        /* mayHaveHoles= */ in.getLong(48) * 512 < size,
        /* pathHash= */ 0);
  }

  private static Instant time(ByteBuffer in, int offset) {
    long limit = Instant.MAX.getEpochSecond() / 2;
    return Instant.ofEpochSecond(
        Math.clamp(in.getLong(offset), -limit, limit), in.getInt(offset + Long.BYTES));
  }

  /// Reads the clock that file systems use.
  static Instant coarseTime() {
    long[] now = new long[2];
    Libc.CLOCK_GETTIME.call(CLOCK_REALTIME_COARSE, now);
    return Instant.ofEpochSecond(now[0], now[1]);
  }
}
