package io.skerry.metadata.rpc.fs;

import io.skerry.metadata.rpc.BlockingPolicy;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.OpenFileReply;
import io.skerry.proto.rpc.OpenFileRequest;
import io.skerry.proto.rpc.OpenFilesReply;
import io.skerry.proto.rpc.OpenFilesRequest;
import io.skerry.proto.rpc.OpenResult;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/// Implements `OpenFiles` by calling the handler of `OpenFile` for each file, so that the two
/// cannot differ in their checks.
record BatchOpen(Function<OpenFileRequest, OpenFileReply> openFile, LongSupplier nanoClock) {

  static final int MAX_FILES = 256;

  /// The last file may exceed it. A response must cross a slow link within the client's timeout.
  static final int MAX_REPLY_BYTES = 512 << 10;

  /// Bounds the time for which one request occupies a thread that all users share.
  static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  OpenFilesReply open(OpenFilesRequest request) {
    if (request.getFilesCount() == 0 || request.getFilesCount() > MAX_FILES) {
      throw RpcException.invalid("a request must open 1 to " + MAX_FILES + " files");
    }
    long startNanos = nanoClock.getAsLong();
    OpenFilesReply.Builder reply = OpenFilesReply.newBuilder();
    int bytes = 0;
    for (OpenFileRequest file : request.getFilesList()) {
      OpenResult result;
      try {
        result = open(file);
      } catch (RuntimeException e) {
        if (reply.getResultsCount() == 0) {
          throw e;
        }
        // The client must learn of the leases and delegations so far. Its next request starts with
        // this file.
        break;
      }
      reply.addResults(result);
      bytes += result.getSerializedSize();
      if (bytes >= MAX_REPLY_BYTES || nanoClock.getAsLong() - startNanos >= MAX_NANOS) {
        break;
      }
    }
    return reply.build();
  }

  /// Throws the errors that a client handles by repeating the call.
  private OpenResult open(OpenFileRequest file) {
    try {
      return OpenResult.newBuilder().setFile(openFile.apply(file)).build();
    } catch (BlockingPolicy.RestartException e) {
      throw e;
    } catch (RuntimeException e) {
      ErrorDetail error = ErrorTrailer.detail(Responses.translate(e, "OpenFiles")).orElseThrow();
      ErrorCode code = ErrorCode.ofNumber(error.getCode());
      if (code.retryable() || code == ErrorCode.UNAUTHENTICATED || code == ErrorCode.SESSION_LOST) {
        throw e;
      }
      return OpenResult.newBuilder().setError(error).build();
    }
  }
}
