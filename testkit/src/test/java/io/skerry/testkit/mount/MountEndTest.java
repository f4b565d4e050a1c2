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

/// A mount is unmounted, stopped or killed, or hangs.
@Order(1)
class MountEndTest extends MountScene {
  @Test
  void aMountInUseStaysAndOneThatIsUnmountedLeavesNothing() throws Exception {
    MountProcess mount = mount("one");
    Path file = mount.dir().resolve("file");
    try (FileChannel open = FileChannel.open(file, CREATE, WRITE)) {
      open.write(ByteBuffer.wrap(bytes(10)));
      IllegalStateException busy = assertThrows(IllegalStateException.class, mount::unmount);
      assertTrue(busy.toString().contains("busy"), busy.toString());
    }
    mount.unmount();
    assertFalse(Files.exists(file));
    assertArrayEquals(bytes(10), stored("file"));
    assertTrue(mount.log().contains("unmounted: "), mount.log());
  }

  @Test
  void aMountThatIsStoppedWritesWhatOpenFilesHave() throws Exception {
    MountProcess mount = mount("one");
    try (FileChannel open = FileChannel.open(mount.dir().resolve("file"), CREATE, WRITE)) {
      open.write(ByteBuffer.wrap(bytes(70_000)));
      mount.stop();
      assertArrayEquals(bytes(70_000), stored("file"));
      assertThrows(IOException.class, () -> open.write(ByteBuffer.wrap(bytes(1))));
    } catch (FileSystemException e) {
      // Closing tells that the mount is gone.
    } catch (IOException e) {
      assertTrue(String.valueOf(e.getMessage()).contains("not connected"), e.toString());
    }
  }

  @Test
  void aKilledMountLeavesNobodyHangingAndIsMountedAgain() throws Exception {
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
    assertTrue(writer.waitFor(20, TimeUnit.SECONDS), "the writer hangs");
    assertTrue(writer.exitValue() != 0);
    assertThrows(IOException.class, () -> Files.size(mount.dir().resolve("kept")));
    Path again = mount("one").dir();
    assertArrayEquals(bytes(1_000), Files.readAllBytes(again.resolve("kept")));
    Files.write(again.resolve("new"), bytes(10));
  }

  /// A thread that waits in the kernel keeps all descriptors of its process open. No test can bring
  /// that moment about, so another process holds them.
  @Test
  void norDoesOneWhoseDescriptorsOutliveIt() throws Exception {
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
        while (said := call('access', b'one/missing', 0)) != 'ENOTCONN': pass
        print('/dev/fuse' in held, said)
        """
            .formatted(mount.pid());
    assertEquals("True ENOTCONN", python(directory, script));
  }

  @Test
  void oneThatHangsIsTakenAwayByForce() throws Exception {
    Prerequisites.root();
    MountProcess mount = mount("one");
    Process inside =
        new ProcessBuilder("sh", "-c", "read -r line; exec ls")
            .directory(mount.dir().toFile())
            .start();
    shell(directory, "kill -STOP " + mount.pid());
    try {
      inside.getOutputStream().close();
      IllegalStateException twice = assertThrows(IllegalStateException.class, () -> mount("one"));
      assertTrue(twice.toString().contains("`skerry unmount --force`"), twice.toString());
      mount.askToUnmount("--force");
      assertTrue(inside.waitFor(20, TimeUnit.SECONDS), "the program hangs");
      assertTrue(inside.exitValue() != 0);
      assertEquals("", shell(directory, "ls one"));
    } finally {
      shell(directory, "kill -CONT " + mount.pid());
    }
  }
}
