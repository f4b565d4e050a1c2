package io.skerry.metadata.rpc;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;

/// Thrown by a handler to fail its call with an error code.
public final class RpcException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;
  private final String leaderAddress;
  private final boolean unexamined;

  /// @param leaderAddress the server to retry at for `NOT_LEADER`; otherwise empty
  public RpcException(ErrorCode code, String message, String leaderAddress) {
    this(code, message, leaderAddress, /* beforeDeduplication= */ false);
  }

  private RpcException(ErrorCode code, String message, String leaderAddress, boolean unexamined) {
    super(message, null, false, false);
    this.code = code;
    this.leaderAddress = leaderAddress;
    this.unexamined = unexamined;
  }

  public RpcException(ErrorCode code, String message) {
    this(code, message, "");
  }

  /// Creates an error raised before deduplication: an earlier attempt of the same request may still
  /// have been applied.
  public static RpcException unexamined(ErrorCode code, String message) {
    return new RpcException(code, message, "", /* beforeDeduplication= */ true);
  }

  StatusRuntimeException sent() {
    String message = String.valueOf(getMessage());
    return unexamined
        ? ErrorTrailer.unexamined(code, message)
        : ErrorTrailer.exception(code, message, leaderAddress);
  }

  public ErrorCode code() {
    return code;
  }
}
