package io.skerry.cli.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.Terminal;
import io.skerry.provision.PidFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("e2e")
final class AotTrainingDirectoryTest {
  @TempDir Path libraries = Path.of("");

  /// A fake `skerry warm` that starts one idle server and prints its training directory.
  static final class FakeWarmCommand {
    private FakeWarmCommand() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
      try (AotTrainingDirectory dir = AotTrainingDirectory.create(Path.of(arguments[0]))) {
        Files.createDirectories(dir.layout().node("m1"));
        Process server = new ProcessBuilder("sleep", "120").start();
        dir.layout().pid("m1").write(server.pid());
        serverPidFile(Path.of(arguments[0])).write(server.pid());
        System.out.println(dir.path());
        server.waitFor();
      }
    }
  }

  /// Returns a copy of the server's PID file that outlives the training directory.
  private static PidFile serverPidFile(Path libraries) {
    return PidFile.in(libraries);
  }

  @AfterEach
  void killServer() {
    serverPidFile(libraries)
        .pid()
        .flatMap(ProcessHandle::of)
        .ifPresent(ProcessHandle::destroyForcibly);
  }

  @Test
  void sigtermStopsServerAndDeletesDirectory() throws Exception {
    Process warm = startWarm();
    Path dir = readTrainingDir(warm);

    warm.destroy();
    warm.waitFor();

    assertFalse(serverPidFile(libraries).isAlive());
    assertFalse(Files.exists(dir));
  }

  @Test
  void cleanupAffectsOnlyAbandonedRuns() throws Exception {
    Process warm = startWarm();
    Path dir = readTrainingDir(warm);
    Process unrelated = new ProcessBuilder("sleep", "120").start();
    try {
      Path reused = Files.createDirectory(dir.resolve("cluster/nodes/s1"));
      Files.writeString(PidFile.in(reused).path(), unrelated.pid() + " 1\n");
      clearAbandoned();
      assertTrue(serverPidFile(libraries).isAlive());

      warm.destroyForcibly().waitFor();
      clearAbandoned();

      assertFalse(serverPidFile(libraries).isAlive());
      assertFalse(Files.exists(dir));
      unrelated.destroy();
      assertEquals(128 + 15, unrelated.waitFor(), "cleanup must not kill an unrelated process");
    } finally {
      unrelated.destroy();
    }
  }

  private Process startWarm() throws IOException {
    String java = ProcessHandle.current().info().command().orElseThrow();
    String classes = System.getProperty("java.class.path");
    return new ProcessBuilder(
            java, "-cp", classes, FakeWarmCommand.class.getName(), libraries.toString())
        .start();
  }

  private static Path readTrainingDir(Process warm) throws IOException {
    return Path.of(Objects.requireNonNull(warm.inputReader(StandardCharsets.UTF_8).readLine()));
  }

  private void clearAbandoned() throws IOException {
    OutputStream none = OutputStream.nullOutputStream();
    AotTrainingDirectory.clearAbandoned(libraries, new Terminal(none, none, false));
  }
}
