package io.skerry.fuse.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.StructLayout;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;

/// Creates downcall handles for C library functions. By convention a function returns a negative
/// value on failure and sets `errno`.
///
/// Native calls are restricted because a wrong signature can crash the process. All signatures are
/// declared in this package.
@SuppressWarnings("restricted")
final class Libc {
  static final int EINTR = 4;
  static final int ENOENT = 2;
  static final int ESRCH = 3;
  static final int EAGAIN = 11;
  static final int EACCES = 13;
  static final int ENODEV = 19;
  static final int EINVAL = 22;
  static final int ECONNABORTED = 103;
  static final int ENOTCONN = 107;

  private static final Linker LINKER = Linker.nativeLinker();
  private static final StructLayout STATE = Linker.Option.captureStateLayout();
  private static final Linker.Option CAPTURE = Linker.Option.captureCallState("errno");
  private static final VarHandle ERRNO =
      STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

  private Libc() {}

  static MethodHandle function(String name, MemoryLayout result, MemoryLayout... arguments) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(result, arguments),
        CAPTURE);
  }

  /// Returns a handle for a variadic function.
  ///
  /// @param fixedArguments number of arguments before the variadic ones
  static MethodHandle variadic(
      String name, int fixedArguments, MemoryLayout result, MemoryLayout... arguments) {
    return LINKER.downcallHandle(
        LINKER.defaultLookup().findOrThrow(name),
        FunctionDescriptor.of(result, arguments),
        CAPTURE,
        Linker.Option.firstVariadicArg(fixedArguments));
  }

  /// Allocates the segment in which a call captures `errno`.
  static MemorySegment allocateCallState(Arena arena) {
    return arena.allocate(STATE);
  }

  static int errno(MemorySegment state) {
    return (int) ERRNO.get(state, 0L);
  }

  /// A downcall that captures `errno` in `state` and may allocate its arguments in `arena`.
  interface Call {
    long run(MemorySegment state, Arena arena) throws Throwable;
  }

  /// Runs a call and returns its result.
  ///
  /// @throws IOException if the result is negative; the message starts with `errorContext`
  static long call(String errorContext, Call call) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = allocateCallState(arena);
      long result = call.run(state, arena);
      if (result < 0) {
        throw toException(errorContext, errno(state));
      }
      return result;
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /// Runs a call and returns `errno` if it failed, otherwise 0.
  static int errnoOf(Call call) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = allocateCallState(arena);
      return call.run(state, arena) < 0 ? errno(state) : 0;
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }

  /// Creates the exception for a failed call.
  static IOException toException(String context, int errno) {
    return new IOException(context + ": " + strerror(errno));
  }

  /// Wraps a throwable that `invokeExact` declares but a native call should never throw.
  static IllegalStateException unexpected(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return new IllegalStateException("cannot invoke a C library function", thrown);
  }

  private static final MethodHandle STRERROR =
      LINKER.downcallHandle(
          LINKER.defaultLookup().findOrThrow("strerror"),
          FunctionDescriptor.of(
              ValueLayout.ADDRESS.withTargetLayout(
                  MemoryLayout.sequenceLayout(256, ValueLayout.JAVA_BYTE)),
              ValueLayout.JAVA_INT));

  private static String strerror(int errno) {
    try {
      return ((MemorySegment) STRERROR.invokeExact(errno)).getString(0);
    } catch (Throwable e) {
      throw unexpected(e);
    }
  }
}
