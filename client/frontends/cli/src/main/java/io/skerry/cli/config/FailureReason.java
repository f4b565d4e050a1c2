package io.skerry.cli.config;

import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.LocalClusterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/// Converts exceptions to short error messages and exit codes.
public final class FailureReason {
  private FailureReason() {}

  /// Returns a one-line message, including the path if the exception has one.
  public static String describe(Throwable failure) {
    return switch (failure) {
      case CommandException e -> e.line();
      case LocalClusterException e -> String.valueOf(e.getMessage());
      case ConfigurationException e -> e.message();
      case SkerryException remote -> message(remote);
      case FileSystemException local when local.getFile() != null ->
          local.getFile() + ": " + of(local);
      case IOException io -> of(io);
      case UncheckedIOException wrapped -> describe(cause(wrapped));
      case OutOfMemoryError e ->
          "out of memory: " + e.getMessage() + " (for a larger heap, set SKERRY_JAVA_OPTS=-Xmx1g)";
      default -> "internal error: " + failure;
    };
  }

  /// Returns the reason without a path.
  public static String of(IOException failure) {
    return switch (failure) {
      case NoSuchFileException e -> "No such file or directory";
      case AccessDeniedException e -> "Permission denied";
      case FileAlreadyExistsException e -> "File exists";
      case NotDirectoryException e -> "Not a directory";
      case DirectoryNotEmptyException e -> "Directory not empty";
      case CharacterCodingException e -> "not valid UTF-8";
      case FileSystemException e when e.getReason() != null -> e.getReason();
      default -> message(failure);
    };
  }

  /// Unwraps the checked exception.
  public static IOException cause(UncheckedIOException wrapped) {
    IOException cause = wrapped.getCause();
    return cause == null ? new IOException(wrapped.getMessage(), wrapped) : cause;
  }

  private static String message(IOException failure) {
    String message = failure.getMessage();
    return message == null || message.isBlank() ? failure.getClass().getSimpleName() : message;
  }

  /// Returns the exit code of a command that ends with this exception.
  public static int exitCode(Throwable failure) {
    return switch (failure) {
      case CommandException e -> e.exitCode();
      case LocalClusterException e when e.isUsage() -> ExitCode.USAGE;
      default -> ExitCode.FAILED;
    };
  }
}
