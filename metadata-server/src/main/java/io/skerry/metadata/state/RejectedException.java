package io.skerry.metadata.state;

import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;

/// Signals that a request violates a rule. This is an expected result, so the exception is checked
/// and has no stack trace. `Command.apply` converts it to {@link Outcome.Rejected}; callers of
/// queries convert it to an error response.
public final class RejectedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;

  /// @param message a human-readable reason
  public RejectedException(ErrorCode code, String message) {
    super(message, null, false, false);
    this.code = code;
  }

  public RejectedException(ErrorCode code) {
    this(code, code.text());
  }

  public static RejectedException invalid(String message) {
    return new RejectedException(ErrorCode.INVALID_ARGUMENT, message);
  }

  public static RejectedException notPermitted(String message) {
    return new RejectedException(ErrorCode.NOT_PERMITTED, message);
  }

  public static RejectedException notFound(String message) {
    return new RejectedException(ErrorCode.NOT_FOUND, message);
  }

  public static RejectedException alreadyExists(String message) {
    return new RejectedException(ErrorCode.ALREADY_EXISTS, message);
  }

  /// Returns the error for an inode ID that no longer resolves.
  public static RejectedException stale(InodeId id) {
    return id.isLive()
        ? new RejectedException(ErrorCode.STALE)
        : new RejectedException(
            ErrorCode.STALE, ErrorCode.STALE.text() + ": the snapshot or file version was deleted");
  }

  public ErrorCode code() {
    return code;
  }

  /// Returns the message, never null.
  public String text() {
    return String.valueOf(getMessage());
  }

  public Outcome outcome() {
    return Outcome.rejected(code, text());
  }
}
