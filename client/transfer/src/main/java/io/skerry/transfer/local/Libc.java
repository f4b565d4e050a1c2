package io.skerry.transfer.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.jna.Native;
import com.sun.jna.NativeLibrary;
import com.sun.jna.Platform;
import com.sun.jna.Pointer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The functions of the 64-bit Linux C library that `java.nio.file` lacks or does not expose
/// exactly. Strings are NUL-terminated UTF-8 from [#cString].
final class Libc {
  static final int AT_FDCWD = -100;
  static final int AT_SYMLINK_NOFOLLOW = 0x100;
  static final int ENOENT = 2;
  static final int ENXIO = 6;
  static final int EEXIST = 17;
  static final int EINVAL = 22;
  static final int ENODATA = 61;
  static final int ENOTSUP = 95;

  static {
    Native.register(Libc.class, NativeLibrary.getProcess());
  }

  private Libc() {}

  static native int statx(int directory, byte[] path, int flags, int mask, byte[] result);

  static native int open(byte[] path, int flags);

  static native int close(int descriptor);

  static native long lseek(int descriptor, long offset, int whence);

  static native long readlink(byte[] path, byte[] result, long size);

  static native int symlink(byte[] text, byte[] path);

  static native int link(byte[] existing, byte[] path);

  static native int mkdir(byte[] path, int mode);

  static native int renameat2(
      int fromDirectory, byte[] from, int toDirectory, byte[] to, int flags);

  static native int lchown(byte[] path, int uid, int gid);

  static native int fchmodat(int directory, byte[] path, int mode, int flags);

  static native int utimensat(int directory, byte[] path, long[] times, int flags);

  static native long llistxattr(byte[] path, byte[] result, long size);

  static native long lgetxattr(byte[] path, byte[] name, byte[] result, long size);

  static native int lsetxattr(byte[] path, byte[] name, byte[] value, long size, int flags);

  static native int lremovexattr(byte[] path, byte[] name);

  static native int geteuid();

  static native @Nullable Pointer getpwuid(int uid);

  static native @Nullable Pointer getpwnam(byte[] name);

  static native @Nullable Pointer getgrgid(int gid);

  static native @Nullable Pointer getgrnam(byte[] name);

  private static native String strerror(int errno);

  private static native long syscall(
      long number, long first, byte[] second, long third, long fourth);

  /// Uses the system call, because glibc exports `mknod` only since version 2.33.
  static long mknod(byte[] path, int mode, long major, long minor) {
    long device = (minor & 0xff) | major << 8 | (minor & ~0xffL) << 12;
    long mknodat = Platform.isIntel() ? 259 : 33;
    return syscall(mknodat, AT_FDCWD, path, mode, device);
  }

  /// Returns the error number of this thread's last call.
  static int errno() {
    return Native.getLastError();
  }

  /// Returns the error text of this thread's last call.
  static String errorText() {
    return strerror(errno());
  }

  /// Returns a call's result, or throws its error for `path` if the result is negative.
  static long check(long result, String path) throws FileSystemException {
    if (result >= 0) {
      return result;
    }
    throw switch (errno()) {
      case ENOENT -> new NoSuchFileException(path);
      case EEXIST -> new FileAlreadyExistsException(path);
      default -> new FileSystemException(path, null, errorText());
    };
  }

  static byte[] cString(String text) {
    return (text + '\0').getBytes(UTF_8);
  }

  /// Decodes a range of bytes; empty if they are not valid UTF-8.
  static Optional<String> decode(byte[] bytes, int offset, int length) {
    try {
      return Optional.of(
          UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, offset, length)).toString());
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }
}
