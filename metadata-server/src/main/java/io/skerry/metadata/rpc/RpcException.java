package io.skerry.metadata.rpc;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;

/// A call that is answered with an error code; how every refusal of this package leaves a handler.
public final class RpcException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;
  private final String leaderAddress;
  private final boolean unexamined;

  /// @param leaderAddress with NOT_LEADER, where to go instead; otherwise empty
  public RpcException(ErrorCode code, String message, String leaderAddress) {
    this(code, message, leaderAddress, /* unexamined= */ false);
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

  /// One that says nothing about earlier attempts of the same request.
  public static RpcException unexamined(ErrorCode code, String message) {
    return new RpcException(code, message, "", /* unexamined= */ true);
  }

  /// As the caller gets it.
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
