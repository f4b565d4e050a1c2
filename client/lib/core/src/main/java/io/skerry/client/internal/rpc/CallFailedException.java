package io.skerry.client.internal.rpc;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.concurrent.TimeoutException;

/// The final failure of a metadata call, before a path is attached to form a [SkerryException].
public final class CallFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final boolean mayHaveRun;

  /// Omits the stack trace: NOT_FOUND is frequent, and the resulting [SkerryException] has its own.
  public CallFailedException(ErrorCode code, String message, boolean mayHaveRun) {
    super(message, null, /* enableSuppression= */ true, /* writableStackTrace= */ false);
    this.code = code;
    this.mayHaveRun = mayHaveRun;
  }

  public CallFailedException(ErrorCode code, String message, boolean mayHaveRun, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.mayHaveRun = mayHaveRun;
  }

  public ErrorCode code() {
    return code;
  }

  /// Returns whether an attempt without a response may have been executed.
  public boolean mayHaveRun() {
    return mayHaveRun;
  }

  /// Returns whether the call gave up without a final response.
  public boolean isTimeout() {
    return getCause() instanceof TimeoutException;
  }

  /// Returns the user-facing exception for a path.
  public SkerryException forPath(String path) {
    return SkerryException.of(code, path, describe(), this);
  }

  /// Returns the user-facing exception with the server's message unchanged.
  public SkerryException withoutPath() {
    return new SkerryException(code, "", code.reasonOrText(String.valueOf(getMessage())), this);
  }

  private String describe() {
    String reason = String.valueOf(getMessage());
    if (reason.isEmpty()) {
      return code.text();
    }
    return switch (code) {
      // Next to a path, the standard text says everything.
      case NOT_FOUND,
          ALREADY_EXISTS,
          NOT_A_DIRECTORY,
          IS_A_DIRECTORY,
          DIRECTORY_NOT_EMPTY,
          NAME_TOO_LONG,
          SYMBOLIC_LINK_LOOP ->
          code.text();
      case UNAVAILABLE,
          INCOMPATIBLE_VERSION,
          OUTCOME_UNKNOWN,
          UNAUTHENTICATED,
          SUSPENDED,
          CROSS_NAMESPACE,
          MOVED ->
          reason;
      case PERMISSION_DENIED, NOT_PERMITTED, READ_ONLY, STALE -> code.text() + ": " + reason;
      default -> code.text() + " (" + reason + ')';
    };
  }
}
