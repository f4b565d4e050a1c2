package io.skerry.fuse.linux;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// What Linux tells of its time and of the threads of other programs.
public class LinuxScheduler {
  private static final int CLOCK_MONOTONIC_COARSE = 6;
  private static final MethodHandle CLOCK =
      Libc.function(
          "clock_gettime", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS);

  /// Answers of any thread, also where `/proc` hides it.
  private static final MethodHandle POLICY =
      Libc.function("sched_getscheduler", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);

  private final Path proc;

  public LinuxScheduler() {
    this(Path.of("/proc"));
  }

  LinuxScheduler(Path proc) {
    this.proc = proc;
  }

  /// Whether `/proc` is there, numbers threads as this process does, and tells their times.
  public boolean showsThreads() {
    int own = (int) ProcessHandle.current().pid();
    try {
      return proc.resolve("self").toRealPath().endsWith(Integer.toString(own)) && ranNanos(own) > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /// Time as it moves with the kernel's ticks, which come late on a crowded host.
  public long tickNanos() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      var _ = (int) CLOCK.invokeExact(Libc.state(arena), CLOCK_MONOTONIC_COARSE, time);
      return TimeUnit.SECONDS.toNanos(time.getAtIndex(ValueLayout.JAVA_LONG, 0))
          + time.getAtIndex(ValueLayout.JAVA_LONG, 1);
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  /// Whether a thread may be running or waiting for a processor: false only if it is known to sleep
  /// or to have ended.
  public boolean runnable(int thread) {
    String stat = read(thread, "stat");
    if (stat.isEmpty()) {
      return !ended(thread);
    }
    return stat.startsWith(") R", stat.lastIndexOf(')')); // its name may have brackets, too
  }

  /// Whether there is certainly no such thread.
  public boolean ended(int thread) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment state = Libc.state(arena);
      return (int) POLICY.invokeExact(state, thread) < 0 && Libc.errno(state) == Libc.ESRCH;
    } catch (Throwable e) {
      throw Libc.impossible(e);
    }
  }

  /// How long a thread has had a processor; 0 if that is not told.
  public long ranNanos(int thread) {
    String times = read(thread, "schedstat");
    return times.isEmpty() ? 0 : Long.parseLong(times, 0, times.indexOf(' '), 10);
  }

  private String read(int thread, String file) {
    try {
      return Files.readString(
          proc.resolve(thread + "/task/" + thread, file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }
}
