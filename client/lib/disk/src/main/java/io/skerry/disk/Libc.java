package io.skerry.disk;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The functions of the Linux C library that `java.nio.file` lacks or does not expose exactly.
/// Thread-safe.
///
/// Linking a downcall handle takes milliseconds, so all functions share one. On x86-64 and arm64,
/// the first six integer and pointer arguments each occupy a register, also those of a variadic
/// function, and a function ignores the registers that it does not need.
@SuppressWarnings("restricted")
enum Libc {
  CLOCK_GETTIME,
  CLOSE,
  EVENTFD,
  EVENTFD_WRITE,
  FCHMOD,
  FCHMODAT,
  FCHOWNAT,
  FCNTL,
  FREMOVEXATTR,
  FSETXATTR,
  FSTATFS,
  FSYNC,
  FTRUNCATE,
  FUTIMENS,
  GETEUID,
  INOTIFY_ADD_WATCH,
  INOTIFY_INIT1,
  INOTIFY_RM_WATCH,
  LINKAT,
  LREMOVEXATTR,
  LSETXATTR,
  MKDIRAT,
  OPENAT,
  POLL,
  RENAMEAT2,
  STATX,
  SYMLINKAT,
  SYNC_FILE_RANGE,
  SYNCFS,
  UNLINKAT,
  UTIMENSAT,

  COPY_FILE_RANGE(Long.SIZE),
  FGETXATTR(Long.SIZE),
  FLISTXATTR(Long.SIZE),
  GETGRGID(Long.SIZE),
  GETGRNAM(Long.SIZE),
  GETPWNAM(Long.SIZE),
  GETPWUID(Long.SIZE),
  LGETXATTR(Long.SIZE),
  LLISTXATTR(Long.SIZE),
  LSEEK(Long.SIZE),
  PREAD(Long.SIZE),
  PWRITE(Long.SIZE),
  READ(Long.SIZE),
  READLINKAT(Long.SIZE),
  STRERROR(Long.SIZE),
  SYSCALL(Long.SIZE);

  static final int EPERM = 1;
  static final int ENOENT = 2;
  static final int ENXIO = 6;
  static final int EAGAIN = 11;
  static final int EACCES = 13;
  static final int EEXIST = 17;
  static final int EXDEV = 18;
  static final int ENOTDIR = 20;
  static final int EINVAL = 22;
  static final int ENOSPC = 28;
  static final int ENAMETOOLONG = 36;
  static final int ENOSYS = 38;
  static final int ENOTEMPTY = 39;
  static final int ELOOP = 40;
  static final int ENODATA = 61;
  static final int EILSEQ = 84;
  static final int ENOTSUP = 95;
  static final int EDQUOT = 122;

  private static final boolean ARM = "aarch64".equals(System.getProperty("os.arch"));
  static final int O_NONBLOCK = 04000;
  static final int O_DIRECTORY = ARM ? 040000 : 0200000;
  static final int O_NOFOLLOW = ARM ? 0100000 : 0400000;
  static final int O_CLOEXEC = 02000000;

  // For SYSCALL. glibc has no openat2, getdents64 only since 2.30, and mknodat since 2.33.
  static final int SYS_OPENAT2 = 437;
  static final int SYS_GETDENTS64 = ARM ? 61 : 217;
  static final int SYS_MKNODAT = ARM ? 33 : 259;

  private static final int REGISTERS = 6;
  private static final MethodHandle DOWNCALL =
      Linker.nativeLinker()
          .downcallHandle(
              FunctionDescriptor.of(
                  JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG, JAVA_LONG),
              Linker.Option.captureCallState("errno"),
              Linker.Option.firstVariadicArg(1));

  @SuppressWarnings("ImmutableEnumChecker") // a cache
  private volatile @Nullable MemorySegment symbol;

  private final int resultBits;

  /// Declares a function that returns an `int`.
  Libc() {
    this(Integer.SIZE);
  }

  Libc(int resultBits) {
    this.resultBits = resultBits;
  }

  /// Calls this function. Like the kernel, it reports a failure as the negated `errno`.
  ///
  /// @param arguments numbers and pointers. A `String` is passed as NUL-terminated UTF-8. An array,
  ///   or a segment of the heap, is copied for the call, and back unless it is read-only.
  long call(Object... arguments) {
    try (Arena arena = Arena.ofConfined()) {
      long[] values = new long[REGISTERS];
      @Nullable MemorySegment[] copies = new MemorySegment[arguments.length];
      for (int i = 0; i < arguments.length; i++) {
        if (arguments[i] instanceof Number number) {
          values[i] = number.longValue();
        } else if (arguments[i] instanceof String text) {
          values[i] = arena.allocateFrom(text).address();
        } else {
          MemorySegment memory = segment(arguments[i]);
          if (!memory.isNative()) {
            MemorySegment copy =
                arena.allocateFrom(JAVA_BYTE, memory, JAVA_BYTE, 0, memory.byteSize());
            copies[i] = memory.isReadOnly() ? null : copy;
            memory = copy;
          }
          values[i] = memory.address();
        }
      }
      long result = invoke(arena, values);
      for (int i = 0; i < arguments.length; i++) {
        MemorySegment copy = copies[i];
        if (copy != null) {
          segment(arguments[i]).copyFrom(copy);
        }
      }
      return result;
    }
  }

  private static MemorySegment segment(Object argument) {
    if (argument instanceof byte[] bytes) {
      return MemorySegment.ofArray(bytes);
    }
    return argument instanceof long[] longs
        ? MemorySegment.ofArray(longs)
        : (MemorySegment) argument;
  }

  private long invoke(Arena arena, long[] values) {
    MemorySegment function = symbol;
    if (function == null) {
      function = Linker.nativeLinker().defaultLookup().findOrThrow(name().toLowerCase(Locale.ROOT));
      symbol = function;
    }
    MemorySegment errno = arena.allocate(Linker.Option.captureStateLayout());
    long register;
    try {
      register =
          (long)
              DOWNCALL.invokeExact(
                  function, errno, values[0], values[1], values[2], values[3], values[4],
                  values[5]);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("cannot call " + this, e);
    }
    // After a function that returns an int, the upper half of the register is undefined.
    long result = resultBits == Integer.SIZE ? (int) register : register;
    return result == -1 ? -errno.get(JAVA_INT, 0) : result;
  }

  /// Returns the memory at a pointer that a function has returned.
  static MemorySegment memoryAt(long address) {
    return MemorySegment.ofAddress(address).reinterpret(Integer.MAX_VALUE);
  }

  /// Returns the description of a negative result.
  static String errorText(long result) {
    return memoryAt(STRERROR.call(-result)).getString(0);
  }
}
