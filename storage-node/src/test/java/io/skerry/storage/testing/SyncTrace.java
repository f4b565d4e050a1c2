package io.skerry.storage.testing;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

/// The syncs that a process has ended, as `strace` sees them. Each is held up for a moment, so that
/// whoever does not wait for one is seen to answer before it.
public final class SyncTrace implements AutoCloseable {
  private static final Pattern SYNCED = Pattern.compile("sync\\(\\d+<(.*)>\\) += 0");

  private final Process strace;
  private final Path file;

  private SyncTrace(Process strace, Path file) {
    this.strace = strace;
    this.file = file;
  }

  /// Watches from now on. Skips the test where that is not possible.
  public static SyncTrace of(long pid, Path directory) throws IOException {
    Path file = directory.resolve("trace");
    Path said = directory.resolve("strace");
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
            .redirectError(said.toFile())
            .start();
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> !strace.isAlive() || Files.readString(said).contains("attached"));
    return strace.isAlive()
        ? new SyncTrace(strace, file)
        : abort("needs strace, and the right to use it: " + Files.readString(said));
  }

  /// Names of the files and directories, in the order in which their syncs have ended.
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
