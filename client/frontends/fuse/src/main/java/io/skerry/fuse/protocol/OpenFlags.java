package io.skerry.fuse.protocol;

/// Linux open(2) flags, and the `FOPEN_*` flags of an OPEN reply.
public final class OpenFlags {
  public static final int ACCESS_MODE = 3;
  public static final int READ_ONLY = 0;
  public static final int WRITE_ONLY = 1;
  public static final int EXCLUSIVE = 0200;
  public static final int TRUNCATE = 01000;
  public static final int APPEND = 02000;

  /// `FMODE_EXEC`: the kernel is opening the file to execute it.
  public static final int EXECUTE = 040;

  /// O_DSYNC, which O_SYNC includes.
  static final int SYNC = 010000;

  /// O_DIRECT on x86 and on ARM. On each, the other bit is O_DIRECTORY, which is never set on a
  /// write.
  static final int O_DIRECT = 040000 | 0200000;

  /// Reply flag: reads and writes bypass the page cache.
  public static final int FOPEN_DIRECT_IO = 1;

  /// Reply flag: cached pages are still valid.
  public static final int FOPEN_KEEP_CACHE = 2;

  private OpenFlags() {}
}
