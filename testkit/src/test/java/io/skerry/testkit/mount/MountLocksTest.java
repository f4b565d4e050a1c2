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

/// Locks of programs in two mounts of one directory, by flock(2) and by fcntl(2), which the JDK
/// uses for its file locks.
final class MountLocksTest extends MountScene {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static Process flock(Path file, String... rest) throws IOException {
    List<String> command = new ArrayList<>(List.of("flock"));
    boolean option = rest.length > 0 && rest[0].startsWith("-");
    if (option) {
      command.add(rest[0]);
    }
    command.add(file.toString());
    command.addAll(List.of(rest).subList(option ? 1 : 0, rest.length));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  private static int ended(Process process) throws InterruptedException {
    assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "flock does not end");
    return process.exitValue();
  }

  /// Whether flock(1) cannot have the file now.
  private static boolean taken(Path file) throws Exception {
    return ended(flock(file, "-n", "true")) == 1;
  }

  @Test
  void flockOfOneMountKeepsTheOtherOut() throws Exception {
    Path one = dir("one").resolve("f");
    Path other = dir("other").resolve("f");
    Files.createFile(one);
    Process holder = flock(one, "cat");
    await().atMost(TIMEOUT).until(() -> taken(other));
    List<Process> waiting = new ArrayList<>();
    for (int i = 0; i < 24; i++) { // more than the mount has threads
      waiting.add(flock(other, "true"));
    }
    assertTrue(Files.exists(other));
    Process impatient =
        new ProcessBuilder("timeout", "1", "flock", other.toString(), "true").start();
    assertEquals(124, ended(impatient));
    assertTrue(waiting.stream().allMatch(Process::isAlive));
    holder.getOutputStream().close(); // and so cat ends
    assertEquals(0, ended(holder));
    for (Process process : waiting) {
      assertEquals(0, ended(process));
    }
    // The kernel tells a mount that a file is closed without waiting for the answer.
    await().atMost(TIMEOUT).until(() -> !taken(one));
  }

  @Test
  void aLockShowsWhatOthersHaveWrittenThoughOwnBytesWait() throws Exception {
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
  void theLockOfAnOpenFileDescriptionEndsWithIt() throws Exception {
    Path one = dir("one").resolve("f");
    Files.createFile(one);
    // F_OFD_SETLK with F_WRLCK for all of the file; it holds that until its input ends.
    String script =
        "open(F, '+<', $ARGV[0]) and fcntl(F, 37, my $l = pack('s x30', 1)) or die $!;"
            + " syswrite(STDOUT, '.'); <STDIN>";
    Process holder = new ProcessBuilder("perl", "-e", script, one.toString()).start();
    assertEquals('.', holder.getInputStream().read());
    try (FileChannel other = FileChannel.open(dir("other").resolve("f"), READ, WRITE)) {
      assertNull(other.tryLock());
      holder.getOutputStream().close();
      assertEquals(0, ended(holder));
      await().atMost(TIMEOUT).until(() -> other.tryLock() != null);
    }
  }

  @Test
  void aMountThatIsKilledGivesItsLocksBack() throws Exception {
    MountProcess killed = mount("one");
    Path one = killed.dir().resolve("f");
    Path other = dir("other").resolve("f");
    Files.createFile(one);
    Process holder = flock(one, "cat");
    await().atMost(TIMEOUT).until(() -> taken(other));
    killed.kill();
    assertEquals(0, ended(flock(other, "true"))); // when its session has ended
    holder.destroyForcibly().waitFor();
  }
}
