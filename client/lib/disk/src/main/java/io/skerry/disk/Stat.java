package io.skerry.disk;

import static java.time.Instant.EPOCH;

import java.io.InterruptedIOException;
import java.time.Duration;
import java.time.Instant;

/// The status of a local file, as in `struct stat`.
///
/// Sync stores [#id] and [#stamp]. If their values change, it hashes every file again.
///
/// @param mode the type and permission bits; 0 if there is no such entry
/// @param special `major << 32 | minor` of a device file; 0 if unknown
/// @param btime the creation time; see [Origin]
/// @param mount the mount ID; 0 if unknown
/// @param mayHaveHoles whether the file is known to occupy less space than its size
/// @param pathHash the hash code of the path below the root, for [Origin#BASIC]
public record Stat(
    Origin origin,
    int mode,
    long inode,
    long device,
    int links,
    int uid,
    int gid,
    long size,
    long special,
    Instant atime,
    Instant mtime,
    Instant ctime,
    Instant btime,
    long mount,
    boolean mayHaveHoles,
    int pathHash) {
  /// The interface that has reported a status, which decides what it contains.
  public enum Origin {
    /// The Linux system call. An unknown `btime` is the epoch.
    STATX,
    /// Java's attributes on Unix. An unknown `btime` is the mtime.
    UNIX,
    /// Only the type, the size and three times. The mode is the [usual][#usualMode] one, the ctime
    /// is the mtime, and the inode and device are 0.
    BASIC
  }

  public static final Stat ABSENT =
      new Stat(Origin.UNIX, 0, 0, 0, 0, 0, 0, 0, 0, EPOCH, EPOCH, EPOCH, EPOCH, 0, false, 0);

  /// The bits of a mode that hold the type.
  public static final int TYPE = 0170000;

  static final int DIRECTORY = 0040000;
  static final int REGULAR = 0100000;
  static final int LINK = 0120000;

  /// Also stands for types that Unix lacks, such as a junction on Windows.
  static final int SOCKET = 0140000;

  /// The user and group ID on a system that has none.
  public static final int NO_ID = -1;

  /// In nanoseconds.
  public static final long SECOND = 1_000_000_000;

  private static final long CENTISECOND = SECOND / 100;
  private static final long MAX_WAIT = 3 * SECOND;

  /// The clocks of file systems lag by up to one timer tick, which is 16 ms on Windows.
  private static final Duration TICK = Duration.ofMillis(20);

  /// Returns the permission bits that an entry has on a disk without modes.
  public static int usualMode(boolean directory) {
    return directory ? 0755 : 0644;
  }

  /// Converts a time, limited to the range of a `long`.
  private static long nanos(Instant time) {
    long limit = Long.MAX_VALUE / SECOND - 1;
    return Math.clamp(time.getEpochSecond(), -limit, limit) * SECOND + time.getNano();
  }

  /// Combines two values into a hash.
  public static long mix(long first, long second) {
    return first * 0x9e3779b97f4a7c15L + second;
  }

  /// Identifies the inode. Unless [#isUnix], it is the creation time, which is not unique.
  public long id() {
    return switch (origin) {
      case STATX -> mix(inode, nanos(btime)); // Inode numbers are reused.
      case UNIX -> inode;
      case BASIC -> nanos(btime);
    };
  }

  /// Changes with the file. It includes the mtime besides the ctime, which reveals a write in the
  /// same clock tick as a rename. Without a ctime, the path shows a rename.
  public long stamp() {
    return mix(mtimeNanos(), isUnix() ? ctimeNanos() : pathHash);
  }

  /// Returns the mtime in nanoseconds since 1970.
  public long mtimeNanos() {
    return nanos(mtime);
  }

  /// Returns the ctime in nanoseconds since 1970.
  public long ctimeNanos() {
    return nanos(ctime);
  }

  /// Returns whether the system has inodes, owners, modes and a ctime.
  public boolean isUnix() {
    return origin != Origin.BASIC;
  }

  /// Returns a time that no later change can precede.
  private long clock() {
    return nanos(origin == Origin.STATX ? LinuxStatus.coarseTime() : Instant.now().minus(TICK));
  }

  public boolean exists() {
    return mode != 0;
  }

  public boolean isFile() {
    return (mode & TYPE) == REGULAR;
  }

  public boolean isDirectory() {
    return (mode & TYPE) == DIRECTORY;
  }

  public boolean isLink() {
    return (mode & TYPE) == LINK;
  }

  public boolean isSameInode(Stat other) {
    return id() == other.id() && device == other.device;
  }

  /// Returns whether the file system appears to store whole seconds.
  public boolean isCoarse() {
    return ctimeNanos() % SECOND == 0;
  }

  /// Returns how many nanoseconds apart two changes with equal timestamps may be, beyond one tick.
  private long granularity() {
    if (isCoarse()) {
      return 2 * SECOND;
    }
    return ctimeNanos() % CENTISECOND == 0 ? CENTISECOND : 0;
  }

  /// Returns whether a write at this moment could leave the ctime unchanged.
  public boolean isRacy() {
    long remaining = ctimeNanos() + granularity() - clock();
    return remaining >= 0 && remaining < MAX_WAIT;
  }

  /// Returns whether a write at about the time of the last change would have changed the mtime.
  public boolean hasDistinctMtime() {
    return isUnix()
        ? Math.abs(ctimeNanos() - mtimeNanos()) > granularity() + 2 * CENTISECOND
        : Math.abs(clock() - mtimeNanos()) > 60 * SECOND;
  }

  /// Waits, for three seconds at most, until any further write changes the ctime.
  public void awaitStable() throws InterruptedIOException {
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
