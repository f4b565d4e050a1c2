package io.skerry.sync.internal.folder;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.skerry.disk.DiskCall;
import io.skerry.sync.Scan;
import io.skerry.sync.internal.state.SyncState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Counts the system calls of a pass between two folders with `strace`.
@Tag("e2e")
@ResourceLock(TestFolder.LOCK)
class SystemCallCountTest {
  private static final int FILES = 100;

  @TempDir Path temp;

  @Test
  void readingAndWritingADeepFileTakesFewCalls() throws Exception {
    try (TestFolder local = new TestFolder(temp.resolve("local"));
        TestFolder remote = new TestFolder(temp.resolve("remote"));
        SyncState state = SyncState.inMemory()) {
      local.write("a/b/c/d/e/f/first", "loads the classes");
      local.pairWith(remote, state).sync(Scan.RETRY);
      local.shell("cd a/b/c/d/e/f; for i in $(seq " + FILES + "); do echo $i >f$i; done");
      long calls =
          count(() ->
              assertEquals(
                  FILES, local.pairWith(remote, state).sync(Scan.RETRY).uploaded().files()));
      assertTrue(calls > FILES && calls < 75 * FILES, calls + " calls");
    }
  }

  /// Returns the number of file system calls that an action makes on this thread.
  private long count(DiskCall.Action action) throws IOException {
    Path trace = temp.resolve("trace");
    Path errors = temp.resolve("errors");
    Process strace =
        new ProcessBuilder(
                "env",
                "strace",
                "--trace=%file,%desc",
                "--output=" + trace,
                "--attach=" + Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName())
            .redirectError(errors.toFile())
            .start();
    try {
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> !strace.isAlive() || Files.readString(errors).contains("attached"));
      assumeTrue(strace.isAlive(), "requires strace and ptrace permission");
      action.run();
    } finally {
      strace.destroy();
      strace.onExit().join();
    }
    return Files.readAllLines(trace).size();
  }
}
