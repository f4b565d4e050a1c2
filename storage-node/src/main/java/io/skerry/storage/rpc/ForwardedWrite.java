package io.skerry.storage.rpc;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.MemberAnswer;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// One further copy of a chunk that is being passed on. Frames that the connection does not take
/// yet wait here.
final class ForwardedWrite
    implements ClientResponseObserver<BulkMessage<WriteFrame>, Receipt>,
        StalledStreamMonitor.Stream {
  private static final int CROWDED_BYTES = 1 << 20;
  private static final int DECODED_FACTOR = 32;

  /// A node syncs a chunk before it answers; that may take longer than a pause between frames.
  private static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final RelayTarget target;
  private final StalledStreamMonitor stalls;
  private final Runnable moved;
  private final Consumer<MemberAnswer> answered;
  private final Deque<BulkMessage<WriteFrame>> queue = new ArrayDeque<>();
  private Optional<ClientCallStreamObserver<BulkMessage<WriteFrame>>> stream = Optional.empty();
  private int queuedBytes;
  private boolean complete;
  private boolean over;
  private volatile long waitingSince = NOT_WAITING;

  /// @param moved runs when there is room again
  /// @param answered gets what became of the copy, once
  ForwardedWrite(
      RelayTarget target,
      StalledStreamMonitor stalls,
      Runnable moved,
      Consumer<MemberAnswer> answered) {
    this.target = target;
    this.stalls = stalls;
    this.moved = moved;
    this.answered = answered;
  }

  /// Nothing waits here; a member that cannot be reached fails by itself.
  void open(ForwardingContext onward, BulkMessage<WriteFrame> header) {
    synchronized (this) {
      if (over) {
        return; // given up already: nobody would take it from the watch again
      }
      stalls.add(this);
    }
    try {
      ClientCalls.asyncClientStreamingCall(onward.call(target), this);
    } catch (IllegalArgumentException e) {
      fail(ErrorCode.INVALID_ARGUMENT, "it cannot be reached: " + e.getMessage());
      return;
    }
    pass(header);
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    synchronized (this) {
      stream = Optional.of(requests);
    }
    requests.setOnReadyHandler(this::drain);
  }

  /// Whether no further frame should come now.
  synchronized boolean crowded() {
    return queuedBytes > CROWDED_BYTES;
  }

  void pass(BulkMessage<WriteFrame> frame) {
    synchronized (this) {
      if (over) {
        return;
      }
      queue.add(frame);
      queuedBytes += weight(frame);
      if (waitingSince == NOT_WAITING) {
        waitingSince = System.nanoTime();
      }
    }
    drain();
  }

  /// About the memory that a frame takes: unknown fields grow manifold when they are decoded.
  private static int weight(BulkMessage<WriteFrame> frame) {
    return frame.payloadBytes() + DECODED_FACTOR * frame.envelope().getSerializedSize();
  }

  private void drain() {
    boolean roomAgain;
    synchronized (this) {
      boolean wasCrowded = crowded();
      stream.ifPresent(this::drain);
      roomAgain = wasCrowded && !crowded();
    }
    if (roomAgain) {
      moved.run();
    }
  }

  private void drain(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    while (!over && !queue.isEmpty() && requests.isReady()) {
      BulkMessage<WriteFrame> frame = queue.remove();
      queuedBytes -= weight(frame);
      requests.onNext(frame);
      complete = frame.envelope().hasEnd();
      if (complete) {
        requests.onCompleted();
      }
      long now = System.nanoTime();
      waitingSince = complete ? now + SYNC_NANOS : queue.isEmpty() ? NOT_WAITING : now;
    }
  }

  @Override
  public void onNext(Receipt receipt) {
    end(MemberAnswer.newBuilder().setReceipt(receipt));
  }

  /// Of a connection that fails the writer learns no more: he has named the address.
  @Override
  public void onError(Throwable failure) {
    ErrorDetail detail =
        ErrorTrailer.detail(failure)
            .orElseGet(() -> detail(ErrorCode.UNAVAILABLE, "it cannot be reached"));
    end(MemberAnswer.newBuilder().setFailure(detail));
  }

  @Override
  public void onCompleted() {
    fail(ErrorCode.UNAVAILABLE, "it ended the stream without a receipt");
  }

  private void fail(ErrorCode code, String reason) {
    end(MemberAnswer.newBuilder().setFailure(detail(code, reason)));
  }

  private static ErrorDetail detail(ErrorCode code, String reason) {
    return ErrorDetail.newBuilder().setCode(code.number()).setMessage(reason).build();
  }

  private void end(MemberAnswer.Builder response) {
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      queue.clear();
      queuedBytes = 0;
      waitingSince = NOT_WAITING;
    }
    stalls.remove(this);
    answered.accept(response.setNode(target.getNode()).build());
  }

  /// Gives the copy up.
  void cancel(String reason) {
    fail(ErrorCode.UNAVAILABLE, reason);
    Optional<ClientCallStreamObserver<BulkMessage<WriteFrame>>> requests;
    synchronized (this) {
      requests = stream;
    }
    requests.ifPresent(open -> open.cancel(reason, null));
  }

  @Override
  public long silentSinceNanos() {
    return waitingSince;
  }

  @Override
  public void cut() {
    cancel("it has stalled");
  }
}
