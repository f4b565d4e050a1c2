package io.skerry.cli.dev;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Resumes paused servers with SIGCONT.
@Command(
    name = "resume",
    header = "Resume paused servers (SIGCONT).",
    footerHeading = "%nExamples:%n",
    footer = {"  skerry dev resume s1", "  skerry dev resume leader:1", "  skerry dev resume all"})
public final class DevResume implements Callable<Integer> {
  @Parameters(
      paramLabel = "NODE",
      description =
          "A node name, all, leader (of the root metadata group) or leader:N (of metadata group"
              + " N).")
  private String node = "";

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  private final CommandContext context;

  public DevResume(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() throws IOException {
    Signals.send(context, directory.cluster(context), node, "CONT", "resumed");
    return ExitCode.DONE;
  }
}
