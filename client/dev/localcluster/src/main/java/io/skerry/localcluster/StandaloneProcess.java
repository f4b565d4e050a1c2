package io.skerry.localcluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The standalone server of a directory, as seen by the commands that start and stop it.
public record StandaloneProcess(LocalLayout layout) {
  /// Locked by the server for as long as it runs.
  static final String LOCK = "standalone.lock";

  /// Files that describe the process and hold no cluster data.
  static final List<String> FILES =
      List.of(LOCK, "standalone.pid", "standalone.ready", "standalone.log");

  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  /// Written by the server as soon as it holds the lock.
  PidFile pid() {
    return PidFile.standalone(layout.dir());
  }

  /// Written by the server when it can store files.
  PidFile ready() {
    return new PidFile(layout.dir().resolve("standalone.ready"));
  }

  Path log() {
    return layout.dir().resolve("standalone.log");
  }

  /// Starts the server in the background unless it is running. A new directory gets free ports and
  /// the sample users.
  void start(Launcher launcher) throws IOException {
    if (pid().isAlive()) {
      return;
    }
    Path bin = launcher.distribution().resolve("bin");
    List<String> command =
        new ArrayList<>(List.of(bin.resolve("skerry").toString(), "server", "standalone"));
    command.add("--dir=" + layout.dir());
    if (!Files.exists(layout.file())) {
      command.addAll(List.of("--port=0", "--demo"));
    }
    ProcessBuilder program = ServerProcess.detached(new ProcessBuilder(command));
    // The server runs in its own directory, where a relative JAVA_HOME would not resolve.
    program.environment().put("SKERRY_JAVA", System.getProperty("java.home"));
    Process process = ServerProcess.spawn(program, layout.dir(), log());
    await(pid(), process::isAlive);
  }

  void awaitReady() {
    await(ready(), pid()::isAlive);
  }

  /// Waits for a running server to finish creating the cluster, so that it can be stopped cleanly.
  public void awaitInitialized() {
    new Deadline(START_TIMEOUT, "initialization")
        .await(() -> Files.exists(layout.file()) || !pid().isAlive(), () -> {});
  }

  private void await(PidFile file, BooleanSupplier alive) {
    new Deadline(START_TIMEOUT, "the standalone server to start")
        .await(
            file::isAlive,
            () -> {
              if (!alive.getAsBoolean()) {
                String reason = ServerProcess.lastLine(log()).replaceFirst("^skerry: ", "");
                throw LocalClusterException.of(
                    "the server exited: " + reason + " (log: " + log() + ")");
              }
            });
  }

  public void deleteFiles() throws IOException {
    for (String name : FILES) {
      Files.deleteIfExists(layout.dir().resolve(name));
    }
  }
}
