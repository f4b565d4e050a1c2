package io.skerry.cli;

import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Subcommand;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Command;

/// Prints a completion script for bash and zsh.
@Command(
    name = "completion",
    header = "Print a completion script for bash and zsh.",
    footer = {
      "  source <(skerry completion)",
      "  skerry completion > /etc/bash_completion.d/skerry"
    })
final class CompletionCommand extends Subcommand {

  @Override
  public Integer call() {
    // An empty command name loads all commands.
    CommandLine all = new CommandTable(context()).commandLine("");
    printLine(AutoComplete.bash("skerry", all));
    return ExitCode.DONE;
  }
}
