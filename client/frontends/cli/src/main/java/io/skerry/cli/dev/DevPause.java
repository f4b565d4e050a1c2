package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Suspends local servers with SIGSTOP.
@Command(
    name = "pause",
    header = "Pause servers (SIGSTOP).",
    footer = {"  skerry dev pause s1", "  skerry dev pause leader:1", "  skerry dev pause all"})
public final class DevPause extends Subcommand {
  @Parameters(
      paramLabel = "NODE",
      description =
          "A node name, all, leader (of the root metadata group) or leader:N (of metadata group"
              + " N).")
  private String node = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    Signals.send(context(), directory.cluster(context()), node, "STOP", "paused");
    return ExitCode.DONE;
  }
}
