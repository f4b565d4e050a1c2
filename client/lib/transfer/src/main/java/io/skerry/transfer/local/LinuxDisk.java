package io.skerry.transfer.local;

import static io.skerry.transfer.linux.Libc.cString;

import io.skerry.client.spi.PosixAcl;
import io.skerry.transfer.disk.DiskBackend;
import io.skerry.transfer.disk.FileNames;
import io.skerry.transfer.disk.FileStat;
import io.skerry.transfer.linux.Libc;
import io.skerry.transfer.store.Accounts;
import io.skerry.transfer.store.Creation;
import io.skerry.transfer.store.Losses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// The operations of [DiskBackend#LINUX].
final class LinuxDisk implements LocalDisk {
  private static final int RENAME_NOREPLACE = 1;
  private static final int O_PATH = 010000000;
  private static final int STATX_BYTES = 256;
  private static final int STATX_ALL = 0xfff;
  private static final int PATH_MAX = 4096;
  private static final int MAX_XATTR_BYTES = 64 * 1024;
  private static final long UTIME_OMIT = (1L << 30) - 2;

  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final boolean HAS_PROC = Files.isDirectory(DESCRIPTORS);

  // The field offsets of `struct statx`, which are the same on all architectures.
  private static final int NLINK = 16;
  private static final int UID = 20;
  private static final int GID = 24;
  private static final int MODE = 28;
  private static final int INODE = 32;
  private static final int SIZE = 40;
  private static final int BLOCKS = 48;
  private static final int ATIME = 64;
  private static final int BTIME = 80;
  private static final int CTIME = 96;
  private static final int MTIME = 112;
  private static final int RDEV = 128;
  private static final int DEV = 136;

  private static byte[] bytes(Path path) {
    return cString(path.toString());
  }

  /// Like [Libc#check], but every error has a reason.
  private static void checkAttribute(int result, Path path) throws FileSystemException {
    if (result < 0) {
      throw new FileSystemException(path.toString(), null, Libc.errorText());
    }
  }

  @Override
  public DiskBackend backend() {
    return DiskBackend.LINUX;
  }

  @Override
  public Path path(String text) {
    return Path.of(text);
  }

  @Override
  public Optional<FileStat> find(Path path, boolean follow) throws IOException {
    byte[] fields = new byte[STATX_BYTES];
    int flags = follow ? 0 : Libc.AT_SYMLINK_NOFOLLOW;
    int result = Libc.statx(Libc.AT_FDCWD, bytes(path), flags, STATX_ALL, fields);
    if (result < 0 && Libc.errno() == Libc.ENOENT) {
      return Optional.empty();
    }
    Libc.check(result, path.toString());
    ByteBuffer statx = ByteBuffer.wrap(fields).order(ByteOrder.nativeOrder());
    return Optional.of(
        new FileStat(
            /* isUnix= */ true,
            statx.getChar(MODE),
            statx.getLong(INODE),
            statx.getLong(DEV),
            statx.getInt(NLINK),
            statx.getInt(UID),
            statx.getInt(GID),
            statx.getLong(SIZE),
            (long) statx.getInt(RDEV) << 32 | statx.getInt(RDEV + 4),
            time(statx, ATIME),
            time(statx, MTIME),
            time(statx, CTIME),
            time(statx, BTIME),
            statx.getLong(BLOCKS) * 512 < statx.getLong(SIZE)));
  }

  @Override
  public DirectoryHandle openDirectory(Path path) throws IOException {
    if (!HAS_PROC) {
      return new DirectoryHandle(path, () -> {});
    }
    int number = (int) Libc.check(Libc.open(bytes(path), O_PATH | Libc.O_CLOEXEC), path.toString());
    return new DirectoryHandle(
        DESCRIPTORS.resolve(Integer.toString(number)), () -> Libc.close(number));
  }

  private static Instant time(ByteBuffer statx, int field) {
    long limit = Instant.MAX.getEpochSecond() / 2;
    long seconds = Math.max(-limit, Math.min(limit, statx.getLong(field)));
    return Instant.ofEpochSecond(seconds, statx.getInt(field + Long.BYTES));
  }

  @Override
  public Optional<String> readLink(Path path) throws IOException {
    byte[] text = new byte[PATH_MAX];
    long length = Libc.check(Libc.readlink(bytes(path), text, text.length), path.toString());
    return FileNames.decode(Arrays.copyOf(text, (int) length));
  }

  @Override
  public Map<String, byte[]> readXattrs(Path path, FileStat status, Losses omitted)
      throws IOException {
    Map<String, byte[]> xattrs = new TreeMap<>();
    byte[] file = bytes(path);
    long length = Libc.llistxattr(file, new byte[1], 0);
    if (length == 0 || (length < 0 && Libc.errno() == Libc.ENOTSUP)) {
      return xattrs;
    }
    byte[] names = new byte[MAX_XATTR_BYTES];
    byte[] value = new byte[MAX_XATTR_BYTES];
    length = Libc.check(Libc.llistxattr(file, names, names.length), path.toString());
    for (int start = 0; start < length; ) {
      byte[] raw = FileNames.untilNul(names, start);
      String name = FileNames.decode(raw).orElse("whose name is not UTF-8");
      start += raw.length + 1;
      if (name.startsWith("user.")
          || name.equals(PosixAcl.ACCESS)
          || name.equals(PosixAcl.DEFAULT)) {
        long size = Libc.lgetxattr(file, cString(name), value, value.length);
        xattrs.put(name, Arrays.copyOf(value, (int) Libc.check(size, path.toString())));
      } else if (!name.equals("security.selinux")) { // assigned by each machine's own policy
        omitted.report(path + ": extended attribute " + name + " is not copied");
      }
    }
    return xattrs;
  }

  @Override
  public void makeDirectory(Path path) throws IOException {
    Libc.check(Libc.mkdir(bytes(path), 0700), path.toString());
  }

  @Override
  public void makeSymbolicLink(Path path, String text) throws IOException {
    Libc.check(Libc.symlink(cString(text), bytes(path)), path.toString());
  }

  @Override
  public void makeHardLink(Path path, Path existing) throws IOException {
    Libc.check(Libc.link(bytes(existing), bytes(path)), path.toString());
  }

  @Override
  public void makeSpecial(Path path, Creation.Special special) throws IOException {
    int mode = LocalEntry.TYPE_BITS.getOrDefault(special.type(), 0) | 0600;
    long device = special.device();
    Libc.check(Libc.mknod(bytes(path), mode, device >>> 32, device & 0xffffffffL), path.toString());
  }

  @Override
  public void rename(Path from, Path to, boolean replace) throws IOException {
    int flags = replace ? 0 : RENAME_NOREPLACE;
    int result = Libc.renameat2(Libc.AT_FDCWD, bytes(from), Libc.AT_FDCWD, bytes(to), flags);
    if (result < 0 && !replace && Libc.errno() == Libc.EINVAL) {
      Files.move(from, to); // NFS lacks the flag, so check and rename in two steps
    } else {
      Libc.check(result, to.toString());
    }
  }

  @Override
  public void setXattr(Path path, String name, byte[] value) throws IOException {
    checkAttribute(Libc.lsetxattr(bytes(path), cString(name), value, value.length, 0), path);
  }

  @Override
  public void removeXattr(Path path, String name) throws IOException {
    int result = Libc.lremovexattr(bytes(path), cString(name));
    if (result < 0 && Libc.errno() != Libc.ENODATA && Libc.errno() != Libc.ENOTSUP) {
      checkAttribute(result, path);
    }
  }

  @Override
  public void setOwners(Path path, int uid, int gid) throws IOException {
    checkAttribute(Libc.lchown(bytes(path), uid, gid), path);
  }

  @Override
  public void setMode(Path path, int mode) throws IOException {
    int result = Libc.fchmodat(Libc.AT_FDCWD, bytes(path), mode, Libc.AT_SYMLINK_NOFOLLOW);
    if (result < 0 && Libc.errno() == Libc.ENOTSUP && !Files.isSymbolicLink(path)) {
      result = Libc.fchmodat(Libc.AT_FDCWD, bytes(path), mode, 0); // glibc before 2.32
    }
    checkAttribute(result, path);
  }

  @Override
  public void setTimes(Path path, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    long[] times = {
      atime.map(Instant::getEpochSecond).orElse(0L),
      atime.map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT),
      mtime.map(Instant::getEpochSecond).orElse(0L),
      mtime.map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT)
    };
    checkAttribute(
        Libc.utimensat(Libc.AT_FDCWD, bytes(path), times, Libc.AT_SYMLINK_NOFOLLOW), path);
  }

  @Override
  public int userId() {
    return Libc.geteuid();
  }

  @Override
  public Accounts users() {
    return LocalAccounts.USERS;
  }

  @Override
  public Accounts groups() {
    return LocalAccounts.GROUPS;
  }
}
