package io.skerry.cli.shell;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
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
    if (!yes) {
      ask(terminal, name, "this permanently deletes " + consequence);
    }
  }

  /// A request that fails with UNCONFIRMED where the cluster requires a confirmation.
  public interface Request {
    void send(boolean confirmed) throws SkerryException;
  }

  /// Sends a request, and asks the user only if the cluster requires that.
  ///
  /// @throws CommandException if the user does not confirm
  public void whenRequired(Terminal terminal, String name, Request request) throws IOException {
    try {
      request.send(yes);
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.UNCONFIRMED) {
        throw e;
      }
      ask(terminal, name, e.reason());
      request.send(/* confirmed= */ true);
    }
  }

  private static void ask(Terminal terminal, String name, String warning) throws IOException {
    if (!terminal.isInteractive()) {
      throw CommandException.of(warning + "; confirm with --yes");
    }
    terminal.note(Character.toUpperCase(warning.charAt(0)) + warning.substring(1) + ".");
    terminal.confirm("Type " + name + " to confirm:", name::equals);
  }
}
