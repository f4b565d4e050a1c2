package io.skerry.disk;

import static io.skerry.disk.LinuxStatus.AT_EMPTY_PATH;
import static io.skerry.disk.LinuxStatus.AT_FDCWD;
import static io.skerry.disk.LinuxStatus.AT_SYMLINK_NOFOLLOW;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.skerry.client.spi.PosixAcl;
import io.skerry.disk.DiskException.Kind;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoField;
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
  private static final ThreadLocal<MemorySegment> BUFFER =
      ThreadLocal.withInitial(() -> Arena.ofAuto().allocate(BUFFER_BYTES));
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
  private static final boolean HAS_PROC = Files.isDirectory(DESCRIPTORS);
  private static final int O_PATH = 010000000;
  private static final int O_RDWR = 2;
  private static final int O_CREAT = 0100;
  private static final int O_EXCL = 0200;
  private static final int AT_REMOVEDIR = 0x200;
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
  private static final long UTIME_OMIT = (1L << 30) - 2;
  private static final int F_OFD_SETLK = 37;
  private static final int F_WRLCK = 1;

  private final String path;
  private volatile int number;
  private volatile boolean locked;

  /// Takes the result of a call that returns a descriptor. `path` appears in error messages.
  LinuxDescriptor(long result, String path) throws DiskException {
    if (result < 0) {
      throw DiskException.ofResult(path, result);
    }
    this.number = (int) result;
    this.path = path;
  }

  static LinuxDescriptor openRoot(Path root, String label) throws DiskException {
    // Only the URI exposes the bytes of a path in every locale.
    String escaped = root.toUri().getRawPath().replace("+", "%2B");
    byte[] bytes = terminated(URLDecoder.decode(escaped, ISO_8859_1).getBytes(ISO_8859_1));
    long result = Libc.OPENAT.call(AT_FDCWD, bytes, Libc.O_DIRECTORY | Libc.O_CLOEXEC);
    return new LinuxDescriptor(result, result < 0 ? root.toString() : label);
  }

  static LinuxDescriptor locate(Path directory) throws DiskException {
    String path = directory.toString();
    return new LinuxDescriptor(Libc.OPENAT.call(AT_FDCWD, path, O_PATH | Libc.O_CLOEXEC), path);
  }

  private static byte[] terminated(byte[] text) {
    return Arrays.copyOf(text, text.length + 1);
  }

  int number() {
    return number;
  }

  /// Without `/proc`, as in a chroot, this is right only for a result of [#locate].
  @Override
  public Path location() {
    return HAS_PROC ? DESCRIPTORS.resolve(Integer.toString(number)) : Path.of(path);
  }

  @Override
  public String path() {
    return path;
  }

  private static int numberOf(Descriptor other) {
    return ((LinuxDescriptor) other).number;
  }

  private long check(long result, String name) throws DiskException {
    if (result < 0) {
      throw DiskException.ofResult(pathOf(name), result);
    }
    return result;
  }

  /// Returns false if the file system lacks the function that returned `result`.
  private boolean checkSupported(long result, String name) throws DiskException {
    if (result < 0) {
      DiskException failure = DiskException.ofResult(pathOf(name), result);
      if (!failure.is(Kind.UNSUPPORTED)) {
        throw failure;
      }
    }
    return result >= 0;
  }

  private LinuxDescriptor openAt(String name, int flags) throws DiskException {
    String child = pathOf(name);
    int always = Libc.O_NOFOLLOW | Libc.O_CLOEXEC | Libc.O_NONBLOCK;
    return new LinuxDescriptor(Libc.OPENAT.call(number, name, flags | always, 0600), child);
  }

  @Override
  public Descriptor open(String name) throws IOException {
    return openAt(name, 0);
  }

  @Override
  public Descriptor openDirectory(String name) throws IOException {
    return openAt(name, Libc.O_DIRECTORY);
  }

  @Override
  public Optional<Descriptor> tryOpenBeneath(String directory) throws IOException {
    int resolve = RESOLVE_NO_XDEV | RESOLVE_NO_SYMLINKS | RESOLVE_BENEATH;
    long[] how = {Libc.O_DIRECTORY | Libc.O_CLOEXEC, 0, resolve};
    long result =
        Libc.SYSCALL.call(Libc.SYS_OPENAT2, number, directory, how, how.length * Long.BYTES);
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

  LinuxDescriptor duplicate() throws DiskException {
    return new LinuxDescriptor(Libc.FCNTL.call(number, F_DUPFD_CLOEXEC, 0), path);
  }

  @Override
  public Stat status(String name) throws IOException {
    return LinuxStatus.ofEntry(this, name);
  }

  @Override
  public List<Child> children() throws IOException {
    check(Libc.LSEEK.call(number, 0, 0), "");
    List<Child> children = new ArrayList<>();
    byte[] bytes = new byte[8192];
    ByteBuffer in = ByteBuffer.wrap(bytes).order(ByteOrder.nativeOrder());
    long end;
    while ((end = check(Libc.SYSCALL.call(Libc.SYS_GETDENTS64, number, bytes, bytes.length), ""))
        > 0) {
      for (int at = 0; at < end; at += in.getChar(at + 16)) {
        byte[] raw = FileNames.untilNul(bytes, at + 19);
        Optional<String> decoded = FileNames.decode(raw);
        String name = decoded.isPresent() ? decoded.get() : FileNames.escape(raw);
        int type = bytes[at + 18];
        if (!name.isEmpty() && !name.equals(".") && !name.equals("..") && name.indexOf('/') < 0) {
          children.add(new Child(name, decoded.isPresent(), type == DT_DIR || type == DT_UNKNOWN));
        }
      }
    }
    return withComposedNames(children);
  }

  @Override
  public byte[] readLink(String name) throws IOException {
    byte[] target = new byte[4096];
    long length = check(Libc.READLINKAT.call(number, name, target, target.length), name);
    return Arrays.copyOf(target, (int) length);
  }

  @Override
  public void makeLink(String name, String target) throws IOException {
    check(Libc.SYMLINKAT.call(target, number, name), name);
  }

  @Override
  public void makeHardLink(String name, Path existing) throws IOException {
    check(Libc.LINKAT.call(AT_FDCWD, existing.toString(), number, name, 0), name);
  }

  @Override
  public void makeSpecial(String name, int mode, long device) throws IOException {
    long minor = device & 0xffffffffL;
    long encoded = (minor & 0xff) | (device >>> 32) << 8 | (minor & ~0xffL) << 12;
    check(Libc.SYSCALL.call(Libc.SYS_MKNODAT, number, name, mode, encoded), name);
  }

  @Override
  public void makeDirectory(String name, int mode) throws IOException {
    check(Libc.MKDIRAT.call(number, name, mode), name);
  }

  @Override
  public void removeDirectory(String name) throws IOException {
    check(Libc.UNLINKAT.call(number, name, AT_REMOVEDIR), name);
  }

  @Override
  public void remove(String name) throws IOException {
    long result = Libc.UNLINKAT.call(number, name, 0);
    if (result != -Libc.ENOENT) {
      check(result, name);
    }
  }

  private long renameAt(String name, Descriptor target, String to, int flags) {
    return Libc.RENAMEAT2.call(number, name, numberOf(target), to, flags);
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
    long result = renameAt(name, target, to, RENAME_NOREPLACE);
    if (result == -Libc.EEXIST) {
      return false;
    }
    if (((LinuxDescriptor) target).checkSupported(result, to)) {
      return true;
    }
    if (isPrivate && Libc.LINKAT.call(number, name, numberOf(target), to, 0) == 0) {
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
  public int read(long position, byte[] target, int index, int length) throws IOException {
    MemorySegment buffer = BUFFER.get();
    for (int done = 0; done < length; ) {
      int wanted = Math.min(length - done, BUFFER_BYTES);
      int count = (int) check(Libc.PREAD.call(number, buffer, wanted, position + done), "");
      if (count == 0) {
        return done;
      }
      MemorySegment.copy(buffer, JAVA_BYTE, 0, target, index + done, count);
      done += count;
    }
    return length;
  }

  @Override
  public long nextData(long position) {
    long result = Libc.LSEEK.call(number, position, SEEK_DATA);
    return result == -Libc.ENXIO ? Long.MAX_VALUE : Math.max(position, result);
  }

  @Override
  public long nextHole(long position) {
    long result = Libc.LSEEK.call(number, position, SEEK_HOLE);
    return result < 0 ? Long.MAX_VALUE : result;
  }

  @Override
  public boolean copyTo(Descriptor target, long from, long to, long length) {
    for (long at = from, limit = from + length; at < limit; ) {
      long data = nextData(at);
      if (data >= limit) {
        break;
      }
      long wanted = Math.min(limit, nextHole(data)) - data;
      long position = to + data - from;
      long count =
          Libc.COPY_FILE_RANGE.call(
              number,
              new long[] {data},
              numberOf(target),
              new long[] {position},
              Math.max(0, wanted),
              0);
      if (count <= 0) {
        return false;
      }
      Libc.SYNC_FILE_RANGE.call(numberOf(target), position, count, SYNC_FILE_RANGE_WRITE);
      at = data + count;
    }
    return true;
  }

  @Override
  public void write(long position, byte[] bytes) throws IOException {
    MemorySegment source = MemorySegment.ofArray(bytes).asReadOnly();
    for (long done = 0; done < bytes.length; ) {
      done +=
          check(
              Libc.PWRITE.call(number, source.asSlice(done), bytes.length - done, position + done),
              "");
    }
  }

  @Override
  public void truncate(long size) throws IOException {
    check(Libc.FTRUNCATE.call(number, size), "");
  }

  @Override
  public void setMode(String name, int mode) throws IOException {
    long result =
        name.isEmpty()
            ? Libc.FCHMOD.call(number, mode)
            : Libc.FCHMODAT.call(number, name, mode, AT_SYMLINK_NOFOLLOW);
    if (result == -Libc.ENOTSUP && !name.isEmpty() && !status(name).isLink()) {
      result = Libc.FCHMODAT.call(number, name, mode, 0); // glibc before 2.32
    }
    check(result, name);
  }

  @Override
  public void setMode(int mode) throws IOException {
    checkUnlessRefused(Libc.FCHMOD.call(number, mode & 07777));
  }

  private void checkUnlessRefused(long result) throws DiskException {
    if (result != -Libc.EPERM) {
      checkSupported(result, "");
    }
  }

  @Override
  public void setTimes(String name, Optional<Instant> mtime, Optional<Instant> atime)
      throws IOException {
    long[] times = {
      atime.map(Instant::getEpochSecond).orElse(0L),
      atime.map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT),
      mtime.map(Instant::getEpochSecond).orElse(0L),
      mtime.map(time -> time.getLong(ChronoField.NANO_OF_SECOND)).orElse(UTIME_OMIT)
    };
    check(
        name.isEmpty()
            ? Libc.FUTIMENS.call(number, times)
            : Libc.UTIMENSAT.call(number, name, times, AT_SYMLINK_NOFOLLOW),
        name);
  }

  @Override
  public void setMtime(long mtime) throws IOException {
    // Some FUSE file systems ignore a request that omits the atime.
    long[] times = {
      0, UTIME_NOW, Math.floorDiv(mtime, Stat.SECOND), Math.floorMod(mtime, Stat.SECOND)
    };
    checkUnlessRefused(Libc.FUTIMENS.call(number, times));
  }

  @Override
  public void setOwners(String name, int uid, int gid) throws IOException {
    check(Libc.FCHOWNAT.call(number, name, uid, gid, AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH), name);
  }

  @Override
  public void makePrivate() throws IOException {
    Libc.FREMOVEXATTR.call(number, PosixAcl.DEFAULT);
    setMode(0700);
  }

  /// Returns the first argument of an xattr function. Those for a name take no descriptor.
  private Object xattrTarget(String name) {
    return name.isEmpty() ? number : location() + "/" + name;
  }

  private static boolean isMissingXattr(long result) {
    return result == -Libc.ENODATA || result == -Libc.ENOTSUP;
  }

  @Override
  public List<byte[]> xattrKeys(String name) throws IOException {
    Libc list = name.isEmpty() ? Libc.FLISTXATTR : Libc.LLISTXATTR;
    long size = list.call(xattrTarget(name), 0, 0); // Without a buffer, the kernel allocates none.
    if (size == 0 || isMissingXattr(size)) {
      return List.of();
    }
    size = check(list.call(xattrTarget(name), BUFFER.get(), MAX_XATTR_BYTES), name);
    byte[] bytes = BUFFER.get().asSlice(0, size).toArray(JAVA_BYTE);
    List<byte[]> keys = new ArrayList<>();
    for (int at = 0; at < size; at += keys.getLast().length + 1) {
      keys.add(FileNames.untilNul(bytes, at));
    }
    return keys;
  }

  @Override
  public Optional<byte[]> xattr(String name, byte[] key) throws IOException {
    Libc get = name.isEmpty() ? Libc.FGETXATTR : Libc.LGETXATTR;
    long size = get.call(xattrTarget(name), terminated(key), 0, 0);
    if (size > 0) {
      size = get.call(xattrTarget(name), terminated(key), BUFFER.get(), MAX_XATTR_BYTES);
    }
    return isMissingXattr(size)
        ? Optional.empty()
        : Optional.of(BUFFER.get().asSlice(0, check(size, name)).toArray(JAVA_BYTE));
  }

  @Override
  public void setXattr(String name, byte[] key, byte[] value) throws IOException {
    Libc set = name.isEmpty() ? Libc.FSETXATTR : Libc.LSETXATTR;
    check(set.call(xattrTarget(name), terminated(key), terminated(value), value.length, 0), name);
  }

  @Override
  public void removeXattr(String name, byte[] key) throws IOException {
    Libc remove = name.isEmpty() ? Libc.FREMOVEXATTR : Libc.LREMOVEXATTR;
    long result = remove.call(xattrTarget(name), terminated(key));
    if (!isMissingXattr(result)) {
      check(result, name);
    }
  }

  @Override
  public int userId() {
    return (int) Libc.GETEUID.call();
  }

  @Override
  public boolean tryLock() throws IOException {
    // Unlike flock, this lock also conflicts with that of the portable backend.
    long result = Libc.FCNTL.call(number, F_OFD_SETLK, new long[] {F_WRLCK, 0, 0, 0});
    if (result != -Libc.EAGAIN && result != -Libc.EACCES) {
      check(result, "");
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
    long result = Libc.FCNTL.call(number, F_SETSIG, SIGURG);
    if (result < 0 || (result = Libc.FCNTL.call(number, F_SETLEASE, F_RDLCK)) < 0) {
      return (int) -result;
    }
    check(Libc.FCNTL.call(number, F_SETLEASE, F_UNLCK), "");
    return 0;
  }

  /// Returns whether this is on FUSE, NFS, SMB or 9P, where leases and `syncfs` are unreliable.
  boolean isRemote() throws DiskException {
    return Set.of(0x65735546, 0x6969, 0xff534d42, 0xfe534d42, 0x01021997).contains(fileSystem());
  }

  @Override
  public void settleWrites() {
    // A write sets the ctime when it starts. On ext4, Btrfs and tmpfs, this waits for its end.
    Libc.LSEEK.call(number, 0, SEEK_DATA);
    // A write through a memory mapping sets the ctime only if the page was clean.
    Libc.SYNC_FILE_RANGE.call(number, 0, 0, SYNC_FILE_RANGE_WRITE);
  }

  @Override
  public boolean hasConclusiveStamp() throws IOException {
    return recordsEveryWrite() && !status("").isCoarse() && !hasWriter();
  }

  /// Returns whether this is on ext4, XFS, Btrfs or F2FS. They keep a ctime, and also set it when a
  /// page that has been written back is written again through a memory mapping.
  private boolean recordsEveryWrite() throws DiskException {
    return Set.of(0xef53, 0x58465342, 0x9123683e, 0xf2f52010).contains(fileSystem());
  }

  private int fileSystem() throws DiskException {
    long[] statfs = new long[16];
    check(Libc.FSTATFS.call(number, statfs), "");
    return (int) statfs[0];
  }

  @Override
  public void sync() throws IOException {
    checkSupported(Libc.FSYNC.call(number), "");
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
    check(Libc.SYNCFS.call(number), "");
  }

  @Override
  public synchronized void close() {
    int open = number;
    number = -1;
    if (open >= 0) {
      if (locked) {
        // A child process that is just starting has a duplicate, which would keep the lock.
        Libc.FCNTL.call(open, F_OFD_SETLK, new long[] {F_UNLCK, 0, 0, 0});
      }
      Libc.CLOSE.call(open);
    }
  }
}
