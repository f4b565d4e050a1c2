package io.skerry.cli;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.ExitCode;
import java.util.concurrent.Callable;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// Prints a completion script for bash and zsh.
@Command(
    name = "completion",
    header = "Print a completion script for bash and zsh.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  source <(skerry completion)",
      "  skerry completion > /etc/bash_completion.d/skerry"
    })
final class CompletionCommand implements Callable<Integer> {
  private final CommandContext context;

  CompletionCommand(CommandContext context) {
    this.context = context;
  }

  @Override
  public Integer call() {
    // An empty command name loads all commands.
    CommandLine all = new CommandTable(context).commandLine("");
    context.terminal().line(AutoComplete.bash("skerry", all));
    return ExitCode.DONE;
  }
}
