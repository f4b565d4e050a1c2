package io.skerry.storage.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// Records the completed syncs of a process with `strace`. Each sync is delayed briefly, so that a
/// response that does not wait for it arrives first.
public final class SyncTrace implements AutoCloseable {
  private static final Pattern SYNCED = Pattern.compile("sync\\(\\d+<(.*)>\\) += 0");

  private final Process strace;
  private final Path file;

  private SyncTrace(Process strace, Path file) {
    this.strace = strace;
    this.file = file;
  }

  /// Attaches to the process. Skips the test if `strace` cannot attach.
  public static SyncTrace attach(long pid, Path directory) throws IOException {
    Path file = directory.resolve("trace");
    Path stderr = directory.resolve("strace");
    String calls = "fsync,fdatasync";
    Process strace =
        new ProcessBuilder(
                "env",
                "strace",
                "-fyz",
                "--trace=" + calls,
                "--inject=" + calls + ":delay_enter=100ms",
                "--output=" + file,
                "--attach=" + pid)
            .redirectError(stderr.toFile())
            .start();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !strace.isAlive() || Files.readString(stderr).contains("attached"));
    return strace.isAlive()
        ? new SyncTrace(strace, file)
        : abort("requires strace and ptrace permission: " + Files.readString(stderr));
  }

  /// Returns the names of the synced files and directories, in completion order.
  public List<String> synced() throws IOException {
    return SYNCED
        .matcher(Files.readString(file))
        .results()
        .map(call -> Path.of(call.group(1)).getFileName().toString())
        .toList();
  }

  @Override
  public void close() {
    strace.destroyForcibly().onExit().join();
  }
}
