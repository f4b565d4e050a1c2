package io.skerry.hadoop;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.hadoop.fs.ClusterStorageCapacityExceededException;
import org.apache.hadoop.fs.FileAlreadyExistsException;
import org.apache.hadoop.fs.ParentNotDirectoryException;
import org.apache.hadoop.fs.PathIOException;
import org.apache.hadoop.fs.PathIsNotEmptyDirectoryException;
import org.apache.hadoop.security.AccessControlException;

/// Translates client library errors to the exception types that Hadoop applications expect, with
/// the original as the cause.
final class HadoopExceptions {
  private HadoopExceptions() {}

  /// A client library call that returns a value.
  interface Call<T> {
    T run() throws IOException;
  }

  /// A client library call without a result.
  interface Action {
    void run() throws IOException;
  }

  /// Runs a call on a path that is expected to exist, translating any error.
  static <T> T call(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (SkerryException e) {
      throw of(e);
    }
  }

  static void run(Action action) throws IOException {
    try {
      action.run();
    } catch (SkerryException e) {
      throw of(e);
    }
  }

  /// Runs a call that creates a path, translating any error.
  static <T> T callCreate(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (SkerryException e) {
      throw ofCreate(e);
    }
  }

  static IOException of(SkerryException failure) {
    String message = String.valueOf(failure.getMessage());
    return withCause(
        failure,
        switch (failure.errorCode()) {
          case NOT_FOUND, STALE, NOT_A_DIRECTORY, IS_A_DIRECTORY ->
              new FileNotFoundException(message);
          case ALREADY_EXISTS -> new FileAlreadyExistsException(message);
          case DIRECTORY_NOT_EMPTY -> new PathIsNotEmptyDirectoryException(failure.path());
          case PERMISSION_DENIED,
              NOT_PERMITTED,
              READ_ONLY,
              UNAUTHENTICATED,
              SUSPENDED,
              ROLE_REFUSED,
              NODE_REMOVED,
              TOKEN_REFUSED,
              CAPABILITY_REFUSED ->
              new AccessControlException(message);
          case QUOTA_EXCEEDED -> new ClusterStorageCapacityExceededException(message);
          // Execution engines use the exception type to distinguish cancelled tasks from failed
          // ones.
          case UNAVAILABLE, OUTCOME_UNKNOWN ->
              wasInterrupted(failure) ? new InterruptedIOException(message) : generic(failure);
          case NOT_SUPPORTED -> throw new UnsupportedOperationException(message, failure);
          default -> generic(failure);
        });
  }

  /// The thread's flag is not enough: it may have been cleared since, and a stream repeats its
  /// first failure in later calls.
  private static boolean wasInterrupted(SkerryException failure) {
    return Thread.currentThread().isInterrupted()
        || Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
            .anyMatch(InterruptedException.class::isInstance);
  }

  /// Passes only the error code, because `PathIOException` appends the cause's message.
  private static IOException generic(SkerryException failure) {
    return new PathIOException(failure.path(), failure.errorCode().name());
  }

  /// Translates an error from creating a path, where a file type mismatch is a conflict rather than
  /// a missing file.
  static IOException ofCreate(SkerryException failure) {
    String message = String.valueOf(failure.getMessage());
    return switch (failure.errorCode()) {
      case NOT_A_DIRECTORY -> withCause(failure, new ParentNotDirectoryException(message));
      case IS_A_DIRECTORY -> withCause(failure, new FileAlreadyExistsException(message));
      default -> of(failure);
    };
  }

  /// Unwraps and translates an error thrown by a client library iterator.
  static IOException unwrap(UncheckedIOException wrapped) {
    IOException cause = wrapped.getCause();
    return cause instanceof SkerryException failure ? of(failure) : new IOException(wrapped);
  }

  static boolean isNotFound(SkerryException failure) {
    ErrorCode code = failure.errorCode();
    return code == ErrorCode.NOT_FOUND || code == ErrorCode.NOT_A_DIRECTORY;
  }

  private static IOException withCause(SkerryException failure, IOException exception) {
    if (exception.getCause() == null) {
      exception.initCause(failure);
    }
    return exception;
  }
}
