package io.skerry.client.internal.transport;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// Multiplexes calls from many threads on one stream to a server. The event loop sends all queued
/// calls as one message, so batches grow with concurrency. If the stream ends, its pending calls
/// fail as unary calls would.
final class RpcMultiplexer extends ClientCall.Listener<CallReplyBatch> {
  /// Maximum number of pending calls. The server allows four times as many, because it also counts
  /// abandoned calls.
  private static final int MAX_CALLS = 1_000;

  /// Target message size; a single request may exceed it.
  private static final int BATCH_BYTES = 256 << 10;

  private final Executor loop;
  private final ClientCall<CallBatch, CallReplyBatch> stream;
  private final Map<Long, PendingCall> pending = new ConcurrentHashMap<>();
  private final Queue<Call> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong callIds = new AtomicLong();
  private volatile Optional<StatusRuntimeException> terminalError = Optional.empty();

  /// @param loop the channel's event loop
  RpcMultiplexer(Channel channel, Executor loop) {
    this.loop = loop;
    this.stream = channel.newCall(CallServiceGrpc.getMultiplexMethod(), CallOptions.DEFAULT);
    stream.start(this, new Metadata());
    stream.request(1);
  }

  boolean isOpen() {
    return terminalError.isEmpty();
  }

  boolean isFull() {
    return pending.size() >= MAX_CALLS;
  }

  /// Sends a request and waits for the response.
  ///
  /// @param impersonation the impersonation header value; empty for the client's own identity
  /// @throws StatusRuntimeException as a unary call would
  <Q, R> R call(
      MethodDescriptor<Q, R> method, Q request, ByteString impersonation, long timeoutMillis) {
    long callId = callIds.incrementAndGet();
    PendingCall call = new PendingCall();
    pending.put(callId, call);
    try {
      terminalError.ifPresent(failure -> {
        throw failure;
      });
      queue.add(
          Call.newBuilder()
              .setCallId(callId)
              .setMethod(method.getFullMethodName())
              .setTimeoutMillis((int) timeoutMillis)
              .setImpersonation(impersonation)
              .setRequest(((MessageLite) request).toByteString())
              .build());
      schedule();
      return parseReply(method, call.await(timeoutMillis));
    } finally {
      pending.remove(callId);
    }
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this::send);
      } catch (RejectedExecutionException e) {
        failAll(Status.UNAVAILABLE.withDescription("the client is closed").asRuntimeException());
      }
    }
  }

  private void send() {
    scheduled.set(false);
    CallBatch.Builder batch = CallBatch.newBuilder();
    int bytes = 0;
    for (Call next = queue.poll(); next != null; next = queue.poll()) {
      batch.addCalls(next);
      bytes += next.getSerializedSize();
      if (bytes >= BATCH_BYTES) {
        stream.sendMessage(batch.build());
        batch.clear();
        bytes = 0;
      }
    }
    if (bytes > 0) {
      stream.sendMessage(batch.build());
    }
  }

  @SuppressWarnings("unchecked") // the prototype of an R parses as R
  private static <Q, R> R parseReply(MethodDescriptor<Q, R> method, CallReply response) {
    if (response.getStatus() != 0) {
      Status status =
          Status.fromCodeValue(response.getStatus()).withDescription(response.getDescription());
      throw response.hasError()
          ? ErrorTrailer.exception(status, response.getError())
          : status.asRuntimeException();
    }
    try {
      MessageLite prototype =
          (MessageLite)
              ((MethodDescriptor.PrototypeMarshaller<R>) method.getResponseMarshaller())
                  .getMessagePrototype();
      return (R) prototype.getParserForType().parseFrom(response.getReply());
    } catch (InvalidProtocolBufferException e) {
      throw Status.INTERNAL
          .withDescription("cannot parse the response")
          .withCause(e)
          .asRuntimeException();
    }
  }

  @Override
  public void onMessage(CallReplyBatch batch) {
    for (CallReply response : batch.getRepliesList()) {
      @Nullable PendingCall call = pending.get(response.getCallId());
      if (call != null) { // null if the caller stopped waiting
        call.complete(response);
      }
    }
    stream.request(1);
  }

  @Override
  public void onClose(Status status, Metadata trailers) {
    Status end =
        status.isOk() ? Status.UNAVAILABLE.withDescription("the server closed the stream") : status;
    StatusRuntimeException failure = end.asRuntimeException(trailers);
    // For a single call these codes mean "not executed", but that does not hold for a stream's
    // calls.
    boolean impliesNotExecuted =
        ErrorTrailer.detail(failure)
            .map(detail -> ErrorCode.ofNumber(detail.getCode()))
            .filter(code -> code == ErrorCode.BUSY || code == ErrorCode.NOT_LEADER)
            .isPresent();
    failAll(
        impliesNotExecuted
            ? ErrorTrailer.exception(ErrorCode.UNAVAILABLE, ErrorTrailer.reason(failure))
            : failure);
  }

  private void failAll(StatusRuntimeException failure) {
    terminalError = Optional.of(failure);
    pending.values().forEach(call -> call.fail(failure));
  }
}
