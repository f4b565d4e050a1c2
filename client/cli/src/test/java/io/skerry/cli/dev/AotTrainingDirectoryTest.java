package io.skerry.cli.dev;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.cli.shell.Terminal;
import io.skerry.localcluster.PidFile;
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

  /// A `warm` whose one server does nothing; it says where its folder is.
  static final class Warming {
    private Warming() {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
      try (AotTrainingDirectory dir = AotTrainingDirectory.create(Path.of(arguments[0]))) {
        Files.createDirectories(dir.layout().node("m1"));
        Process server = new ProcessBuilder("sleep", "120").start();
        dir.layout().pid("m1").write(server.pid());
        server(Path.of(arguments[0])).write(server.pid());
        System.out.println(dir.path());
        server.waitFor();
      }
    }
  }

  /// Outlasts the folder.
  private static PidFile server(Path libraries) {
    return PidFile.in(libraries);
  }

  @AfterEach
  void endServer() {
    server(libraries).pid().flatMap(ProcessHandle::of).ifPresent(ProcessHandle::destroyForcibly);
  }

  @Test
  void aWarmThatIsToldToEndLeavesNothing() throws Exception {
    Process warm = warm();
    Path dir = dir(warm);

    warm.destroy();
    warm.waitFor();

    assertFalse(server(libraries).isAlive());
    assertFalse(Files.exists(dir));
  }

  @Test
  void whatAKilledOneHasLeftIsClearedAndNothingElse() throws Exception {
    Process warm = warm();
    Path dir = dir(warm);
    Process stranger = new ProcessBuilder("sleep", "120").start();
    try {
      Path reused = Files.createDirectory(dir.resolve("cluster/nodes/s1"));
      Files.writeString(PidFile.in(reused).path(), stranger.pid() + " 1\n");
      clearAbandoned();
      assertTrue(server(libraries).isAlive());

      warm.destroyForcibly().waitFor();
      clearAbandoned();

      assertFalse(server(libraries).isAlive());
      assertFalse(Files.exists(dir));
      stranger.destroy();
      assertEquals(128 + 15, stranger.waitFor(), "it was not killed before");
    } finally {
      stranger.destroy();
    }
  }

  private Process warm() throws IOException {
    String java = ProcessHandle.current().info().command().orElseThrow();
    String classes = System.getProperty("java.class.path");
    return new ProcessBuilder(java, "-cp", classes, Warming.class.getName(), libraries.toString())
        .start();
  }

  private static Path dir(Process warm) throws IOException {
    return Path.of(Objects.requireNonNull(warm.inputReader(StandardCharsets.UTF_8).readLine()));
  }

  private void clearAbandoned() throws IOException {
    OutputStream none = OutputStream.nullOutputStream();
    AotTrainingDirectory.clearAbandoned(libraries, new Terminal(none, none, false));
  }
}
