package io.skerry.cli.shell;

/// A command cannot go on: one line for a person and the exit code that says why.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandException(String message, int exitCode) {
    super(message);
    this.exitCode = exitCode;
  }

  /// Something did not work.
  public static CommandException of(String message) {
    return new CommandException(message, ExitCode.FAILED);
  }

  /// The command was called in a wrong way.
  public static CommandException usage(String message) {
    return new CommandException(message, ExitCode.USAGE);
  }

  public int exitCode() {
    return exitCode;
  }

  public String line() {
    String message = getMessage();
    return message == null ? "failed" : message;
  }
}
