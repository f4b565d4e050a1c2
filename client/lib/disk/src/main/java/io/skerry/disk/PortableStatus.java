package io.skerry.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;

/// Reads a [Stat] through `java.nio.file`.
final class PortableStatus {
  private static final int MAX_NAME_BYTES = 255;
  private static final String UNIX_ATTRIBUTES =
      "unix:mode,ino,dev,nlink,uid,gid,size,ctime,lastAccessTime,lastModifiedTime,creationTime,"
          + "isDirectory,isRegularFile,isSymbolicLink";

  private PortableStatus() {}

  /// Returns [Stat#ABSENT] if there is no such entry.
  ///
  /// @param label the path below the root
  static Stat find(Path path, boolean follow, String label) throws IOException {
    LinkOption[] options =
        follow ? new LinkOption[0] : new LinkOption[] {LinkOption.NOFOLLOW_LINKS};
    try {
      return PortableFiles.isUnix(path)
          ? ofUnix(Files.readAttributes(path, UNIX_ATTRIBUTES, options))
          : ofBasic(Files.readAttributes(path, BasicFileAttributes.class, options), label);
    } catch (NoSuchFileException e) {
      return Stat.ABSENT;
    } catch (FileSystemException e) {
      if (String.valueOf(path.getFileName()).getBytes(UTF_8).length > MAX_NAME_BYTES) {
        return Stat.ABSENT;
      }
      throw e;
    }
  }

  private static Stat ofUnix(Map<String, Object> values) {
    int mode = number(values, "mode").intValue();
    if ((mode & Stat.TYPE) == 0) {
      mode |=
          type(
              Boolean.TRUE.equals(values.get("isSymbolicLink")),
              Boolean.TRUE.equals(values.get("isDirectory")),
              Boolean.TRUE.equals(values.get("isRegularFile")));
    }
    return new Stat(
        Stat.Origin.UNIX,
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
        /* mount= */ 0,
        /* mayHaveHoles= */ false,
        /* pathHash= */ 0);
  }

  private static Number number(Map<String, Object> values, String name) {
    return (Number) Objects.requireNonNull(values.get(name));
  }

  private static Instant time(Map<String, Object> values, String name) {
    return ((FileTime) Objects.requireNonNull(values.get(name))).toInstant();
  }

  private static Stat ofBasic(BasicFileAttributes basic, String label) {
    // Windows reports a junction as a directory and as "other". It must not be entered.
    int type =
        basic.isOther()
            ? Stat.SOCKET
            : type(basic.isSymbolicLink(), basic.isDirectory(), basic.isRegularFile());
    Instant mtime = basic.lastModifiedTime().toInstant();
    return new Stat(
        Stat.Origin.BASIC,
        type | Stat.usualMode(type == Stat.DIRECTORY),
        /* inode= */ 0,
        /* device= */ 0,
        /* links= */ 1,
        Stat.NO_ID,
        Stat.NO_ID,
        basic.size(),
        /* special= */ 0,
        basic.lastAccessTime().toInstant(),
        mtime,
        /* ctime= */ mtime,
        basic.creationTime().toInstant(),
        /* mount= */ 0,
        /* mayHaveHoles= */ false,
        label.hashCode());
  }

  private static int type(boolean link, boolean directory, boolean regular) {
    if (link) {
      return Stat.LINK;
    }
    if (directory) {
      return Stat.DIRECTORY;
    }
    return regular ? Stat.REGULAR : Stat.SOCKET;
  }
}
