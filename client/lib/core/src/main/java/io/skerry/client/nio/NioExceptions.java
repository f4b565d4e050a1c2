package io.skerry.client.nio;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// Translates client library errors to `java.nio.file` exceptions that name the path passed by the
/// caller.
final class NioExceptions {
  private NioExceptions() {}

  static FileSystemException of(SkerryException failure, Path path) {
    return of(failure, path, null);
  }

  static FileSystemException of(SkerryException failure, Path path, @Nullable Path other) {
    String second = other == null ? null : other.toString();
    FileSystemException exception =
        create(failure.errorCode(), path.toString(), second, failure.reason());
    exception.initCause(failure);
    return exception;
  }

  static FileSystemException of(ErrorCode code, Path path) {
    return create(code, path.toString(), null, code.text());
  }

  private static FileSystemException create(
      ErrorCode code, String file, @Nullable String other, String reason) {
    return switch (code) {
      case NOT_FOUND, STALE -> new NoSuchFileException(file, other, null);
      case ALREADY_EXISTS -> new FileAlreadyExistsException(file, other, null);
      case DIRECTORY_NOT_EMPTY -> new DirectoryNotEmptyException(file);
      case PERMISSION_DENIED -> new AccessDeniedException(file, other, null);
      case UNAUTHENTICATED, SUSPENDED, ROLE_REFUSED, CAPABILITY_REFUSED ->
          new AccessDeniedException(file, other, reason);
      default -> new FileSystemException(file, other, reason);
    };
  }

  /// Unwraps and translates an error thrown by a client library iterator.
  static IOException unwrap(UncheckedIOException wrapped, Path path) {
    IOException cause = wrapped.getCause();
    if (cause instanceof SkerryException failure) {
      return of(failure, path);
    }
    return cause == null ? new IOException(wrapped) : cause;
  }

  /// A client library call that returns a value.
  interface Call<T> {
    T run() throws IOException;
  }

  /// Runs the call and translates any error, reporting it against `path`.
  static <T> T call(Path path, Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (SkerryException e) {
      throw of(e, path);
    }
  }

  /// A client library call without a result.
  interface Action {
    void run() throws IOException;
  }

  static void run(Path path, Action action) throws IOException {
    try {
      action.run();
    } catch (SkerryException e) {
      throw of(e, path);
    }
  }
}
