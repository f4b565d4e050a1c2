package io.skerry.metadata.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.metadata.rpc.admission.MessageMemoryLimiter;
import io.skerry.proto.rpc.AnswerBatch;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallAnswer;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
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

  private final ServerCall<CallBatch, AnswerBatch> stream;
  private final RpcDemultiplexer lines;
  private final EventLoopStat glance = new EventLoopStat(System::nanoTime);
  private final Queue<CallAnswer> responses = new ConcurrentLinkedQueue<>();
  private final Queue<Arrived> waiting = new ConcurrentLinkedQueue<>();

  /// Total size of the responses that have not been sent yet.
  private final AtomicLong heldBytes = new AtomicLong();

  private final AtomicInteger open = new AtomicInteger();
  private final AtomicBoolean paused = new AtomicBoolean();
  private final Runnable sent = MessageMemoryLimiter.countReplies();
  private volatile boolean gone;

  private volatile boolean complete;

  private boolean closed;

  /// @param onCompleted must run exactly once, when the call completes or is discarded
  record Arrived(Call call, Runnable answered) {}

  MultiplexedStream(ServerCall<CallBatch, AnswerBatch> stream, RpcDemultiplexer lines) {
    this.stream = stream;
    this.lines = lines;
  }

  ServerCall<CallBatch, AnswerBatch> stream() {
    return stream;
  }

  boolean gone() {
    return gone;
  }

  @Override
  public void onMessage(CallBatch batch) {
    if (open.addAndGet(batch.getCallsCount()) > MAX_CALLS) {
      close(
          ErrorTrailer.exception(
              ErrorCode.BUSY, "more than " + MAX_CALLS + " outstanding calls on one stream"));
      return;
    }
    Runnable giveBack = MessageMemoryLimiter.keep();
    AtomicInteger left = new AtomicInteger(batch.getCallsCount() + 1);
    Runnable answered =
        () -> {
          if (left.decrementAndGet() == 0) {
            giveBack.run();
          }
        };
    boolean alone = waiting.isEmpty();
    batch.getCallsList().forEach(call -> waiting.add(new Arrived(call, answered)));
    answered.run(); // the batch may be empty
    if (alone && glance.takes(batch)) {
      glance.run(this::begin);
    } else {
      beginLater();
    }
    paused.set(true);
    more();
  }

  private void beginLater() {
    try {
      lines.quick().execute(this::begin);
    } catch (RejectedExecutionException e) {
      close(ErrorTrailer.exception(ErrorCode.NOT_LEADER, "this metadata server is stopping"));
    }
  }

  @Override
  public void onReady() {
    sent.run();
    if (!waiting.isEmpty()) {
      beginLater();
    }
    more();
  }

  private void more() {
    if (stream.isReady() && paused.compareAndSet(true, false)) {
      stream.request(1);
    }
  }

  /// Starts queued calls while the stream is writable. Otherwise, responses to a client that does
  /// not read would exhaust memory.
  private void begin() {
    ResponseBatcher.hold(
        () -> {
          while (stream.isReady() || gone) {
            Arrived next = waiting.poll();
            if (next == null) {
              return;
            }
            begin(next);
          }
        });
    ResponseBatcher.release();
  }

  private void begin(Arrived arrived) {
    Call call = arrived.call();
    Optional<RpcDemultiplexer.Method<?, ?>> method = lines.method(call.getMethod());
    if (method.isPresent()) {
      MultiplexedCall.run(this, arrived, method.get());
    } else {
      arrived.answered().run();
      answer(
          CallAnswer.newBuilder()
              .setNumber(call.getNumber())
              .setStatus(Status.Code.UNIMPLEMENTED.value())
              .setDescription("method " + call.getMethod() + " is not available on a multiplexed stream")
              .build());
    }
  }

  /// Queues or sends a response. Called exactly once per call.
  void answer(CallAnswer response) {
    responses.add(response);
    boolean many = heldBytes.addAndGet(response.getSerializedSize()) >= BATCH_BYTES;
    if (!ResponseBatcher.holds(this) || many) {
      send();
    }
  }

  /// Sends all queued responses.
  synchronized void send() {
    AnswerBatch.Builder batch = AnswerBatch.newBuilder();
    int bytes = 0;
    for (CallAnswer next = responses.poll(); next != null; next = responses.poll()) {
      batch.addAnswers(next);
      bytes += next.getSerializedSize();
      heldBytes.addAndGet(-next.getSerializedSize());
      if (bytes >= BATCH_BYTES) {
        send(batch.build());
        batch.clear();
        bytes = 0;
      }
    }
    if (bytes > 0) {
      send(batch.build());
    }
    end();
  }

  private void send(AnswerBatch batch) {
    int left = open.addAndGet(-batch.getAnswersCount());
    if (gone || closed) {
      LOG.debug("stream closed: dropped {} responses, {} calls outstanding", batch.getAnswersCount(), left);
      return;
    }
    stream.sendMessage(batch);
    if (stream.isReady()) {
      sent.run();
    }
  }

  /// Closes the stream once the client has half-closed it and all calls have completed.
  private synchronized void end() {
    if (complete && !closed && !gone && open.get() == 0) {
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
    complete = true;
    end();
  }

  @Override
  public void onCancel() {
    gone = true;
    drop();
  }

  @Override
  public void onComplete() {
    drop();
  }

  /// Discards the calls that had not started when the stream ended.
  private void drop() {
    for (Arrived next = waiting.poll(); next != null; next = waiting.poll()) {
      next.answered().run();
    }
  }
}
