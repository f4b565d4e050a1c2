package io.skerry.sync.internal.folder;

import static io.skerry.transfer.linux.Libc.cString;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.jna.Platform;
import io.skerry.sync.internal.endpoint.Chunker;
import io.skerry.sync.internal.endpoint.Digest;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// An open file or directory. Methods that take a name act on an entry of this directory and never
/// follow a symbolic link. Thread-safe, except for [#children] and [#close].
final class Descriptor implements AutoCloseable {
  /// The largest useful size of one read or write.
  static final int BUFFER_BYTES = 128 << 10;

  static final int SYNC_FILE_RANGE_WRITE = 2;
  static final int SEEK_DATA = 3;

  private static final int SEEK_HOLE = 4;
  private static final ThreadLocal<ByteBuffer> READ_BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_BYTES));
  private static final boolean ARM_FLAGS = Platform.isARM() || Platform.isPPC();
  private static final int O_DIRECTORY = ARM_FLAGS ? 040000 : 0200000;
  private static final int O_NOFOLLOW = ARM_FLAGS ? 0100000 : 0400000;
  private static final int O_RDWR = 2;
  private static final int O_CREAT = 0100;
  private static final int O_EXCL = 0200;
  private static final int AT_REMOVEDIR = 0x200;
  private static final int AT_NO_AUTOMOUNT = 0x800;
  private static final int AT_EMPTY_PATH = 0x1000;
  private static final int RENAME_NOREPLACE = 1;
  private static final int RENAME_EXCHANGE = 2;
  private static final int RESOLVE_NO_XDEV = 1;
  private static final int RESOLVE_NO_SYMLINKS = 4;
  private static final int RESOLVE_BENEATH = 8;
  private static final int F_SETSIG = 10;
  private static final int F_SETLEASE = 1024;
  private static final int F_DUPFD_CLOEXEC = 1030;
  private static final int F_RDLCK = 0;
  private static final int F_UNLCK = 2;
  private static final int SIGURG = 23;
  private static final int DT_UNKNOWN = 0;
  private static final int DT_DIR = 4;
  private static final long UTIME_NOW = (1L << 30) - 1;

  /// A directory entry. Unless it is `valid` UTF-8, `name` is an escaped form.
  record Child(String name, boolean valid, boolean maybeDirectory) {}

  private final String path;
  private volatile int number;

  /// Takes the result of a call that returns a descriptor. `path` appears in error messages.
  Descriptor(int result, String path) throws ErrnoException {
    if (result < 0) {
      throw new ErrnoException(path);
    }
    this.number = result;
    this.path = path;
  }

  /// Opens a directory by path, following links.
  static Descriptor openRoot(Path root) throws ErrnoException {
    // Only the URI exposes the bytes of a path in every locale.
    String escaped = root.toUri().getRawPath().replace("+", "%2B");
    byte[] bytes = (URLDecoder.decode(escaped, ISO_8859_1) + '\0').getBytes(ISO_8859_1);
    int result = Libc.open(bytes, O_DIRECTORY | Libc.O_CLOEXEC);
    return new Descriptor(result, result < 0 ? root.toString() : "");
  }

  int number() {
    return number;
  }

  String pathOf(String name) {
    return name.isEmpty() || name.equals(".") ? path : TreePath.child(path, name);
  }

  private long check(long result, String name) throws ErrnoException {
    if (result < 0) {
      throw new ErrnoException(pathOf(name));
    }
    return result;
  }

  /// Returns false if the file system lacks the function that returned `result`.
  private boolean checkSupported(long result, String name) throws ErrnoException {
    if (result < 0) {
      ErrnoException failure = new ErrnoException(pathOf(name));
      if (!failure.isUnsupported()) {
        throw failure;
      }
    }
    return result >= 0;
  }

  private Descriptor openAt(String name, int flags) throws ErrnoException {
    String child = pathOf(name);
    int always = O_NOFOLLOW | Libc.O_CLOEXEC | Libc.O_NONBLOCK;
    return new Descriptor(Libc.openat(number, cString(name), flags | always, 0600), child);
  }

  Descriptor open(String name) throws ErrnoException {
    return openAt(name, 0);
  }

  Descriptor openDirectory(String name) throws ErrnoException {
    return openAt(name, O_DIRECTORY);
  }

  /// Opens a directory at any depth below this one in one call, following no link and crossing no
  /// mount point in any component. Returns empty on any failure, also if the kernel lacks the call.
  Optional<Descriptor> tryOpenBeneath(String directory) throws ErrnoException {
    int resolve = RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH;
    int result = Libc.openat2(number, cString(directory), O_DIRECTORY | Libc.O_CLOEXEC, resolve);
    return result < 0 ? Optional.empty() : Optional.of(new Descriptor(result, pathOf(directory)));
  }

  Descriptor create(String name) throws ErrnoException {
    return openAt(name, O_RDWR | O_CREAT | O_EXCL);
  }

  Descriptor openOrCreate(String name) throws ErrnoException {
    return openAt(name, O_RDWR | O_CREAT);
  }

  Descriptor openOrCreateDirectory(String name) throws ErrnoException {
    if (Libc.mkdirat(number, cString(name), 0700) < 0 && Libc.errno() != Libc.EEXIST) {
      throw new ErrnoException(pathOf(name));
    }
    return openDirectory(name);
  }

  Descriptor duplicate() throws ErrnoException {
    return new Descriptor(Libc.fcntl(number, F_DUPFD_CLOEXEC, 0), path);
  }

  Statx status() throws ErrnoException {
    return status("");
  }

  Statx status(String name) throws ErrnoException {
    byte[] result = new byte[256];
    int flags = Libc.AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT;
    if (Libc.statx(number, cString(name), flags, Statx.MASK, result) == 0) {
      return Statx.parse(result);
    }
    int errno = Libc.errno();
    if (errno == Libc.ENOENT || errno == Libc.ENAMETOOLONG) {
      return Statx.ABSENT;
    }
    throw new ErrnoException(pathOf(name));
  }

  List<Child> children() throws ErrnoException {
    check(Libc.lseek(number, 0, 0), "");
    List<Child> children = new ArrayList<>();
    byte[] bytes = new byte[8192];
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    for (long end; (end = check(Libc.getdents(number, bytes), "")) > 0; ) {
      for (int at = 0; at < end; at += in.getChar(at + 16)) {
        byte[] raw = FileNames.untilNul(bytes, at + 19);
        Optional<String> decoded = FileNames.decode(raw);
        String name = decoded.isPresent() ? decoded.get() : FileNames.escape(raw);
        int type = bytes[at + 18];
        if (TreePath.isValidName(name)) {
          children.add(new Child(name, decoded.isPresent(), type == DT_DIR || type == DT_UNKNOWN));
        }
      }
    }
    return children;
  }

  List<String> names() throws ErrnoException {
    try (Descriptor own = openDirectory(".")) {
      return own.children().stream().filter(Child::valid).map(Child::name).toList();
    }
  }

  byte[] readLink(String name) throws ErrnoException {
    byte[] target = new byte[4096];
    long length = check(Libc.readlinkat(number, cString(name), target, target.length), name);
    return Arrays.copyOf(target, (int) length);
  }

  void makeLink(String name, String target) throws ErrnoException {
    check(Libc.symlinkat(cString(target), number, cString(name)), name);
  }

  void makeDirectory(String name, int mode) throws ErrnoException {
    check(Libc.mkdirat(number, cString(name), mode), name);
  }

  void removeDirectory(String name) throws ErrnoException {
    check(Libc.unlinkat(number, cString(name), AT_REMOVEDIR), name);
  }

  /// Removes a file or link if it exists.
  void remove(String name) throws ErrnoException {
    if (Libc.unlinkat(number, cString(name), 0) < 0 && Libc.errno() != Libc.ENOENT) {
      throw new ErrnoException(pathOf(name));
    }
  }

  private int renameAt(String name, Descriptor target, String to, int flags) {
    return Libc.renameat2(number, cString(name), target.number, cString(to), flags);
  }

  /// Renames an entry, replacing `to`.
  void rename(String name, Descriptor target, String to) throws ErrnoException {
    target.check(renameAt(name, target, to, 0), to);
  }

  /// Swaps two entries atomically, or returns false if the file system cannot.
  boolean exchange(String name, Descriptor target, String to) throws ErrnoException {
    return target.checkSupported(renameAt(name, target, to, RENAME_EXCHANGE), to);
  }

  /// Renames an entry, or returns false if `to` exists.
  ///
  /// @param isPrivate whether no other process replaces `name`, so that linking and unlinking is a
  ///   safe substitute for `RENAME_NOREPLACE`
  boolean renameIfAbsent(String name, Descriptor target, String to, boolean isPrivate)
      throws ErrnoException {
    int result = renameAt(name, target, to, RENAME_NOREPLACE);
    if (result < 0 && Libc.errno() == Libc.EEXIST) {
      return false;
    }
    if (target.checkSupported(result, to)) {
      return true;
    }
    if (isPrivate && Libc.linkat(number, cString(name), target.number, cString(to), 0) == 0) {
      remove(name);
      return true;
    }
    if (target.status(to).exists()) {
      return false;
    }
    rename(name, target, to);
    return true;
  }

  /// Reads `length` bytes, or fewer at the end of the file.
  byte[] read(long position, int length) throws ErrnoException {
    byte[] bytes = new byte[length];
    for (int done = 0; done < length; ) {
      byte[] rest = done == 0 ? bytes : new byte[length - done];
      int count = (int) check(Libc.pread(number, rest, rest.length, position + done), "");
      if (count == 0) {
        return Arrays.copyOf(bytes, done);
      }
      if (done > 0) {
        System.arraycopy(rest, 0, bytes, done, count);
      }
      done += count;
    }
    return bytes;
  }

  /// Like [#read(long, int)], into an array. Returns the number of bytes read.
  int read(long position, byte[] target, int index, int length) throws ErrnoException {
    if (length < BUFFER_BYTES) {
      byte[] bytes = read(position, length);
      System.arraycopy(bytes, 0, target, index, bytes.length);
      return bytes.length;
    }
    ByteBuffer buffer = READ_BUFFER.get();
    for (int done = 0; done < length; ) {
      int wanted = Math.min(length - done, BUFFER_BYTES);
      int count = (int) check(Libc.pread(number, buffer, wanted, position + done), "");
      if (count == 0) {
        return done;
      }
      buffer.get(0, target, index + done, count);
      done += count;
    }
    return length;
  }

  /// Copies a byte range in the kernel to beyond the end of `target`, and starts its write-back.
  /// Holes remain holes, and a final one does not extend `target`.
  ///
  /// @return false if that is unsupported or has failed; a part may have been copied
  boolean copyTo(Descriptor target, long from, long to, long length) {
    for (long at = from, limit = from + length; at < limit; ) {
      long data = Libc.lseek(number, at, SEEK_DATA);
      if (data < 0) {
        return Libc.errno() == Libc.ENXIO;
      }
      if (data >= limit) {
        break;
      }
      long wanted = Math.min(limit, Libc.lseek(number, data, SEEK_HOLE)) - data;
      long position = to + data - from;
      long count =
          Libc.copy_file_range(
              number,
              new long[] {data},
              target.number,
              new long[] {position},
              Math.max(0, wanted),
              0);
      if (count <= 0) {
        return false;
      }
      Libc.sync_file_range(target.number, position, count, SYNC_FILE_RANGE_WRITE);
      at = data + count;
    }
    return true;
  }

  byte[] readAll() throws ErrnoException {
    return read(0, Math.toIntExact(status().size()));
  }

  void write(long position, byte[] bytes) throws ErrnoException {
    for (int done = 0; done < bytes.length; ) {
      byte[] rest = done == 0 ? bytes : Arrays.copyOfRange(bytes, done, bytes.length);
      done += (int) check(Libc.pwrite(number, rest, rest.length, position + done), "");
    }
  }

  /// Returns the content digest of this file.
  Digest digest() throws IOException {
    Chunker chunker = new Chunker();
    long size = status().size();
    for (long at = 0; at < size; at += BUFFER_BYTES) {
      if (at > 0 && Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      chunker.write(read(at, (int) Math.min(BUFFER_BYTES, size - at)));
    }
    return chunker.finish().fingerprint();
  }

  void truncate(long size) throws ErrnoException {
    check(Libc.ftruncate(number, size), "");
  }

  /// Sets the mode, unless the file system has no modes or the file belongs to another user.
  void setMode(int mode) throws ErrnoException {
    int result = Libc.fchmod(number, mode & 07777);
    if (result < 0 && Libc.errno() != Libc.EPERM) {
      checkSupported(result, "");
    }
  }

  /// Sets the mtime in nanoseconds, under the conditions of [#setMode].
  void setMtime(long mtime) throws ErrnoException {
    // Some FUSE file systems ignore a request that omits the atime.
    long[] times = {
      0, UTIME_NOW, Math.floorDiv(mtime, Statx.SECOND), Math.floorMod(mtime, Statx.SECOND)
    };
    int result = Libc.futimens(number, times);
    if (result < 0 && Libc.errno() != Libc.EPERM) {
      checkSupported(result, "");
    }
  }

  /// Returns whether any process is known to have a file open for writing.
  boolean hasWriter(String name) throws ErrnoException {
    try (Descriptor file = open(name)) {
      return file.hasWriter();
    }
  }

  /// Like [#hasWriter(String)], for this file, which must be open only for reading.
  boolean hasWriter() throws ErrnoException {
    // By default, a broken lease raises SIGIO, which would end the process. SIGURG is ignored.
    if (Libc.fcntl(number, F_SETSIG, SIGURG) < 0) {
      return false;
    }
    if (Libc.fcntl(number, F_SETLEASE, F_RDLCK) < 0) {
      return Libc.errno() == Libc.EAGAIN && !isRemote();
    }
    check(Libc.fcntl(number, F_SETLEASE, F_UNLCK), "");
    return false;
  }

  /// Returns whether this is on FUSE, NFS, SMB or 9P, where leases and `syncfs` are unreliable.
  boolean isRemote() throws ErrnoException {
    return Set.of(0x65735546, 0x6969, 0xff534d42, 0xfe534d42, 0x01021997).contains(fileSystem());
  }

  /// Returns whether this is on ext4, XFS, Btrfs or F2FS. They keep a ctime, and also set it when a
  /// page that has been written back is written again through a memory mapping.
  boolean recordsEveryWrite() throws ErrnoException {
    return Set.of(0xef53, 0x58465342, 0x9123683e, 0xf2f52010).contains(fileSystem());
  }

  private int fileSystem() throws ErrnoException {
    long[] statfs = new long[16];
    check(Libc.fstatfs(number, statfs), "");
    return (int) statfs[0];
  }

  void sync() throws ErrnoException {
    checkSupported(Libc.fsync(number), "");
  }

  void syncFileSystem() throws ErrnoException {
    check(Libc.syncfs(number), "");
  }

  @Override
  public synchronized void close() {
    int open = number;
    number = -1;
    if (open >= 0) {
      Libc.close(open);
    }
  }
}
