package io.skerry.metadata.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.ClientId;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.limit.CallAccount;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Server side of one client's multiplexed stream. The calls of a batch start sequentially on one
/// thread, and those that complete synchronously share one response message. For backpressure, the
/// next batch is requested only while the client is reading responses.
final class MultiplexedStream extends ServerCall.Listener<CallBatch> {
  /// Maximum number of outstanding calls per stream.
  static final int MAX_CALLS = 4_000;

  private static final Logger LOG = LoggerFactory.getLogger(MultiplexedStream.class);

  /// Size at which a response batch is sent. A single response may be larger.
  private static final int BATCH_BYTES = 256 << 10;

  private final ServerCall<CallBatch, CallReplyBatch> stream;
  private final RpcDemultiplexer demultiplexer;
  private final Requester requester;
  private final long client;
  private final EventLoopStat eventLoopStat = new EventLoopStat(System::nanoTime);
  private final Queue<CallReply> responses = new ConcurrentLinkedQueue<>();
  private final Queue<QueuedCall> waiting = new ConcurrentLinkedQueue<>();

  /// Total size of the responses that have not been sent yet.
  private final AtomicLong unsentBytes = new AtomicLong();

  private final AtomicInteger outstandingCalls = new AtomicInteger();
  private final AtomicBoolean paused = new AtomicBoolean();
  private final CallAccount account = CallAccount.current();
  private volatile boolean cancelled;

  private volatile boolean halfClosed;

  private boolean closed;

  /// @param onCompleted must run exactly once, when the call completes or is discarded
  record QueuedCall(Call call, long arrivalNanos, Runnable onCompleted) {}

  MultiplexedStream(
      ServerCall<CallBatch, CallReplyBatch> stream,
      RpcDemultiplexer demultiplexer,
      Requester requester) {
    this.requester = requester;
    this.client = ClientId.parse(requester.client()).number();
    this.stream = stream;
    this.demultiplexer = demultiplexer;
  }

  ServerCall<CallBatch, CallReplyBatch> stream() {
    return stream;
  }

  Requester requester() {
    return requester;
  }

  long client() {
    return client;
  }

  RpcMetrics metrics() {
    return demultiplexer.metrics();
  }

  CallAccount account() {
    return account;
  }

  boolean isCancelled() {
    return cancelled;
  }

  @Override
  public void onMessage(CallBatch batch) {
    if (outstandingCalls.addAndGet(batch.getCallsCount()) > MAX_CALLS) {
      close(
          ErrorTrailer.exception(
              ErrorCode.BUSY, "more than " + MAX_CALLS + " outstanding calls on one stream"));
      return;
    }
    Runnable releaseMemory = account.retainRequest();
    AtomicInteger remaining = new AtomicInteger(batch.getCallsCount() + 1);
    Runnable onCompleted =
        () -> {
          if (remaining.decrementAndGet() == 0) {
            releaseMemory.run();
          }
        };
    boolean queueWasEmpty = waiting.isEmpty();
    long now = System.nanoTime();
    batch.getCallsList().forEach(call -> waiting.add(new QueuedCall(call, now, onCompleted)));
    onCompleted.run(); // the batch may be empty
    if (queueWasEmpty && eventLoopStat.accepts(batch)) {
      eventLoopStat.run(this::dispatch);
    } else {
      dispatchOnPool();
    }
    paused.set(true);
    requestNextBatch();
  }

  private void dispatchOnPool() {
    try {
      demultiplexer.callExecutor().of(requester.user()).execute(this::dispatch);
    } catch (RejectedExecutionException e) {
      close(ErrorTrailer.exception(ErrorCode.NOT_LEADER, "this metadata server is stopping"));
    }
  }

  @Override
  public void onReady() {

    if (!waiting.isEmpty()) {
      dispatchOnPool();
    }
    requestNextBatch();
  }

  private void requestNextBatch() {
    if (stream.isReady() && paused.compareAndSet(true, false)) {
      stream.request(1);
    }
  }

  /// Starts queued calls while the stream is writable. Otherwise, responses to a client that does
  /// not read would exhaust memory.
  private void dispatch() {
    ResponseBatcher.buffer(() -> {
      while (stream.isReady() || cancelled) {
        QueuedCall next = waiting.poll();
        if (next == null) {
          return;
        }
        dispatch(next);
      }
    });
    ResponseBatcher.flush();
  }

  private void dispatch(QueuedCall queued) {
    Call call = queued.call();
    Optional<RpcDemultiplexer.Method<?, ?>> method = demultiplexer.method(call.getMethod());
    if (method.isPresent()) {
      MultiplexedCall.start(this, queued, method.get());
    } else {
      queued.onCompleted().run();
      respond(
          CallReply.newBuilder()
              .setCallId(call.getCallId())
              .setStatus(Status.Code.UNIMPLEMENTED.value())
              .setDescription(
                  "method " + call.getMethod() + " is not available on a multiplexed stream")
              .build());
    }
  }

  /// Queues or sends a response. Called exactly once per call.
  void respond(CallReply response) {
    responses.add(response);
    boolean batchFull = unsentBytes.addAndGet(response.getSerializedSize()) >= BATCH_BYTES;
    if (!ResponseBatcher.tryDefer(this) || batchFull) {
      send();
    }
  }

  /// Sends all queued responses.
  synchronized void send() {
    CallReplyBatch.Builder batch = CallReplyBatch.newBuilder();
    int bytes = 0;
    for (CallReply next = responses.poll(); next != null; next = responses.poll()) {
      batch.addReplies(next);
      bytes += next.getSerializedSize();
      unsentBytes.addAndGet(-next.getSerializedSize());
      if (bytes >= BATCH_BYTES) {
        send(batch.build());
        batch.clear();
        bytes = 0;
      }
    }
    if (bytes > 0) {
      send(batch.build());
    }
    closeIfDone();
  }

  private void send(CallReplyBatch batch) {
    int remaining = outstandingCalls.addAndGet(-batch.getRepliesCount());
    if (cancelled || closed) {
      LOG.debug(
          "stream closed: dropped {} responses, {} calls outstanding",
          batch.getRepliesCount(),
          remaining);
      return;
    }
    stream.sendMessage(batch);
  }

  /// Closes the stream once the client has half-closed it and all calls have completed.
  private synchronized void closeIfDone() {
    if (halfClosed && !closed && !cancelled && outstandingCalls.get() == 0) {
      closed = true;
      stream.close(Status.OK, new Metadata());
    }
  }

  private synchronized void close(StatusRuntimeException refusal) {
    if (!closed) {
      closed = true;
      @Nullable Metadata trailers = refusal.getTrailers();
      stream.close(refusal.getStatus(), trailers == null ? new Metadata() : trailers);
    }
  }

  @Override
  public void onHalfClose() {
    halfClosed = true;
    closeIfDone();
  }

  @Override
  public void onCancel() {
    cancelled = true;
    discardQueued();
  }

  @Override
  public void onComplete() {
    discardQueued();
  }

  /// Discards the calls that had not started when the stream ended.
  private void discardQueued() {
    for (QueuedCall next = waiting.poll(); next != null; next = waiting.poll()) {
      next.onCompleted().run();
      long arrivalNanos = next.arrivalNanos();
      demultiplexer
          .method(next.call().getMethod())
          .ifPresent(it ->
              metrics().record(it.descriptor(), arrivalNanos, Status.CANCELLED, new Metadata()));
    }
  }
}
