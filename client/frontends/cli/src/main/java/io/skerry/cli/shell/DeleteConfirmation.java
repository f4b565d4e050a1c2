package io.skerry.cli.shell;

import java.io.IOException;
import picocli.CommandLine.Option;

/// The `--yes` option of a command that otherwise asks the user to type the name of what it
// deletes.

public final class DeleteConfirmation {
  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask for confirmation.")
  private boolean yes;

  /// @throws CommandException unless the user confirms
  public void require(Terminal terminal, String name, String consequence) throws IOException {
    if (yes) {
      return;
    }
    if (!terminal.isInteractive()) {
      throw CommandException.of("this permanently deletes " + consequence + "; confirm with --yes");
    }
    terminal.note("This permanently deletes " + consequence + ".");
    terminal.confirm("Type " + name + " to confirm:", name::equals);
  }
}
