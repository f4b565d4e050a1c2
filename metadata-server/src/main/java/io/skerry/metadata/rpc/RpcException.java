package io.skerry.metadata.rpc;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;

/// Thrown by a handler to fail its call with an error code.
public final class RpcException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final ErrorCode code;
  private final String leaderAddress;
  private final boolean beforeDeduplication;

  /// @param leaderAddress the server to retry at for `NOT_LEADER`; otherwise empty
  public RpcException(ErrorCode code, String message, String leaderAddress) {
    this(code, message, leaderAddress, /* beforeDeduplication= */ false);
  }

  private RpcException(
      ErrorCode code, String message, String leaderAddress, boolean beforeDeduplication) {
    super(message, null, false, false);
    this.code = code;
    this.leaderAddress = leaderAddress;
    this.beforeDeduplication = beforeDeduplication;
  }

  public RpcException(ErrorCode code, String message) {
    this(code, message, "");
  }

  /// Creates an error raised before deduplication: an earlier attempt of the same request may still
  /// have been applied.
  public static RpcException beforeDeduplication(ErrorCode code, String message) {
    return new RpcException(code, message, "", /* beforeDeduplication= */ true);
  }

  public static RpcException invalid(String message) {
    return new RpcException(ErrorCode.INVALID_ARGUMENT, message);
  }

  public static RpcException retry(String message) {
    return new RpcException(ErrorCode.RETRY, message);
  }

  public static RpcException notFound(String message) {
    return new RpcException(ErrorCode.NOT_FOUND, message);
  }

  public static RpcException stale(String message) {
    return new RpcException(ErrorCode.STALE, message);
  }

  public static RpcException namespaceDeleted() {
    return stale("the namespace was deleted");
  }

  public static RpcException bootstrapping() {
    return retry("the cluster is still bootstrapping");
  }

  public static RpcException stopping() {
    return retry("this metadata server is stopping");
  }

  StatusRuntimeException toStatusException() {
    String message = String.valueOf(getMessage());
    return beforeDeduplication
        ? ErrorTrailer.unexamined(code, message)
        : ErrorTrailer.exception(code, message, leaderAddress);
  }

  public ErrorCode code() {
    return code;
  }
}
