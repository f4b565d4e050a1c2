package io.skerry.storage.rpc;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.proto.rpc.ErrorDetail;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.transport.marshal.BulkMessage;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Forwards a relayed write to one other member, queuing frames while the connection is not
/// writable.
final class ForwardedWrite
    implements ClientResponseObserver<BulkMessage<WriteFrame>, Receipt>,
        StalledStreamMonitor.Stream {
  static final int MAX_QUEUED_BYTES = 1 << 20;
  private static final int DECODED_FACTOR = 32;

  /// Extra time allowed after the last frame, because the target syncs the chunk before it
  /// responds.
  private static final long SYNC_NANOS = TimeUnit.SECONDS.toNanos(4);

  private final RelayTarget target;
  private final StalledStreamMonitor stalls;
  private final Runnable onDrained;
  private final Consumer<RelayReply> onResult;
  private final Deque<BulkMessage<WriteFrame>> queue = new ArrayDeque<>();
  private Optional<ClientCallStreamObserver<BulkMessage<WriteFrame>>> stream = Optional.empty();
  private int queuedBytes;
  private boolean lastFrameSent;
  private boolean finished;
  private volatile long waitingSince = NOT_WAITING;

  /// @param onDrained runs when the queue is no longer full
  /// @param onResult receives the receipt or the failure, exactly once
  ForwardedWrite(
      RelayTarget target,
      StalledStreamMonitor stalls,
      Runnable onDrained,
      Consumer<RelayReply> onResult) {
    this.target = target;
    this.stalls = stalls;
    this.onDrained = onDrained;
    this.onResult = onResult;
  }

  /// Starts the call without blocking. A connection failure is reported through `onResult`.
  void open(ForwardingContext forwarding, BulkMessage<WriteFrame> header) {
    synchronized (this) {
      if (finished) {
        return; // already cancelled; registering now would leak the entry
      }
      stalls.add(this);
    }
    try {
      ClientCalls.asyncClientStreamingCall(forwarding.newCall(target), this);
    } catch (IllegalArgumentException e) {
      fail(ErrorCode.INVALID_ARGUMENT, "node unreachable: " + e.getMessage());
      return;
    }
    forward(header);
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    synchronized (this) {
      stream = Optional.of(requests);
    }
    requests.setOnReadyHandler(this::drain);
  }

  /// Returns whether the relay should stop requesting frames.
  synchronized boolean isQueueFull() {
    return queuedBytes > MAX_QUEUED_BYTES;
  }

  void forward(BulkMessage<WriteFrame> frame) {
    synchronized (this) {
      if (finished) {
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

  /// Estimates a frame's memory use. Unknown protobuf fields grow many times over when decoded.
  private static int weight(BulkMessage<WriteFrame> frame) {
    return frame.payloadBytes() + DECODED_FACTOR * frame.envelope().getSerializedSize();
  }

  private void drain() {
    boolean drained;
    synchronized (this) {
      boolean wasFull = isQueueFull();
      stream.ifPresent(this::drain);
      drained = wasFull && !isQueueFull();
    }
    if (drained) {
      onDrained.run();
    }
  }

  private void drain(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    while (!finished && !queue.isEmpty() && requests.isReady()) {
      BulkMessage<WriteFrame> frame = queue.remove();
      queuedBytes -= weight(frame);
      requests.onNext(frame);
      lastFrameSent = frame.envelope().hasEnd();
      if (lastFrameSent) {
        requests.onCompleted();
      }
      long now = System.nanoTime();
      waitingSince = lastFrameSent ? now + SYNC_NANOS : queue.isEmpty() ? NOT_WAITING : now;
    }
  }

  @Override
  public void onNext(Receipt receipt) {
    finish(RelayReply.newBuilder().setReceipt(receipt));
  }

  /// Hides the details of connection failures: the writer chose the address and could use them to
  /// probe the network.
  @Override
  public void onError(Throwable failure) {
    ErrorDetail detail =
        ErrorTrailer.detail(failure)
            .orElseGet(() -> detail(ErrorCode.UNAVAILABLE, "node unreachable"));
    finish(RelayReply.newBuilder().setFailure(detail));
  }

  @Override
  public void onCompleted() {
    fail(ErrorCode.UNAVAILABLE, "the node closed the stream without a receipt");
  }

  private void fail(ErrorCode code, String reason) {
    finish(RelayReply.newBuilder().setFailure(detail(code, reason)));
  }

  private static ErrorDetail detail(ErrorCode code, String reason) {
    return ErrorDetail.newBuilder().setCode(code.number()).setMessage(reason).build();
  }

  private void finish(RelayReply.Builder response) {
    synchronized (this) {
      if (finished) {
        return;
      }
      finished = true;
      queue.clear();
      queuedBytes = 0;
      waitingSince = NOT_WAITING;
    }
    stalls.remove(this);
    onResult.accept(response.setNode(target.getNode()).build());
  }

  /// Aborts the write and reports it as failed.
  void cancel(String reason) {
    fail(ErrorCode.UNAVAILABLE, reason);
    Optional<ClientCallStreamObserver<BulkMessage<WriteFrame>>> requests;
    synchronized (this) {
      requests = stream;
    }
    requests.ifPresent(open -> open.cancel(reason, null));
  }

  @Override
  public long waitingSinceNanos() {
    return waitingSince;
  }

  @Override
  public void abort() {
    cancel("the node has stalled");
  }
}
