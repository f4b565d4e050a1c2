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

/// One client's stream of calls. Calls of a message begin one after the other on one thread, and
/// what is answered at once goes back as one message. The next message is taken only while the
/// client reads its answers.
final class MultiplexedStream extends ServerCall.Listener<CallBatch> {
  /// Calls of a stream that are not answered.
  static final int MAX_CALLS = 4_000;

  private static final Logger LOG = LoggerFactory.getLogger(MultiplexedStream.class);

  /// Of a message of answers; one answer alone may have more.
  private static final int BATCH_BYTES = 256 << 10;

  private final ServerCall<CallBatch, AnswerBatch> stream;
  private final RpcDemultiplexer lines;
  private final EventLoopStat glance = new EventLoopStat(System::nanoTime);
  private final Queue<CallAnswer> responses = new ConcurrentLinkedQueue<>();
  private final Queue<Arrived> waiting = new ConcurrentLinkedQueue<>();

  /// Of the answers that are not sent.
  private final AtomicLong heldBytes = new AtomicLong();

  private final AtomicInteger open = new AtomicInteger();
  private final AtomicBoolean paused = new AtomicBoolean();
  private final Runnable sent = MessageMemoryLimiter.countReplies();
  private volatile boolean gone;

  /// No more calls come.
  private volatile boolean complete;

  private boolean closed;

  /// @param answered to be run once, when it is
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
              ErrorCode.BUSY, "more than " + MAX_CALLS + " calls of a stream are unanswered"));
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
    answered.run(); // there may be none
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

  /// Begins calls while their answers go away: those of a caller who does not read would fill the
  /// memory.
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
              .setDescription("no method " + call.getMethod() + " on a stream of calls")
              .build());
    }
  }

  /// Answers one call; each is answered once.
  void answer(CallAnswer response) {
    responses.add(response);
    boolean many = heldBytes.addAndGet(response.getSerializedSize()) >= BATCH_BYTES;
    if (!ResponseBatcher.holds(this) || many) {
      send();
    }
  }

  /// Sends all answers that there are.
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
      LOG.debug("the caller has gone before {} answers; {} to come", batch.getAnswersCount(), left);
      return;
    }
    stream.sendMessage(batch);
    if (stream.isReady()) {
      sent.run();
    }
  }

  /// Ends the stream when the last call is answered and no more come.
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

  /// What has not begun when the stream ends never does.
  private void drop() {
    for (Arrived next = waiting.poll(); next != null; next = waiting.poll()) {
      next.answered().run();
    }
  }
}
