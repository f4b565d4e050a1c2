package io.skerry.transfer.linux;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;

/// The functions of the 64-bit Linux C library that `java.nio.file` lacks or does not expose
/// exactly. Strings are NUL-terminated UTF-8 from [#cString]. Thread-safe.
public final class Libc {
  public static final int AT_FDCWD = -100;
  public static final int AT_SYMLINK_NOFOLLOW = 0x100;
  public static final int EPERM = 1;
  public static final int ENOENT = 2;
  public static final int ENXIO = 6;
  public static final int EAGAIN = 11;
  public static final int EACCES = 13;
  public static final int EEXIST = 17;
  public static final int EXDEV = 18;
  public static final int ENOTDIR = 20;
  public static final int EINVAL = 22;
  public static final int ENOSPC = 28;
  public static final int ENAMETOOLONG = 36;
  public static final int ENOSYS = 38;
  public static final int ENOTEMPTY = 39;
  public static final int ELOOP = 40;
  public static final int ENODATA = 61;
  public static final int EILSEQ = 84;
  public static final int ENOTSUP = 95;
  public static final int EDQUOT = 122;
  public static final int O_NONBLOCK = 04000;
  public static final int O_NOFOLLOW = Platform.isARM() || Platform.isPPC() ? 0100000 : 0400000;
  public static final int O_CLOEXEC = 02000000;

  static {
    Native.register(Libc.class, NativeLibrary.getProcess());
  }

  private Libc() {}

  public static native int statx(int directory, byte[] path, int flags, int mask, byte[] result);

  public static native int open(byte[] path, int flags);

  public static native int close(int descriptor);

  public static native long lseek(int descriptor, long offset, int whence);

  public static native long readlink(byte[] path, byte[] result, long size);

  public static native int symlink(byte[] text, byte[] path);

  public static native int link(byte[] existing, byte[] path);

  public static native int mkdir(byte[] path, int mode);

  public static native int renameat2(
      int fromDirectory, byte[] from, int toDirectory, byte[] to, int flags);

  public static native int lchown(byte[] path, int uid, int gid);

  public static native int fchmodat(int directory, byte[] path, int mode, int flags);

  public static native int utimensat(int directory, byte[] path, long[] times, int flags);

  public static native long llistxattr(byte[] path, byte[] result, long size);

  public static native long lgetxattr(byte[] path, byte[] name, byte[] result, long size);

  public static native int lsetxattr(byte[] path, byte[] name, byte[] value, long size, int flags);

  public static native int lremovexattr(byte[] path, byte[] name);

  public static native int openat(int directory, byte[] path, int flags, int mode);

  public static native int mkdirat(int directory, byte[] path, int mode);

  public static native int unlinkat(int directory, byte[] path, int flags);

  public static native long readlinkat(int directory, byte[] path, byte[] result, long size);

  public static native int symlinkat(byte[] text, int directory, byte[] path);

  public static native int linkat(
      int fromDirectory, byte[] from, int toDirectory, byte[] to, int flags);

  public static native long read(int descriptor, byte[] result, long size);

  public static native long pread(int descriptor, byte[] result, long size, long offset);

  /// Requires a direct buffer. Unlike an array, it is not copied for the call.
  public static native long pread(int descriptor, ByteBuffer result, long size, long offset);

  public static native long copy_file_range(
      int from, long[] fromOffset, int to, long[] toOffset, long size, int flags);

  public static native long pwrite(int descriptor, byte[] bytes, long size, long offset);

  public static native int ftruncate(int descriptor, long size);

  public static native int fchmod(int descriptor, int mode);

  public static native int fchown(int descriptor, int uid, int gid);

  public static native int futimens(int descriptor, long[] times);

  public static native long flistxattr(int descriptor, byte[] result, long size);

  public static native long fgetxattr(int descriptor, byte[] name, byte[] result, long size);

  public static native int fsetxattr(
      int descriptor, byte[] name, byte[] value, long size, int flags);

  public static native int fremovexattr(int descriptor, byte[] name);

  public static native int fcntl(int descriptor, int command, long argument);

  public static native int fcntl(int descriptor, int command, long[] argument);

  public static native int fstatfs(int descriptor, long[] result);

  public static native int fsync(int descriptor);

  public static native int syncfs(int descriptor);

  public static native int sync_file_range(int descriptor, long offset, long size, int flags);

  public static native int clock_gettime(int clock, long[] result);

  public static native int inotify_init1(int flags);

  public static native int inotify_add_watch(int descriptor, byte[] path, int mask);

  public static native int inotify_rm_watch(int descriptor, int watch);

  public static native int eventfd(int value, int flags);

  public static native int eventfd_write(int descriptor, long value);

  public static native int poll(int[] requests, long count, int timeoutMillis);

  public static native int geteuid();

  public static native @Nullable Pointer getpwuid(int uid);

  public static native @Nullable Pointer getpwnam(byte[] name);

  public static native @Nullable Pointer getgrgid(int gid);

  public static native @Nullable Pointer getgrnam(byte[] name);

  public static native String strerror(int errno);

  private static native long syscall(
      long number, long first, byte[] second, long third, long fourth);

  private static native long syscall(
      long number, long first, byte[] second, long[] third, long fourth);

  /// Opens a path with `RESOLVE_*` restrictions. Needs Linux 5.6; glibc has no wrapper.
  public static int openat2(int directory, byte[] path, int flags, int resolve) {
    long[] how = {flags, 0, resolve};
    return (int) syscall(437, directory, path, how, (long) how.length * Long.BYTES);
  }

  /// Uses the system call, because glibc exports `mknod` only since version 2.33.
  public static long mknod(byte[] path, int mode, long major, long minor) {
    long device = (minor & 0xff) | major << 8 | (minor & ~0xffL) << 12;
    long mknodat = Platform.isIntel() ? 259 : 33;
    return syscall(mknodat, AT_FDCWD, path, mode, device);
  }

  /// Uses the system call, because glibc exports `getdents64` only since version 2.30.
  public static long getdents(int directory, byte[] result) {
    return syscall(Platform.isIntel() ? 217 : 61, directory, result, result.length, 0);
  }

  /// Returns the error number of this thread's last call.
  public static int errno() {
    return Native.getLastError();
  }

  /// Returns the error text of this thread's last call.
  public static String errorText() {
    return strerror(errno());
  }

  /// Returns a call's result, or throws its error for `path` if the result is negative.
  public static long check(long result, String path) throws FileSystemException {
    if (result >= 0) {
      return result;
    }
    throw switch (errno()) {
      case ENOENT -> new NoSuchFileException(path);
      case EEXIST -> new FileAlreadyExistsException(path);
      default -> new FileSystemException(path, null, errorText());
    };
  }

  public static byte[] cString(String text) {
    return (text + '\0').getBytes(UTF_8);
  }
}
