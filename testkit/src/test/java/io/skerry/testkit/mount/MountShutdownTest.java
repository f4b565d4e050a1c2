package io.skerry.testkit.mount;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.Prerequisites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/// Tests unmounting, and mount processes that are stopped, killed or hung.
@Order(1)
class MountShutdownTest extends MountFixture {
  @Test
  void unmountSucceedsOnlyAfterFilesAreClosed() throws Exception {
    MountProcess mount = mount("one");
    Path file = mount.dir().resolve("file");
    try (FileChannel open = FileChannel.open(file, CREATE, WRITE)) {
      open.write(ByteBuffer.wrap(bytes(10)));
      IllegalStateException busy = assertThrows(IllegalStateException.class, mount::unmount);
      assertTrue(busy.toString().contains("busy"), busy.toString());
    }
    mount.unmount();
    assertFalse(Files.exists(file));
    assertArrayEquals(bytes(10), readCommitted("file"));
    assertTrue(mount.log().contains("unmounted: "), mount.log());
  }

  @Test
  void sigtermFlushesOpenFiles() throws Exception {
    MountProcess mount = mount("one");
    try (FileChannel open = FileChannel.open(mount.dir().resolve("file"), CREATE, WRITE)) {
      open.write(ByteBuffer.wrap(bytes(70_000)));
      mount.stop();
      assertArrayEquals(bytes(70_000), readCommitted("file"));
      assertThrows(IOException.class, () -> open.write(ByteBuffer.wrap(bytes(1))));
    } catch (FileSystemException e) {
      // Expected: close fails because the file system is unmounted.
    } catch (IOException e) {
      assertTrue(String.valueOf(e.getMessage()).contains("not connected"), e.toString());
    }
  }

  @Test
  void sigkillUnblocksCallersAndAllowsRemount() throws Exception {
    MountProcess mount = mount("one");
    Files.write(mount.dir().resolve("kept"), bytes(1_000));
    Process writer =
        new ProcessBuilder("dd", "if=/dev/zero", "of=" + mount.dir().resolve("big"), "bs=64k")
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    await()
        .atMost(Duration.ofSeconds(30))
        .until(() -> Files.size(mount.dir().resolve("big")) > 1 << 20);
    mount.kill();
    assertTrue(writer.waitFor(60, TimeUnit.SECONDS), "the writer did not exit");
    assertTrue(writer.exitValue() != 0);
    assertThrows(IOException.class, () -> Files.size(mount.dir().resolve("kept")));
    Path remounted = mount("one").dir();
    assertArrayEquals(bytes(1_000), Files.readAllBytes(remounted.resolve("kept")));
    Files.write(remounted.resolve("new"), bytes(10));
  }

  /// A thread blocked in the kernel keeps its killed process's descriptors open. That race cannot
  /// be triggered reliably, so another process holds duplicates of the descriptors instead.
  @Test
  void sigkillUnblocksCallersEvenIfFuseDeviceStaysOpen() throws Exception {
    Prerequisites.root();
    MountProcess mount = mount("one");
    String script =
        """
        pid = %d
        for number in os.listdir(f'/proc/{pid}/fd'):
          libc.syscall(438, os.pidfd_open(pid), int(number), 0) # pidfd_getfd
        held = [os.path.realpath('/proc/self/fd/' + n) for n in os.listdir('/proc/self/fd')]
        os.kill(pid, 9)
        import signal
        signal.alarm(15)
        while (result := call('access', b'one/missing', 0)) != 'ENOTCONN': pass
        print('/dev/fuse' in held, result)
        """
            .formatted(mount.pid());
    assertEquals("True ENOTCONN", python(directory, script));
  }

  @Test
  void forcedUnmountRemovesHungMount() throws Exception {
    Prerequisites.root();
    MountProcess mount = mount("one");
    Process inside =
        new ProcessBuilder("sh", "-c", "read -r line; exec ls")
            .directory(mount.dir().toFile())
            .start();
    shell(directory, "kill -STOP " + mount.pid());
    try {
      inside.getOutputStream().close();
      IllegalStateException failure = assertThrows(IllegalStateException.class, () -> mount("one"));
      assertTrue(failure.toString().contains("`skerry unmount --force`"), failure.toString());
      mount.runUnmount("--force");
      assertTrue(inside.waitFor(60, TimeUnit.SECONDS), "the blocked process did not exit");
      assertTrue(inside.exitValue() != 0);
      assertEquals("", shell(directory, "ls one"));
    } finally {
      shell(directory, "kill -CONT " + mount.pid());
    }
  }
}
