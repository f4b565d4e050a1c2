package io.skerry.cli.dev;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Resumes paused servers with SIGCONT.
@Command(
    name = "resume",
    header = "Resume paused servers (SIGCONT).",
    footer = {"  skerry dev resume s1", "  skerry dev resume leader:1", "  skerry dev resume all"})
public final class DevResume extends Subcommand {
  @Parameters(
      paramLabel = "NODE",
      description =
          "A node name, all, leader (of the root metadata group) or leader:N (of metadata group"
              + " N).")
  private String node = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException {
    Signals.send(context(), directory.cluster(context()), node, "CONT", "resumed");
    return ExitCode.DONE;
  }
}
