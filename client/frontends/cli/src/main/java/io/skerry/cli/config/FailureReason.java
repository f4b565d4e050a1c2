package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.error.IoFailures;
import io.skerry.client.spi.FailureText;
import io.skerry.provision.ProvisionException;
import java.io.IOException;
import java.io.UncheckedIOException;

/// Converts exceptions to short error messages and exit codes.
public final class FailureReason {
  private FailureReason() {}

  /// Returns a one-line message, including the path if the exception has one.
  public static String describe(Throwable failure) {
    return switch (failure) {
      case CommandException e -> e.line();
      case ProvisionException e -> String.valueOf(e.getMessage());
      default -> FailureText.describe(failure);
    };
  }

  /// Returns the reason without a path.
  public static String of(IOException failure) {
    return IoFailures.reason(failure);
  }

  /// Unwraps the checked exception.
  public static IOException cause(UncheckedIOException wrapped) {
    IOException cause = wrapped.getCause();
    return cause == null ? new IOException(wrapped.getMessage(), wrapped) : cause;
  }

  /// Returns the exit code of a command that ends with this exception.
  public static int exitCode(Throwable failure) {
    return switch (failure) {
      case CommandException e -> e.exitCode();
      case ProvisionException e when e.isUsage() -> ExitCode.USAGE;
      default -> ExitCode.FAILED;
    };
  }
}
