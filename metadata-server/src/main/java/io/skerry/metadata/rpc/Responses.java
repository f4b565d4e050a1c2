package io.skerry.metadata.rpc;

import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.raft.RefusedException;
import io.skerry.metadata.security.KeyServiceException;
import io.skerry.metadata.security.KeyUnavailableException;
import io.skerry.metadata.store.StoreFailedException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Runs call handlers and sends their results. This is the only place where exceptions are mapped
/// to error codes.
public final class Responses {
  private static final Logger LOG = LoggerFactory.getLogger(Responses.class);

  private Responses() {}

  /// Sends the body's result, or the error that it throws. An unexpected exception is logged and
  /// reported as `INTERNAL` without details. A body that needs to block is restarted on a virtual
  /// thread.
  public static <R> void send(StreamObserver<R> observer, String method, Supplier<R> body) {
    begin(observer, method, call -> call.send(body));
  }

  /// Starts a call whose body sends the response itself, possibly asynchronously. An exception from
  /// the body fails the call.
  public static <R> void begin(
      StreamObserver<R> observer, String method, Consumer<PendingCall<R>> body) {
    PendingCall<R> call = new PendingCall<>(observer, method);
    try {
      body.accept(call);
    } catch (BlockingPolicy.RestartException e) {
      Runnable restart = Context.current().wrap(() -> begin(observer, method, body));
      Thread.ofVirtual().name(method).start(restart);
    } catch (RuntimeException e) {
      call.fail(e);
    }
  }

  /// A call whose response has not been sent yet.
  public record PendingCall<R>(StreamObserver<R> observer, String method) {
    /// @throws BlockingPolicy.RestartException if the response cannot be built on this thread
    public void send(Supplier<R> body) {
      R reply;
      try {
        reply = body.get();
      } catch (BlockingPolicy.RestartException e) {
        throw e;
      } catch (RuntimeException e) {
        fail(e);
        return;
      }
      try {
        observer.onNext(reply);
        observer.onCompleted();
      } catch (StatusRuntimeException e) {
        LOG.debug("{}: call was cancelled before the response was sent", method, e);
      }
    }

    void fail(RuntimeException thrown) {
      try {
        observer.onError(translate(thrown, method));
      } catch (StatusRuntimeException e) {
        LOG.debug("{}: call was cancelled before the error was sent", method, e);
      }
    }
  }

  /// Converts an exception to the gRPC error that the caller receives.
  public static StatusRuntimeException translate(RuntimeException thrown, String method) {
    if (thrown instanceof RpcException failure) {
      return failure.toStatusException();
    }
    if (thrown instanceof RefusedException refused) {
      return ErrorTrailer.exception(
          refused.code(), String.valueOf(refused.getMessage()), refused.leaderAddress());
    }
    if (thrown instanceof KeyUnavailableException unavailable) {
      ErrorCode code = unavailable.destroyed() ? ErrorCode.KEY_DESTROYED : ErrorCode.RETRY;
      return ErrorTrailer.exception(code, String.valueOf(unavailable.getMessage()));
    }
    if (thrown instanceof KeyServiceException serviceFailure) {
      return ErrorTrailer.exception(
          ErrorCode.UNAVAILABLE, "the key service is unavailable: " + serviceFailure.getMessage());
    }
    LOG.atError().addKeyValue("method", method).setCause(thrown).log("call failed");
    if (thrown instanceof StoreFailedException) {
      // The client retries while a server with corrupt rows gives up its leadership.
      return ErrorTrailer.exception(
          ErrorCode.UNAVAILABLE, "the metadata server cannot read its disk");
    }
    return ErrorTrailer.exception(ErrorCode.INTERNAL, "internal error, see the server's log");
  }
}
