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

/// Reads the kernel's tick clock and the scheduling state of other processes' threads.
public class LinuxScheduler {
  private static final int CLOCK_MONOTONIC_COARSE = 6;
  private static final MethodHandle CLOCK_GETTIME =
      Libc.function(
          "clock_gettime", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT, ValueLayout.ADDRESS);

  /// Works for any thread, even one hidden in `/proc`.
  private static final MethodHandle SCHED_GETSCHEDULER =
      Libc.function("sched_getscheduler", ValueLayout.JAVA_INT, ValueLayout.JAVA_INT);

  private final Path proc;

  public LinuxScheduler() {
    this(Path.of("/proc"));
  }

  LinuxScheduler(Path proc) {
    this.proc = proc;
  }

  /// Returns whether `/proc` is mounted, belongs to this PID namespace and reports thread CPU
  /// times.
  public boolean hasThreadStats() {
    int pid = (int) ProcessHandle.current().pid();
    try {
      return proc.resolve("self").toRealPath().endsWith(Integer.toString(pid))
          && cpuTimeNanos(pid) > 0;
    } catch (IOException e) {
      return false;
    }
  }

  /// Returns the coarse monotonic time. It advances with kernel ticks, which can lag on an
  /// overloaded host.
  public long tickNanos() {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment time = arena.allocate(ValueLayout.JAVA_LONG, 2);
      var _ =
          (int)
              CLOCK_GETTIME.invokeExact(
                  Libc.allocateCallState(arena), CLOCK_MONOTONIC_COARSE, time);
      return TimeUnit.SECONDS.toNanos(time.getAtIndex(ValueLayout.JAVA_LONG, 0))
          + time.getAtIndex(ValueLayout.JAVA_LONG, 1);
    } catch (Throwable e) {
      throw Libc.unexpected(e);
    }
  }

  /// Returns whether a thread may be running or waiting for a CPU. False only if it is known to be
  /// asleep or to have exited.
  public boolean isRunnable(int thread) {
    String stat = read(thread, "stat");
    if (stat.isEmpty()) {
      return !hasExited(thread);
    }
    // the thread name may contain parentheses
    return stat.startsWith(") R", stat.lastIndexOf(')'));
  }

  /// Returns true only if the thread definitely does not exist.
  public boolean hasExited(int thread) {
    int errno = Libc.errnoOf((state, _) -> (int) SCHED_GETSCHEDULER.invokeExact(state, thread));
    return errno == Libc.ESRCH;
  }

  /// Returns the CPU time consumed by a thread, or 0 if unavailable.
  public long cpuTimeNanos(int thread) {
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
