package io.skerry.fuse.protocol;

/// How a file is opened: flags of open(2) on Linux, and those of the answer.
public final class OpenFlags {
  public static final int ACCESS = 3;
  public static final int READ_ONLY = 0;
  public static final int WRITE_ONLY = 1;
  public static final int EXCLUSIVE = 0200;
  public static final int TRUNCATE = 01000;
  public static final int APPEND = 02000;

  /// By the kernel, to run it.
  public static final int EXECUTE = 040;

  /// O_DSYNC, which is a part of O_SYNC.
  static final int SYNC = 010000;

  /// O_DIRECT of x86 and of ARM. What is not that on a machine is O_DIRECTORY there, which no file
  /// is written with.
  static final int UNCACHED = 040000 | 0200000;

  /// In the answer: reads and writes pass by the kernel's cache.
  public static final int DIRECT = 1;

  /// In the answer: what the kernel has of the content is still right.
  public static final int KEEP_PAGES = 2;

  private OpenFlags() {}
}
