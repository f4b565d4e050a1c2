package io.skerry.cli.shell;

/// Aborts a command with a one-line error message and an exit code.
public final class CommandException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int exitCode;

  private CommandException(String message, int exitCode) {
    super(message);
    this.exitCode = exitCode;
  }

  /// Creates an exception for a failed operation (exit code 1).
  public static CommandException of(String message) {
    return new CommandException(message, ExitCode.FAILED);
  }

  /// Creates an exception for invalid arguments (exit code 2).
  public static CommandException usage(String message) {
    return new CommandException(message, ExitCode.USAGE);
  }

  /// Throws a usage error unless an option's value is between `min` and `max`, inclusive.
  public static void requireInRange(String option, long value, long min, long max) {
    if (value < min || value > max) {
      throw usage(option + " must be between " + min + " and " + max);
    }
  }

  public int exitCode() {
    return exitCode;
  }

  public String line() {
    String message = getMessage();
    return message == null ? "failed" : message;
  }
}
