package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.spi.PosixAcl;
import io.skerry.proto.types.FileType;
import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Reads and sets the attributes of a local file, without following a symbolic link.
final class LocalAttributes {
  private static final int MAX_XATTR_BYTES = 64 * 1024;
  private static final long UTIME_OMIT = (1L << 30) - 2;
  private static final int SET_ID = 06000;

  /// The coarsest timestamp resolution in use, that of FAT.
  private static final long RESOLUTION_SECONDS = 2;

  private final String path;
  private final byte[] file;
  private final String label;
  private final Losses losses;

  /// @param label the path to show in messages
  LocalAttributes(String path, String label, Losses losses) {
    this.path = path;
    this.file = cString(path);
    this.label = label;
    this.losses = losses;
  }

  /// Returns a mutable map of the user xattrs and the encoded ACLs.
  static Map<String, byte[]> readXattrs(String path, Losses omitted) throws IOException {
    Map<String, byte[]> xattrs = new TreeMap<>();
    byte[] file = cString(path);
    long length = Libc.llistxattr(file, new byte[1], 0);
    if (length == 0 || (length < 0 && Libc.errno() == Libc.ENOTSUP)) {
      return xattrs;
    }
    byte[] names = new byte[MAX_XATTR_BYTES];
    byte[] value = new byte[MAX_XATTR_BYTES];
    length = Libc.check(Libc.llistxattr(file, names, names.length), path);
    int start = 0;
    for (int end = 0; end < length; end++) {
      if (names[end] != 0) {
        continue;
      }
      String name = Libc.decode(names, start, end - start).orElse("whose name is not UTF-8");
      start = end + 1;
      if (name.startsWith("user.")
          || name.equals(PosixAcl.ACCESS)
          || name.equals(PosixAcl.DEFAULT)) {
        long size = Libc.check(Libc.lgetxattr(file, cString(name), value, value.length), path);
        xattrs.put(name, Arrays.copyOf(value, (int) size));
      } else if (!name.equals("security.selinux")) { // assigned by each machine's own policy
        omitted.report(path + ": extended attribute " + name + " is not copied");
      }
    }
    return xattrs;
  }

  /// Sets as many of the attributes as possible, reports the others, and returns the result.
  LocalEntry apply(FileType type, EntryAttributes attributes) throws IOException {
    // Xattrs come first because they need write permission; chown clears the setuid bit.
    attributes
        .xattrs()
        .forEach(
            (name, value) ->
                succeeded(
                    Libc.lsetxattr(file, cString(name), value, value.length, 0),
                    "extended attribute " + name));
    int mode = attributes.mode();
    if (attributes.owner().isPresent() || attributes.group().isPresent()) {
      int uid = attributes.owner().map(Integer::parseUnsignedInt).orElse(-1);
      int gid = attributes.group().map(Integer::parseUnsignedInt).orElse(-1);
      if (!succeeded(Libc.lchown(file, uid, gid), "ownership")) {
        mode &= ~SET_ID;
      }
    }
    boolean modeSet = false;
    if (type != FileType.SYMBOLIC_LINK) {
      if (type == FileType.DIRECTORY) {
        setAcl(PosixAcl.DEFAULT, attributes.defaultAcl());
      }
      if (!setAcl(PosixAcl.ACCESS, attributes.acl())) {
        mode = FileAcls.modeWithoutAcl(mode, attributes.acl());
      }
      modeSet = setMode(mode);
    }
    boolean timesSet = setTimes(attributes);
    LocalEntry result = LocalEntry.of(path);
    // Some file systems accept values that they cannot hold.
    if (modeSet && result.mode() != mode) {
      report(
          "mode " + Integer.toOctalString(mode),
          "stored as " + Integer.toOctalString(result.mode()));
    }
    Instant mtime = attributes.mtime().orElse(result.mtime());
    if (timesSet
        && Math.abs(mtime.getEpochSecond() - result.mtime().getEpochSecond())
            > RESOLUTION_SECONDS) {
      report("modification time " + mtime, "stored as " + result.mtime());
    }
    return result;
  }

  private boolean setAcl(String name, List<AclEntry> acl) {
    String kind = name.equals(PosixAcl.DEFAULT) ? "the default ACL" : "the ACL";
    if (acl.isEmpty()) {
      // Remove what the file has inherited from its directory.
      int result = Libc.lremovexattr(file, cString(name));
      return result == 0
          || Libc.errno() == Libc.ENODATA
          || Libc.errno() == Libc.ENOTSUP
          || succeeded(result, kind);
    }
    byte[] value = PosixAcl.encode(acl);
    if (succeeded(Libc.lsetxattr(file, cString(name), value, value.length, 0), kind)) {
      return true;
    }
    Libc.lremovexattr(file, cString(name));
    return false;
  }

  private boolean setMode(int mode) {
    int result = Libc.fchmodat(Libc.AT_FDCWD, file, mode, Libc.AT_SYMLINK_NOFOLLOW);
    if (result < 0 && Libc.errno() == Libc.ENOTSUP && !Files.isSymbolicLink(Path.of(path))) {
      result = Libc.fchmodat(Libc.AT_FDCWD, file, mode, 0); // glibc before 2.32
    }
    return succeeded(result, "the mode");
  }

  private boolean setTimes(EntryAttributes attributes) {
    long[] times = {
      attributes.atime().map(Instant::getEpochSecond).orElse(0L),
      attributes.atime().map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT),
      attributes.mtime().map(Instant::getEpochSecond).orElse(0L),
      attributes.mtime().map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT)
    };
    return succeeded(
        Libc.utimensat(Libc.AT_FDCWD, file, times, Libc.AT_SYMLINK_NOFOLLOW), "timestamps");
  }

  private boolean succeeded(int result, String attribute) {
    if (result < 0) {
      report(attribute, Libc.errorText());
    }
    return result >= 0;
  }

  private void report(String attribute, String reason) {
    losses.report(label + ": cannot preserve " + attribute + ": " + reason);
  }
}
