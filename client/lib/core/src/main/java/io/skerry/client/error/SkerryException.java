package io.skerry.client.error;

import io.skerry.proto.types.ErrorCode;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A failed operation, with an error code, the affected path and a one-line message. Programs
/// should test [#errorCode] rather than the message.
public final class SkerryException extends IOException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode errorCode;
  private final String path;
  private final String reason;

  public SkerryException(ErrorCode errorCode, String path, String message) {
    super(message);
    this.errorCode = errorCode;
    this.path = path;
    this.reason = message;
  }

  public SkerryException(ErrorCode errorCode, String path, String message, Throwable cause) {
    this(errorCode, path, message, message, cause);
  }

  private SkerryException(
      ErrorCode errorCode, String path, String message, String reason, @Nullable Throwable cause) {
    super(message);
    this.errorCode = errorCode;
    this.path = path;
    this.reason = reason;
    if (cause != null) {
      initCause(cause);
    }
  }

  /// Creates an exception with a coreutils-style message: "/demo/x: No such file or directory".
  public static SkerryException of(ErrorCode errorCode, String path) {
    return of(errorCode, path, errorCode.text());
  }

  /// Creates an exception whose message is the path followed by a reason.
  public static SkerryException of(ErrorCode errorCode, String path, String reason) {
    return new SkerryException(errorCode, path, path + ": " + reason, reason, null);
  }

  /// Like [#of(ErrorCode, String, String)], with a cause.
  public static SkerryException of(
      ErrorCode errorCode, String path, String reason, Throwable cause) {
    return new SkerryException(errorCode, path, path + ": " + reason, reason, cause);
  }

  /// Returns a new exception, caused by this one, with text appended to its message and reason.
  public SkerryException withSuffix(String suffix) {
    return new SkerryException(errorCode, path, getMessage() + suffix, reason + suffix, this);
  }

  /// Returns the message without its leading path, for callers that show another path.
  public String reason() {
    return reason;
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
