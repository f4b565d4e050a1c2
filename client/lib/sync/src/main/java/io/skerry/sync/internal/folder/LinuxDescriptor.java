package io.skerry.sync.internal.folder;

import static io.skerry.transfer.linux.Libc.cString;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.jna.Platform;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.sync.internal.folder.DiskException.Kind;
import io.skerry.transfer.disk.FileNames;
import io.skerry.transfer.linux.Libc;
import java.io.IOException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// A Linux file descriptor. All operations are relative to it, so that renaming an ancestor, or
/// replacing it with a link, cannot redirect them.
final class LinuxDescriptor implements Descriptor {
  private static final int SYNC_FILE_RANGE_WRITE = 2;
  private static final int SEEK_DATA = 3;
  private static final int SEEK_HOLE = 4;
  private static final ThreadLocal<ByteBuffer> READ_BUFFER =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(BUFFER_BYTES));
  private static final boolean ARM_FLAGS = Platform.isARM() || Platform.isPPC();
  private static final int O_DIRECTORY = ARM_FLAGS ? 040000 : 0200000;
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

  private static final int F_OFD_SETLK = 37;
  private static final int F_WRLCK = 1;
  private static final int STATX_BASIC_STATS = 0x7ff;
  private static final int STATX_BTIME = 0x800;
  private static final int STATX_MNT_ID = 0x1000;
  private static final int CLOCK_REALTIME_COARSE = 5;

  private final String path;
  private volatile int number;
  private volatile boolean locked;

  /// Takes the result of a call that returns a descriptor. `path` appears in error messages.
  LinuxDescriptor(int result, String path) throws DiskException {
    if (result < 0) {
      throw lastError(path);
    }
    this.number = result;
    this.path = path;
  }

  /// Opens a directory by path, following links.
  static LinuxDescriptor openRoot(Path root, String label) throws DiskException {
    // Only the URI exposes the bytes of a path in every locale.
    String escaped = root.toUri().getRawPath().replace("+", "%2B");
    byte[] bytes = (URLDecoder.decode(escaped, ISO_8859_1) + '\0').getBytes(ISO_8859_1);
    int result = Libc.open(bytes, O_DIRECTORY | Libc.O_CLOEXEC);
    return new LinuxDescriptor(result, result < 0 ? root.toString() : label);
  }

  int number() {
    return number;
  }

  @Override
  public String path() {
    return path;
  }

  /// Returns the failure of this thread's last system call.
  static DiskException lastError(String path) {
    int errno = Libc.errno();
    Kind kind =
        switch (errno) {
          case Libc.ENOENT -> Kind.NOT_FOUND;
          case Libc.ENOTDIR, Libc.ELOOP -> Kind.WRONG_TYPE;
          case Libc.EEXIST -> Kind.EXISTS;
          case Libc.ENOTEMPTY -> Kind.NOT_EMPTY;
          case Libc.EACCES -> Kind.DENIED;
          case Libc.EINVAL, Libc.EILSEQ, Libc.ENOSYS, Libc.ENOTSUP -> Kind.UNSUPPORTED;
          case Libc.EPERM -> Kind.NOT_PERMITTED;
          case Libc.ENAMETOOLONG -> Kind.NAME_TOO_LONG;
          case Libc.ENOSPC, Libc.EDQUOT -> Kind.DISK_FULL;
          case Libc.EXDEV -> Kind.OTHER_DISK;
          default -> Kind.OTHER;
        };
    return new DiskException(path, kind, Libc.strerror(errno));
  }

  private static int numberOf(Descriptor other) {
    return ((LinuxDescriptor) other).number;
  }

  private long check(long result, String name) throws DiskException {
    if (result < 0) {
      throw lastError(pathOf(name));
    }
    return result;
  }

  /// Returns false if the file system lacks the function that returned `result`.
  private boolean checkSupported(long result, String name) throws DiskException {
    if (result < 0) {
      DiskException failure = lastError(pathOf(name));
      if (!failure.is(Kind.UNSUPPORTED)) {
        throw failure;
      }
    }
    return result >= 0;
  }

  private LinuxDescriptor openAt(String name, int flags) throws DiskException {
    String child = pathOf(name);
    int always = Libc.O_NOFOLLOW | Libc.O_CLOEXEC | Libc.O_NONBLOCK;
    return new LinuxDescriptor(Libc.openat(number, cString(name), flags | always, 0600), child);
  }

  @Override
  public Descriptor open(String name) throws IOException {
    return openAt(name, 0);
  }

  @Override
  public Descriptor openDirectory(String name) throws IOException {
    return openAt(name, O_DIRECTORY);
  }

  @Override
  public Optional<Descriptor> tryOpenBeneath(String directory) throws IOException {
    int resolve = RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH;
    int result = Libc.openat2(number, cString(directory), O_DIRECTORY | Libc.O_CLOEXEC, resolve);
    return result < 0
        ? Optional.empty()
        : Optional.of(new LinuxDescriptor(result, pathOf(directory)));
  }

  @Override
  public Descriptor create(String name) throws IOException {
    return openAt(name, O_RDWR | O_CREAT | O_EXCL);
  }

  @Override
  public Descriptor openOrCreate(String name) throws IOException {
    return openAt(name, O_RDWR | O_CREAT);
  }

  @Override
  public Descriptor openOrCreateDirectory(String name) throws IOException {
    if (Libc.mkdirat(number, cString(name), 0700) < 0 && Libc.errno() != Libc.EEXIST) {
      throw lastError(pathOf(name));
    }
    return openDirectory(name);
  }

  LinuxDescriptor duplicate() throws DiskException {
    return new LinuxDescriptor(Libc.fcntl(number, F_DUPFD_CLOEXEC, 0), path);
  }

  @Override
  public Stat status(String name) throws IOException {
    byte[] result = new byte[256];
    int flags = Libc.AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH | AT_NO_AUTOMOUNT;
    if (Libc.statx(
            number, cString(name), flags, STATX_BASIC_STATS | STATX_BTIME | STATX_MNT_ID, result)
        == 0) {
      return parse(result);
    }
    int errno = Libc.errno();
    if (errno == Libc.ENOENT || errno == Libc.ENAMETOOLONG) {
      return Stat.ABSENT;
    }
    throw lastError(pathOf(name));
  }

  private static Stat parse(byte[] statx) {
    ByteBuffer in = ByteBuffer.wrap(statx).order(ByteOrder.nativeOrder());
    long birth = (in.getInt(0) & STATX_BTIME) == 0 ? 0 : time(in, 80);
    long mtime = time(in, 112);
    long ctime = time(in, 96);
    return new Stat(
        Stat.mix(in.getLong(32), birth), // Inode numbers are reused.
        Stat.mix(mtime, ctime),
        in.getChar(28),
        in.getInt(16),
        in.getInt(20),
        in.getInt(24),
        in.getLong(40),
        mtime,
        ctime,
        in.getLong(136),
        (in.getInt(0) & STATX_MNT_ID) == 0 ? 0 : in.getLong(144),
        LinuxDescriptor::coarseTime,
        /* isUnix= */ true);
  }

  private static long time(ByteBuffer in, int offset) {
    return Stat.nanos(in.getLong(offset), in.getInt(offset + 8));
  }

  /// Reads the clock that file systems use.
  private static long coarseTime() {
    long[] now = new long[2];
    Libc.clock_gettime(CLOCK_REALTIME_COARSE, now);
    return Stat.nanos(now[0], now[1]);
  }

  @Override
  public List<Child> children() throws IOException {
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
    return withComposedNames(children);
  }

  @Override
  public byte[] readLink(String name) throws IOException {
    byte[] target = new byte[4096];
    long length = check(Libc.readlinkat(number, cString(name), target, target.length), name);
    return Arrays.copyOf(target, (int) length);
  }

  @Override
  public void makeLink(String name, String target) throws IOException {
    check(Libc.symlinkat(cString(target), number, cString(name)), name);
  }

  @Override
  public void makeDirectory(String name, int mode) throws IOException {
    check(Libc.mkdirat(number, cString(name), mode), name);
  }

  @Override
  public void removeDirectory(String name) throws IOException {
    check(Libc.unlinkat(number, cString(name), AT_REMOVEDIR), name);
  }

  @Override
  public void remove(String name) throws IOException {
    if (Libc.unlinkat(number, cString(name), 0) < 0 && Libc.errno() != Libc.ENOENT) {
      throw lastError(pathOf(name));
    }
  }

  private int renameAt(String name, Descriptor target, String to, int flags) {
    return Libc.renameat2(number, cString(name), numberOf(target), cString(to), flags);
  }

  @Override
  public void rename(String name, Descriptor target, String to) throws IOException {
    ((LinuxDescriptor) target).check(renameAt(name, target, to, 0), to);
  }

  @Override
  public boolean exchange(String name, Descriptor target, String to) throws IOException {
    return ((LinuxDescriptor) target)
        .checkSupported(renameAt(name, target, to, RENAME_EXCHANGE), to);
  }

  @Override
  public boolean renameIfAbsent(String name, Descriptor target, String to, boolean isPrivate)
      throws IOException {
    int result = renameAt(name, target, to, RENAME_NOREPLACE);
    if (result < 0 && Libc.errno() == Libc.EEXIST) {
      return false;
    }
    if (((LinuxDescriptor) target).checkSupported(result, to)) {
      return true;
    }
    if (isPrivate && Libc.linkat(number, cString(name), numberOf(target), cString(to), 0) == 0) {
      remove(name);
      return true;
    }
    if (target.status(to).exists()) {
      return false;
    }
    rename(name, target, to);
    return true;
  }

  @Override
  public byte[] read(long position, int length) throws IOException {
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

  @Override
  public int read(long position, byte[] target, int index, int length) throws IOException {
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

  @Override
  public boolean copyTo(Descriptor target, long from, long to, long length) {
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
              numberOf(target),
              new long[] {position},
              Math.max(0, wanted),
              0);
      if (count <= 0) {
        return false;
      }
      Libc.sync_file_range(numberOf(target), position, count, SYNC_FILE_RANGE_WRITE);
      at = data + count;
    }
    return true;
  }

  @Override
  public void write(long position, byte[] bytes) throws IOException {
    for (int done = 0; done < bytes.length; ) {
      byte[] rest = done == 0 ? bytes : Arrays.copyOfRange(bytes, done, bytes.length);
      done += (int) check(Libc.pwrite(number, rest, rest.length, position + done), "");
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    check(Libc.ftruncate(number, size), "");
  }

  @Override
  public void setMode(int mode) throws IOException {
    int result = Libc.fchmod(number, mode & 07777);
    if (result < 0 && Libc.errno() != Libc.EPERM) {
      checkSupported(result, "");
    }
  }

  @Override
  public void setMtime(long mtime) throws IOException {
    // Some FUSE file systems ignore a request that omits the atime.
    long[] times = {
      0, UTIME_NOW, Math.floorDiv(mtime, Stat.SECOND), Math.floorMod(mtime, Stat.SECOND)
    };
    int result = Libc.futimens(number, times);
    if (result < 0 && Libc.errno() != Libc.EPERM) {
      checkSupported(result, "");
    }
  }

  @Override
  public boolean setOwners(int uid, int gid) {
    return Libc.fchown(number, uid, gid) == 0;
  }

  @Override
  public void makePrivate() throws IOException {
    Libc.fremovexattr(number, cString(PosixAcl.DEFAULT));
    setMode(0700);
  }

  @Override
  public List<String> xattrNames() {
    byte[] bytes = new byte[(int) Math.max(0, Libc.flistxattr(number, new byte[1], 0))];
    long end = bytes.length == 0 ? 0 : Libc.flistxattr(number, bytes, bytes.length);
    List<String> names = new ArrayList<>();
    for (int at = 0; at < end; ) {
      byte[] name = FileNames.untilNul(bytes, at);
      names.add(new String(name, ISO_8859_1)); // Names are arbitrary bytes.
      at += name.length + 1;
    }
    return names;
  }

  private static byte[] xattrKey(String name) {
    return (name + '\0').getBytes(ISO_8859_1);
  }

  @Override
  public Optional<byte[]> xattr(String name) {
    long size = Libc.fgetxattr(number, xattrKey(name), new byte[1], 0);
    if (size < 0) {
      return Optional.empty();
    }
    byte[] value = new byte[(int) size + 1];
    size = Libc.fgetxattr(number, xattrKey(name), value, value.length);
    return size < 0 ? Optional.empty() : Optional.of(Arrays.copyOf(value, (int) size));
  }

  @Override
  public boolean setXattr(String name, byte[] value) {
    byte[] nonEmpty = Arrays.copyOf(value, value.length + 1);
    return Libc.fsetxattr(number, xattrKey(name), nonEmpty, value.length, 0) == 0;
  }

  @Override
  public int userId() {
    return Libc.geteuid();
  }

  @Override
  public boolean tryLock() throws IOException {
    // Unlike flock, this lock also conflicts with that of the portable backend.
    int result = Libc.fcntl(number, F_OFD_SETLK, new long[] {F_WRLCK, 0, 0, 0});
    if (result < 0 && Libc.errno() != Libc.EAGAIN && Libc.errno() != Libc.EACCES) {
      throw lastError(path);
    }
    locked = result >= 0;
    return locked;
  }

  @Override
  public boolean hasWriter(String name) throws IOException {
    try (LinuxDescriptor file = openAt(name, 0)) {
      return file.hasWriter();
    }
  }

  @Override
  public boolean hasNoWriter(String name) throws IOException {
    try (LinuxDescriptor file = openAt(name, 0)) {
      return file.leaseError() == 0 && !file.isRemote();
    }
  }

  /// Like [#hasWriter(String)], for this file, which must be open only for reading.
  private boolean hasWriter() throws IOException {
    return leaseError() == Libc.EAGAIN && !isRemote();
  }

  /// Takes and releases a read lease on this file, and returns 0 or the errno of the refusal.
  private int leaseError() throws IOException {
    // By default, a broken lease raises SIGIO, which would end the process. SIGURG is ignored.
    if (Libc.fcntl(number, F_SETSIG, SIGURG) < 0 || Libc.fcntl(number, F_SETLEASE, F_RDLCK) < 0) {
      return Libc.errno();
    }
    check(Libc.fcntl(number, F_SETLEASE, F_UNLCK), "");
    return 0;
  }

  /// Returns whether this is on FUSE, NFS, SMB or 9P, where leases and `syncfs` are unreliable.
  boolean isRemote() throws DiskException {
    return Set.of(0x65735546, 0x6969, 0xff534d42, 0xfe534d42, 0x01021997).contains(fileSystem());
  }

  @Override
  public void settleWrites() {
    // A write sets the ctime when it starts. On ext4, Btrfs and tmpfs, this waits for its end.
    Libc.lseek(number, 0, SEEK_DATA);
    // A write through a memory mapping sets the ctime only if the page was clean.
    Libc.sync_file_range(number, 0, 0, SYNC_FILE_RANGE_WRITE);
  }

  @Override
  public boolean hasConclusiveStamp() throws IOException {
    return recordsEveryWrite() && !status("").isCoarse() && !hasWriter();
  }

  /// Returns whether this is on ext4, XFS, Btrfs or F2FS. They keep a ctime, and also set it when a
  /// page that has been written back is written again through a memory mapping.
  boolean recordsEveryWrite() throws DiskException {
    return Set.of(0xef53, 0x58465342, 0x9123683e, 0xf2f52010).contains(fileSystem());
  }

  private int fileSystem() throws DiskException {
    long[] statfs = new long[16];
    check(Libc.fstatfs(number, statfs), "");
    return (int) statfs[0];
  }

  @Override
  public void sync() throws IOException {
    checkSupported(Libc.fsync(number), "");
  }

  @Override
  public FlushSet newFlushSet() {
    return new LinuxFlushSet(this);
  }

  @Override
  public void reclaimSpace() throws IOException {
    syncFileSystem();
  }

  @Override
  public Optional<EventQueue> newEventQueue() throws IOException {
    return Optional.of(new InotifyQueue());
  }

  void syncFileSystem() throws DiskException {
    check(Libc.syncfs(number), "");
  }

  @Override
  public synchronized void close() {
    int open = number;
    number = -1;
    if (open >= 0) {
      if (locked) {
        // A child process that is just starting has a duplicate, which would keep the lock.
        Libc.fcntl(open, F_OFD_SETLK, new long[] {F_UNLCK, 0, 0, 0});
      }
      Libc.close(open);
    }
  }
}
