package io.skerry.client.internal.rpc;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/// The final failure of a metadata call, before a path is attached to form a [SkerryException].
public final class CallFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  /// Codes whose standard text is sufficient next to a path.
  private static final Set<ErrorCode> STANDARD_TEXT_CODES =
      EnumSet.of(
          ErrorCode.NOT_FOUND,
          ErrorCode.ALREADY_EXISTS,
          ErrorCode.NOT_A_DIRECTORY,
          ErrorCode.IS_A_DIRECTORY,
          ErrorCode.DIRECTORY_NOT_EMPTY,
          ErrorCode.PERMISSION_DENIED,
          ErrorCode.NAME_TOO_LONG,
          ErrorCode.SYMBOLIC_LINK_LOOP,
          ErrorCode.STALE);

  /// Codes whose message is self-contained and needs no prefix.
  private static final Set<ErrorCode> SELF_CONTAINED_CODES =
      EnumSet.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.OUTCOME_UNKNOWN,
          ErrorCode.UNAUTHENTICATED,
          ErrorCode.CROSS_NAMESPACE);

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
    String detail = String.valueOf(getMessage());
    return new SkerryException(code, "", detail.isEmpty() ? code.text() : detail, this);
  }

  private String describe() {
    String detail = String.valueOf(getMessage());
    if (code.isCompleteMessage(detail)) {
      return detail;
    }
    if (STANDARD_TEXT_CODES.contains(code) || detail.isEmpty()) {
      return code.text();
    }
    return SELF_CONTAINED_CODES.contains(code) ? detail : code.text() + " (" + detail + ')';
  }
}
