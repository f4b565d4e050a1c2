package io.skerry.metadata.raft;

import io.skerry.metadata.state.WriteConflictException;
import io.skerry.proto.types.ErrorCode;

/// Thrown when a replica cannot serve a command or read. The caller may retry unless the code is
/// INTERNAL. RETRY means that the outcome is unknown; the other codes mean that nothing was
/// executed.
public final class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final ErrorCode code;
  private final String leaderAddress;

  /// @param leaderAddress the server to redirect to, or empty if unknown
  public RefusedException(ErrorCode code, String message, String leaderAddress) {
    super(message, null, false, false);
    this.code = code;
    this.leaderAddress = leaderAddress;
  }

  public RefusedException(ErrorCode code, String message) {
    this(code, message, "");
  }

  RefusedException(WriteConflictException cause) {
    super(cause.getMessage(), cause, false, false);
    this.code = ErrorCode.BUSY;
    this.leaderAddress = "";
  }

  public ErrorCode code() {
    return code;
  }

  /// Returns the leader's host:port, or an empty string if unknown.
  public String leaderAddress() {
    return leaderAddress;
  }
}
