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
import io.skerry.proto.rpc.AnswerBatch;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallAnswer;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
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
final class RpcMultiplexer extends ClientCall.Listener<AnswerBatch> {
  /// Maximum number of pending calls. The server allows four times as many, because it also counts
  /// abandoned calls.
  private static final int MAX_CALLS = 1_000;

  /// Target message size; a single request may exceed it.
  private static final int BATCH_BYTES = 256 << 10;

  private final Executor loop;
  private final ClientCall<CallBatch, AnswerBatch> stream;
  private final Map<Long, PendingCall> pending = new ConcurrentHashMap<>();
  private final Queue<Call> queue = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final AtomicLong numbers = new AtomicLong();
  private volatile Optional<StatusRuntimeException> ended = Optional.empty();

  /// @param loop the channel's event loop
  RpcMultiplexer(Channel channel, Executor loop) {
    this.loop = loop;
    this.stream = channel.newCall(CallServiceGrpc.getCallsMethod(), CallOptions.DEFAULT);
    stream.start(this, new Metadata());
    stream.request(1);
  }

  boolean open() {
    return ended.isEmpty();
  }

  boolean full() {
    return pending.size() >= MAX_CALLS;
  }

  /// Sends a request and waits for the response.
  ///
  /// @param impersonation the impersonation header value; empty for the client's own identity
  /// @throws StatusRuntimeException as a unary call would
  <Q, R> R call(
      MethodDescriptor<Q, R> method, Q request, ByteString impersonation, long timeoutMillis) {
    long number = numbers.incrementAndGet();
    PendingCall call = new PendingCall();
    pending.put(number, call);
    try {
      ended.ifPresent(
          failure -> {
            throw failure;
          });
      queue.add(
          Call.newBuilder()
              .setNumber(number)
              .setMethod(method.getFullMethodName())
              .setPatienceMillis((int) timeoutMillis)
              .setBehalf(impersonation)
              .setRequest(((MessageLite) request).toByteString())
              .build());
      schedule();
      return reply(method, call.await(timeoutMillis));
    } finally {
      pending.remove(number);
    }
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      try {
        loop.execute(this::send);
      } catch (RejectedExecutionException e) {
        end(Status.UNAVAILABLE.withDescription("the client is closed").asRuntimeException());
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
  private static <Q, R> R reply(MethodDescriptor<Q, R> method, CallAnswer response) {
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
  public void onMessage(AnswerBatch batch) {
    for (CallAnswer response : batch.getAnswersList()) {
      @Nullable PendingCall call = pending.get(response.getNumber());
      if (call != null) { // null if the caller stopped waiting
        call.answer(response);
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
    boolean saysNotRun =
        ErrorTrailer.detail(failure)
            .map(detail -> ErrorCode.ofNumber(detail.getCode()))
            .filter(code -> code == ErrorCode.BUSY || code == ErrorCode.NOT_LEADER)
            .isPresent();
    end(
        saysNotRun
            ? Status.UNAVAILABLE.withDescription(end.getDescription()).asRuntimeException()
            : failure);
  }

  private void end(StatusRuntimeException failure) {
    ended = Optional.of(failure);
    pending.values().forEach(call -> call.fail(failure));
  }
}
