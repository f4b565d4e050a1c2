package io.skerry.localcluster;

import io.skerry.provision.PidFile;
import io.skerry.provision.ProvisionException;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.StandaloneFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/// The standalone server of a directory, as seen by the commands that start and stop it.
public record StandaloneProcess(LocalLayout layout) {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  public StandaloneFiles files() {
    return new StandaloneFiles(layout.dir());
  }

  /// Starts the server in the background unless it is running. A new directory gets free ports and
  /// the sample users.
  void start(Launcher launcher) throws IOException {
    if (files().pid().isAlive()) {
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
    Process process = ServerProcess.spawn(program, layout.dir(), files().log());
    await(files().pid(), process::isAlive);
  }

  void awaitReady() {
    await(files().ready(), files().pid()::isAlive);
  }

  /// Waits for a running server to finish creating the cluster, so that it can be stopped cleanly.
  public void awaitInitialized() {
    new Deadline(START_TIMEOUT, "initialization")
        .await(() -> Files.exists(layout.file()) || !files().pid().isAlive(), () -> {});
  }

  private void await(PidFile file, BooleanSupplier alive) {
    new Deadline(START_TIMEOUT, "the standalone server to start")
        .await(
            file::isAlive,
            () -> {
              if (!alive.getAsBoolean()) {
                String reason = ServerProcess.lastLine(files().log());
                throw ProvisionException.of(
                    "the server exited: " + reason + " (log: " + files().log() + ")");
              }
            });
  }
}
