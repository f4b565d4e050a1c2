package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.Quantity;
import io.skerry.localcluster.Launcher;
import io.skerry.provision.launch.HugePages;
import io.skerry.provision.launch.MetadataTool;
import io.skerry.provision.local.LocalNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Launches the servers of the CLI's distribution and prints progress to the terminal.
public record ShellLauncher(CommandContext context) implements Launcher {
  /// Set by `bin/warm` to the directory in which servers write their AOT caches on exit.
  private static final String RECORD = "SKERRY_RECORD";

  private static final int INIT_SECONDS = 60;

  @Override
  public String initialize(Path spec) throws IOException {
    return new MetadataTool(context.serverJvm()).initialize(spec, INIT_SECONDS);
  }

  @Override
  public Path distribution() {
    return context.distributionOrFail();
  }

  @Override
  public ProcessBuilder server(LocalNode node, Path config) {
    List<String> arguments = List.of("--config", config.toString());
    ProcessBuilder process =
        new ProcessBuilder(
            context
                .variable(RECORD)
                .map(dir -> Path.of(dir, node.name() + ".aot"))
                .map(cache -> context.serverJvm().trainingCommand(node.role(), cache, arguments))
                .orElseGet(() -> context.serverJvm().command(node.role(), arguments)));
    // The JVM suspends threads with SIGUSR2 by default, which JRaft uses for its dumps.
    process.environment().putIfAbsent("_JAVA_SR_SIGNUM", "40");
    HugePages.detect().configure(node.role(), process.environment());
    return process;
  }

  @Override
  public boolean detachesServers() {
    return context.variable(RECORD).isEmpty();
  }

  @Override
  public String command() {
    return context.command();
  }

  @Override
  public void progress(String message) {
    context.terminal().step(message);
  }

  @Override
  public void completed(String message, double seconds) {
    progress(message + " (" + Quantity.formatSeconds(seconds) + ")");
  }
}
