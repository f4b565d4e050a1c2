package io.skerry.fuse.linux;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.atomic.AtomicBoolean;

/// A native file descriptor, not inherited by child processes.
final class Descriptor implements AutoCloseable {
  private static final int READ_WRITE = 2;
  private static final int CLOSE_ON_EXEC = 02000000;

  private static final MethodHandle OPEN = Libc.variadic("open", 2, JAVA_INT, ADDRESS, JAVA_INT);
  private static final MethodHandle CLOSE = Libc.function("close", JAVA_INT, JAVA_INT);
  private static final MethodHandle READ =
      Libc.function("read", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle WRITE =
      Libc.function("write", JAVA_LONG, JAVA_INT, ADDRESS, JAVA_LONG);
  private static final MethodHandle IOCTL =
      Libc.variadic("ioctl", 2, JAVA_INT, JAVA_INT, JAVA_LONG, ADDRESS);

  private final int number;
  private final AtomicBoolean closed = new AtomicBoolean();

  Descriptor(int number) {
    this.number = number;
  }

  static Descriptor open(String path) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = Libc.state(arena);
      int opened =
          (int) OPEN.invokeExact(state, arena.allocateFrom(path), READ_WRITE | CLOSE_ON_EXEC);
      if (opened < 0) {
        throw Libc.failed(path, Libc.errno(state));
      }
      return new Descriptor(opened);
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  int number() {
    return number;
  }

  /// @param state receives `errno`
  /// @return the number of bytes read, or a negative value on error
  long read(MemorySegment state, MemorySegment target) {
    try {
      return (long) READ.invokeExact(state, number, target, target.byteSize());
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  long write(MemorySegment state, MemorySegment source) {
    try {
      return (long) WRITE.invokeExact(state, number, source, source.byteSize());
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  /// @param argument pointer to the ioctl argument
  void control(String what, long request, MemorySegment argument) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = Libc.state(arena);
      if ((int) IOCTL.invokeExact(state, number, request, argument) < 0) {
        throw Libc.failed(what, Libc.errno(state));
      }
    } catch (IOException e) {
      throw e;
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  @Override
  public void close() {
    if (!closed.compareAndSet(false, true)) {
      return;
    }
    try (Arena arena = Arena.ofConfined()) {
      // Linux releases the descriptor even if close fails.
      int _ = (int) CLOSE.invokeExact(Libc.state(arena), number);
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }
}
