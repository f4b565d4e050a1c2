package io.skerry.client.error;

import io.skerry.proto.types.ErrorCode;
import java.io.IOException;

/// A failed operation, with an error code, the affected path and a one-line message. Programs
/// should test [#errorCode] rather than the message.
public final class SkerryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode errorCode;
  private final String path;

  public SkerryException(ErrorCode errorCode, String path, String message) {
    super(message);
    this.errorCode = errorCode;
    this.path = path;
  }

  public SkerryException(ErrorCode errorCode, String path, String message, Throwable cause) {
    super(message, cause);
    this.errorCode = errorCode;
    this.path = path;
  }

  /// Creates an exception with a coreutils-style message: "/demo/x: No such file or directory".
  public static SkerryException of(ErrorCode errorCode, String path) {
    return new SkerryException(errorCode, path, path + ": " + errorCode.text());
  }

  /// Returns the machine-readable cause.
  public ErrorCode errorCode() {
    return errorCode;
  }

  /// Returns the affected path, or an empty string if there is none.
  public String path() {
    return path;
  }
}
