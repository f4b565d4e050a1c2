package io.skerry.transfer.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/// The status of a local file, as in `struct stat`.
///
/// @param isUnix whether the system reports more than the type, the size and the times. Otherwise
///   the mode is that of [#usualMode], the ctime is the mtime, and the inode and device are 0.
/// @param mode the type and permission bits
/// @param special `major << 32 | minor` of a device file; 0 if unknown
/// @param btime the creation time; some systems report the mtime instead
/// @param mayHaveHoles whether the file is known to occupy less space than its size
public record FileStat(
    boolean isUnix,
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
    boolean mayHaveHoles) {
  /// The bits of a mode that hold the type.
  public static final int TYPE = 0170000;

  public static final int DIRECTORY = 0040000;
  public static final int REGULAR = 0100000;
  public static final int LINK = 0120000;

  /// Also stands for types that Unix lacks, such as a junction on Windows.
  public static final int SOCKET = 0140000;

  /// The user and group ID on a system that has none.
  public static final int NO_ID = -1;

  private static final String UNIX_ATTRIBUTES =
      "unix:mode,ino,dev,nlink,uid,gid,size,ctime,lastAccessTime,lastModifiedTime,creationTime,"
          + "isDirectory,isRegularFile,isSymbolicLink";

  /// Returns whether the file system of a path reports inodes, owners and modes.
  public static boolean isUnix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  /// Returns the permission bits that an entry has on a disk without modes.
  public static int usualMode(boolean directory) {
    return directory ? 0755 : 0644;
  }

  /// Reads the status through `java.nio.file`.
  public static FileStat read(Path path, LinkOption... options) throws IOException {
    return isUnix(path)
        ? ofUnix(Files.readAttributes(path, UNIX_ATTRIBUTES, options))
        : ofBasic(Files.readAttributes(path, BasicFileAttributes.class, options));
  }

  private static FileStat ofUnix(Map<String, Object> values) {
    int mode = number(values, "mode").intValue();
    if ((mode & TYPE) == 0) {
      mode |=
          type(
              Boolean.TRUE.equals(values.get("isSymbolicLink")),
              Boolean.TRUE.equals(values.get("isDirectory")),
              Boolean.TRUE.equals(values.get("isRegularFile")));
    }
    return new FileStat(
        /* isUnix= */ true,
        mode,
        number(values, "ino").longValue(),
        number(values, "dev").longValue(),
        number(values, "nlink").intValue(),
        number(values, "uid").intValue(),
        number(values, "gid").intValue(),
        number(values, "size").longValue(),
        /* special= */ 0,
        time(values, "lastAccessTime"),
        time(values, "lastModifiedTime"),
        time(values, "ctime"),
        time(values, "creationTime"),
        /* mayHaveHoles= */ false);
  }

  private static Number number(Map<String, Object> values, String name) {
    return (Number) Objects.requireNonNull(values.get(name));
  }

  private static Instant time(Map<String, Object> values, String name) {
    return ((FileTime) Objects.requireNonNull(values.get(name))).toInstant();
  }

  private static FileStat ofBasic(BasicFileAttributes basic) {
    // Windows reports a junction as a directory and as "other". It must not be entered.
    int type =
        basic.isOther()
            ? SOCKET
            : type(basic.isSymbolicLink(), basic.isDirectory(), basic.isRegularFile());
    Instant mtime = basic.lastModifiedTime().toInstant();
    return new FileStat(
        /* isUnix= */ false,
        type | usualMode(type == DIRECTORY),
        /* inode= */ 0,
        /* device= */ 0,
        /* links= */ 1,
        NO_ID,
        NO_ID,
        basic.size(),
        /* special= */ 0,
        basic.lastAccessTime().toInstant(),
        mtime,
        /* ctime= */ mtime,
        basic.creationTime().toInstant(),
        /* mayHaveHoles= */ false);
  }

  private static int type(boolean link, boolean directory, boolean regular) {
    if (link) {
      return LINK;
    }
    if (directory) {
      return DIRECTORY;
    }
    return regular ? REGULAR : SOCKET;
  }
}
