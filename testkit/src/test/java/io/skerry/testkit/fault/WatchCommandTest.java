package io.skerry.testkit.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.BufferedReader;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Runs `skerry watch` as a separate process, as a script would.
@ExtendWith(SharedCluster.class)
@Tag("e2e")
class WatchCommandTest {
  private static final int SIGTERM_EXIT = 128 + 15;

  @TempDir Path home;

  @BeforeEach
  void configure(LocalCluster shared) throws Exception {
    CliRun.of(shared, home, List.of("alice", "bob"));
  }

  private Process start(String... arguments) throws Exception {
    List<String> command = new CliRun(home).processCommand("-Xmx64m");
    command.add("watch");
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.environment().put("HOME", home.toString());
    builder.environment().remove("SKERRY_CLUSTER");
    builder.redirectError(stderrFile());
    return builder.start();
  }

  private File stderrFile() {
    return home.resolve("error").toFile();
  }

  private List<String> output(Process process) throws Exception {
    List<String> lines = process.inputReader().lines().toList();
    assertTrue(process.waitFor(60, TimeUnit.SECONDS));
    assertEquals(0, process.exitValue(), () -> text(stderrFile().toPath()));
    return lines;
  }

  /// Returns the command's error lines, without warnings from the JVM or libraries.
  private List<String> errorLines() {
    return text(stderrFile().toPath()).lines().filter(line -> line.startsWith("skerry:")).toList();
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (java.io.IOException e) {
      return e.toString();
    }
  }

  @Test
  void resumesFromCursor(LocalCluster shared) throws Exception {
    try (Skerry alice = shared.connect("alice")) {
      alice.files().createDirectory("/demo/script", 0755);
      String cursor = output(start("--cursor", "/demo/script")).get(0);
      alice.files().createDirectory("/demo/script/a", 0755);
      alice.files().rename("/demo/script/a", "/demo/script/b", false);

      List<String> lines = output(start("--from", cursor, "--until-idle", "1", "/demo/script"));
      assertEquals(2, lines.size(), lines::toString);
      assertTrue(lines.get(0).endsWith(" created    /demo/script/a"), lines.get(0));
      assertTrue(
          lines.get(1).endsWith(" moved      /demo/script/a -> /demo/script/b"), lines.get(1));

      List<String> json = output(start("--json", "-n", "1", "--from", cursor, "/demo/script"));
      assertEquals(1, json.size());
      assertTrue(json.get(0).contains("\"kind\":\"created\","), json::toString);
      assertTrue(json.get(0).contains("\"path\":\"/demo/script/a\""), json::toString);
    }
  }

  @Test
  void printsEventsImmediatelyAndExitsOnSigterm(LocalCluster shared) throws Exception {
    try (Skerry alice = shared.connect("alice")) {
      alice.files().createDirectory("/demo/live-script", 0755);
      String cursor = output(start("--cursor", "/demo/live-script")).get(0);
      Process watch = start("--from", cursor, "/demo/live-script");
      try (BufferedReader lines = watch.inputReader()) {
        for (int i = 0; i < 3; i++) {
          alice.files().createDirectory("/demo/live-script/d" + i, 0755);
          String line = lines.readLine();
          assertTrue(line.endsWith("/demo/live-script/d" + i), line);
        }
        watch.destroy();
        assertTrue(watch.waitFor(60, TimeUnit.SECONDS));
        assertEquals(SIGTERM_EXIT, watch.exitValue());
      } finally {
        watch.destroyForcibly();
      }
      assertEquals(List.of(), errorLines());
    }
  }

  @Test
  void exitsOnClosedPipe(LocalCluster shared) throws Exception {
    try (Skerry alice = shared.connect("alice")) {
      alice.files().createDirectory("/demo/closed-pipe", 0755);
      String cursor = output(start("--cursor", "/demo/closed-pipe")).get(0);
      Process watch = start("--from", cursor, "/demo/closed-pipe");
      try {
        watch.getInputStream().close();
        alice.files().createDirectory("/demo/closed-pipe/d", 0755);
        assertTrue(watch.waitFor(60, TimeUnit.SECONDS));
        assertEquals(List.of(), errorLines());
      } finally {
        watch.destroyForcibly();
      }
    }
  }

  @Test
  void invalidCursorPrintsOneErrorLine(LocalCluster shared) throws Exception {
    Process watch = start("--from", "nonsense", "/demo");
    assertTrue(watch.waitFor(60, TimeUnit.SECONDS));
    assertEquals(1, watch.exitValue());
    assertEquals(List.of("skerry: \"nonsense\" is not a valid change feed cursor"), errorLines());
    assertTrue(!shared.metadataServers().isEmpty());
  }
}
