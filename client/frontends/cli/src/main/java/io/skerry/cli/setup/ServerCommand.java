package io.skerry.cli.setup;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.NeedsLinux;
import io.skerry.cli.shell.Subcommand;
import io.skerry.provision.ServerRole;
import io.skerry.provision.launch.HugePages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Runs a server as a foreground subprocess, forwarding termination and returning its exit code.
@NeedsLinux
@Command(
    name = "server",
    header = "Run one server in the foreground.",
    description =
        "Set SKERRY_SERVER_HEAP for the heap size (default: by memory) and SKERRY_SERVER_OPTS for"
            + " other JVM options.",
    footer = {
      "  skerry server standalone --dir /srv/skerry     (see: skerry server standalone --help)",
      "  skerry server metadata --config /etc/skerry/m1/conf/metadata.yaml",
      "  skerry server storage --config /etc/skerry/s1/conf/storage.yaml"
    })
public final class ServerCommand extends Subcommand {
  @Parameters(
      paramLabel = "ROLE",
      description = "metadata, storage, worker, or standalone for all three in one process.")
  private String role = "";

  @Option(
      names = "--config",
      paramLabel = "FILE",
      required = true,
      description = "Server configuration file.")
  private String config = "";

  @Override
  public Integer call() throws IOException {
    ServerRole serverRole = ServerRole.of(role);
    Path file = context().normalizedPath(config);
    List<String> command =
        context().serverJvm().command(serverRole, List.of("--config", file.toString()));
    ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
    HugePages.detect().configure(serverRole, builder.environment());
    Process process = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stopAndWait(process), "stop-server"));
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.destroy();
      Thread.currentThread().interrupt();
      throw CommandException.of("interrupted");
    }
  }

  /// Waits for the server to exit, so that it does not outlive this process.
  private static void stopAndWait(Process process) {
    process.destroy();
    try {
      process.waitFor();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
