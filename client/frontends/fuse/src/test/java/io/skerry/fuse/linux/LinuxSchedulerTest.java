package io.skerry.fuse.linux;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs against the real kernel.
@EnabledOnOs(OS.LINUX)
final class LinuxSchedulerTest {
  private final LinuxScheduler scheduler = new LinuxScheduler();

  @Test
  void currentThreadIsRunnableRegardlessOfName() throws IOException {
    Path self = Path.of("/proc/thread-self").toRealPath();
    int thread = Integer.parseInt(String.valueOf(self.getFileName()));
    String name = Files.readString(self.resolve("comm")).strip();
    Files.writeString(self.resolve("comm"), "a) S (b");
    try {
      assertTrue(scheduler.isRunnable(thread));
      assertTrue(scheduler.cpuTimeNanos(thread) > 0);
    } finally {
      Files.writeString(self.resolve("comm"), name);
    }
  }

  @Test
  void sleepingAndExitedThreadsAreNotRunnable() {
    assertFalse(scheduler.isRunnable((int) ProcessHandle.current().pid()));
    assertFalse(scheduler.isRunnable(Integer.MAX_VALUE));
    assertEquals(0, scheduler.cpuTimeNanos(Integer.MAX_VALUE));
  }

  @Test
  void hiddenThreadIsAssumedRunnable(@TempDir Path empty) {
    assertTrue(new LinuxScheduler(empty).isRunnable((int) ProcessHandle.current().pid()));
  }

  @Test
  void threadStatsRequireSchedstatAndSamePidNamespace(@TempDir Path proc) throws IOException {
    assertTrue(scheduler.hasThreadStats());
    LinuxScheduler other = new LinuxScheduler(proc);
    assertFalse(other.hasThreadStats());
    String pid = Long.toString(ProcessHandle.current().pid());
    Path schedstat = Files.createDirectories(proc.resolve(pid, "task", pid)).resolve("schedstat");
    Path self = Files.createSymbolicLink(proc.resolve("self"), Path.of(pid));
    assertFalse(other.hasThreadStats());
    Files.writeString(schedstat, "5 0 1");
    assertTrue(other.hasThreadStats());
    Files.delete(self);
    Files.createSymbolicLink(self, Files.createDirectory(proc.resolve('1' + pid)));
    assertFalse(other.hasThreadStats());
  }

  @Test
  void tickClockTracksNanoTime() {
    long before = System.nanoTime();
    long ticks = scheduler.tickNanos();

    assertTrue(ticks > before - TimeUnit.SECONDS.toNanos(10) && ticks <= System.nanoTime());
  }
}
