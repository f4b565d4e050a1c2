package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.traffic.TrafficCounters;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Converts exceptions to gRPC errors. Unexpected exceptions are logged, and their details are not
/// sent to the caller.
final class ErrorMapper {
  private static final Logger log = LoggerFactory.getLogger(ErrorMapper.class);

  private ErrorMapper() {}

  /// @param chunk the chunk of the failed call, for logging
  static StatusRuntimeException toStatusException(
      Throwable failure, Object chunk, TrafficCounters counters) {
    Throwable cause =
        failure instanceof CompletionException && failure.getCause() != null
            ? failure.getCause()
            : failure;
    counters.rejections().increment();
    if (cause instanceof ChunkRefusedException refusal) {
      if (refusal.code() == ErrorCode.INTERNAL || refusal.code() == ErrorCode.NO_SPACE) {
        log.atError().addKeyValue("chunk", chunk).log(refusal.getMessage());
      }
      return ErrorTrailer.exception(refusal.code(), text(refusal));
    }
    log.atError().addKeyValue("chunk", chunk).setCause(cause).log("call failed");
    return ErrorTrailer.exception(
        ErrorCode.INTERNAL, "internal error on the storage node; see its log");
  }

  private static String text(ChunkRefusedException refusal) {
    return Optional.ofNullable(refusal.getMessage()).orElseGet(() -> refusal.code().text());
  }
}
