package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Tests flock(2) and fcntl(2) locks across two mounts of one directory. The JDK's `FileLock` uses
/// fcntl(2).
final class MountLocksTest extends MountFixture {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static Process flock(Path file, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("flock"));
    boolean option = arguments.length > 0 && arguments[0].startsWith("-");
    if (option) {
      command.add(arguments[0]);
    }
    command.add(file.toString());
    command.addAll(List.of(arguments).subList(option ? 1 : 0, arguments.length));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private static int awaitExit(Process process) throws InterruptedException {
    assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "flock did not exit");
    return process.exitValue();
  }

  private static boolean isLocked(Path file) throws Exception {
    return awaitExit(flock(file, "-n", "true")) == 1;
  }

  @Test
  void flockIsExclusiveAcrossMounts() throws Exception {
    Path one = dir("one").resolve("f");
    Path other = dir("other").resolve("f");
    Files.createFile(one);
    Process holder = flock(one, "cat");
    await().atMost(TIMEOUT).until(() -> isLocked(other));
    List<Process> waiting = new ArrayList<>();
    for (int i = 0; i < 24; i++) { // more waiters than FUSE worker threads
      waiting.add(flock(other, "true"));
    }
    assertTrue(Files.exists(other));
    Process timedWaiter =
        new ProcessBuilder("timeout", "1", "flock", other.toString(), "true").start();
    assertEquals(124, awaitExit(timedWaiter));
    assertTrue(waiting.stream().allMatch(Process::isAlive));
    holder.getOutputStream().close(); // makes cat exit
    assertEquals(0, awaitExit(holder));
    for (Process process : waiting) {
      assertEquals(0, awaitExit(process));
    }
    // The kernel sends RELEASE asynchronously.
    await().atMost(TIMEOUT).until(() -> !isLocked(one));
  }

  @Test
  void lockRevealsRemoteWritesDespiteBufferedData() throws Exception {
    Path one = dir("one").resolve("f");
    Files.write(one, new byte[100]);
    try (FileChannel a = FileChannel.open(one, READ, WRITE);
        FileChannel b = FileChannel.open(dir("other").resolve("f"), READ, WRITE)) {
      assertArrayEquals(new byte[100], read(a, 0, 100));
      a.write(ByteBuffer.wrap(new byte[] {1}), 0);
      try (FileLock _ = b.lock(1, 1, false)) {
        b.write(ByteBuffer.wrap(new byte[] {2}), 1);
      }
      try (FileLock _ = a.lock(1, 1, false)) {
        assertArrayEquals(new byte[] {1, 2}, read(a, 0, 2));
      }
    }
  }

  @Test
  void ofdLockIsReleasedOnClose() throws Exception {
    Path one = dir("one").resolve("f");
    Files.createFile(one);
    // Locks the whole file (F_OFD_SETLK, F_WRLCK) until standard input is closed.
    String script =
        "open(F, '+<', $ARGV[0]) and fcntl(F, 37, my $l = pack('s x30', 1)) or die $!;"
            + " syswrite(STDOUT, '.'); <STDIN>";
    Process holder = new ProcessBuilder("perl", "-e", script, one.toString()).start();
    assertEquals('.', holder.getInputStream().read());
    try (FileChannel other = FileChannel.open(dir("other").resolve("f"), READ, WRITE)) {
      assertNull(other.tryLock());
      holder.getOutputStream().close();
      assertEquals(0, awaitExit(holder));
      await().atMost(TIMEOUT).until(() -> other.tryLock() != null);
    }
  }

  @Test
  void locksOfKilledMountExpire() throws Exception {
    MountProcess killed = mount("one");
    Path one = killed.dir().resolve("f");
    Path other = dir("other").resolve("f");
    Files.createFile(one);
    Process holder = flock(one, "cat");
    await().atMost(TIMEOUT).until(() -> isLocked(other));
    killed.kill();
    assertEquals(0, awaitExit(flock(other, "true"))); // blocks until the session expires
    holder.destroyForcibly().waitFor();
  }
}
