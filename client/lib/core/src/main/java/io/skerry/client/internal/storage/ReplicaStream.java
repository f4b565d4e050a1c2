package io.skerry.client.internal.storage;

import com.google.protobuf.MessageLite;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.net.Congestion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// Sends one chunk to one replica, queueing frames under flow control. All state is guarded by the
/// upload's monitor. Frames are passed to gRPC outside the monitor, by one thread at a time,
/// because gRPC copies them during that call.
final class ReplicaStream<M extends MessageLite>
    implements ClientResponseObserver<BulkMessage<M>, Receipt> {
  /// Nodes close streams that are idle for longer than this, which is not a node fault.
  private static final long NODE_IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final ChunkReplica member;
  private final ChunkUpload upload;
  private final Congestion congestion;

  /// The stream whose node forwards the chunk to this replica; empty for a direct upload.
  private final Optional<ReplicaStream<M>> relay;

  private final Deque<BulkMessage<M>> queue = new ArrayDeque<>();
  private final AtomicInteger drains = new AtomicInteger();
  private Optional<ClientCallStreamObserver<BulkMessage<M>>> requests = Optional.empty();
  private Optional<Receipt> receipt = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private Runnable leaveBatch = () -> {};
  private boolean nodeFault;
  private boolean ended;
  private boolean completed;
  private long queuedBytes;
  private long progressAt = System.nanoTime();
  private long congestionBaselineNanos;

  ReplicaStream(ChunkReplica member, ChunkUpload upload) {
    this(member, upload, Optional.empty());
  }

  private ReplicaStream(ChunkReplica member, ChunkUpload upload, Optional<ReplicaStream<M>> relay) {
    this.member = member;
    this.upload = upload;
    this.relay = relay;
    this.congestion = upload.congestion(member);
    this.congestionBaselineNanos = congestion.delayNanos();
  }

  /// Returns a stream for a replica to which this node forwards the chunk.
  ReplicaStream<M> forwardTo(ChunkReplica other) {
    return new ReplicaStream<>(other, upload, Optional.of(this));
  }

  /// Starts the receipt timeout of a chunk that is passed to a [PutQueue].
  void expectReceipt() {
    synchronized (upload.monitor()) {
      ended = true;
      resetStallTimer();
    }
  }

  /// Records that the chunk is being sent in a batch.
  ///
  /// @param cancel runs under the monitor if the upload stops waiting for this replica
  /// @return false if it has already stopped waiting
  boolean joinBatch(Runnable cancel) {
    synchronized (upload.monitor()) {
      leaveBatch = cancel;
      return isPending();
    }
  }

  ChunkReplica member() {
    return member;
  }

  boolean isPending() {
    return receipt.isEmpty() && failure.isEmpty();
  }

  Optional<Receipt> receipt() {
    return receipt;
  }

  Optional<String> failure() {
    return failure;
  }

  /// Returns whether the node caused the failure, rather than the capability or the placement.
  boolean isNodeFault() {
    return nodeFault;
  }

  boolean isBacklogged() {
    return queuedBytes > ChunkUpload.MAX_QUEUE_BYTES;
  }

  /// Returns whether the stream has not failed and gRPC has accepted all frames so far.
  boolean isDrained() {
    return failure.isEmpty() && relay.map(ReplicaStream::isDrained).orElse(queue.isEmpty());
  }

  /// Returns whether the stream is drained and its link is not congested.
  boolean isKeepingUp() {
    return isDrained() && !relay.orElse(this).congestion.isCongested();
  }

  /// Returns whether everything was sent and only the receipt is outstanding.
  boolean awaitsReceipt() {
    return relay.map(ReplicaStream::awaitsReceipt).orElse(ended && queue.isEmpty());
  }

  long idleNanos() {
    return relay.map(ReplicaStream::idleNanos).orElseGet(() -> System.nanoTime() - progressAt);
  }

  /// Returns the part of [#idleNanos] caused by link congestion.
  long congestedNanos() {
    return relay
        .map(ReplicaStream::congestedNanos)
        .orElseGet(() -> congestion.delayNanos() - congestionBaselineNanos);
  }

  void onRelayEnded() {
    synchronized (upload.monitor()) {
      upload.relayEnded(this);
    }
  }

  boolean isRelayed() {
    return relay.isPresent();
  }

  boolean reliesOn(ReplicaStream<?> other) {
    return relay.filter(other::equals).isPresent();
  }

  /// Restarts the stall timer. Called when a wait starts, because earlier idle time is not a stall.
  void resetStallTimer() {
    progressAt = System.nanoTime();
    congestionBaselineNanos = congestion.delayNanos();
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<M>> stream) {
    synchronized (upload.monitor()) {
      requests = Optional.of(stream);
    }
    stream.setOnReadyHandler(this::drain);
  }

  void offer(BulkMessage<M> frame) {
    synchronized (upload.monitor()) {
      if (!isPending()) {
        return;
      }
      queue.add(frame);
      queuedBytes += frame.payloadBytes();
    }
    drain();
  }

  /// Queues the last frame and starts the receipt timeout.
  void offerLast(BulkMessage<M> frame) {
    synchronized (upload.monitor()) {
      ended = true;
      resetStallTimer();
    }
    offer(frame);
  }

  private void drain() {
    if (drains.getAndIncrement() != 0) {
      return; // the draining thread will loop again
    }
    int seen = 1;
    do {
      sendQueued();
      seen = drains.addAndGet(-seen);
    } while (seen != 0);
  }

  private void sendQueued() {
    Optional<BulkMessage<M>> frame = next();
    while (frame.isPresent()) {
      ClientCallStreamObserver<BulkMessage<M>> stream = requests.orElseThrow();
      try {
        stream.onNext(frame.get());
        if (tryMarkCompleted()) {
          stream.onCompleted();
        }
      } catch (IllegalStateException e) {
        synchronized (upload.monitor()) {
          // The call was cancelled concurrently.
          fail("the stream was closed", false);
        }
        return;
      }
      frame = next();
    }
  }

  private Optional<BulkMessage<M>> next() {
    synchronized (upload.monitor()) {
      if (!isPending() || queue.isEmpty() || requests.isEmpty() || !requests.get().isReady()) {
        return Optional.empty();
      }
      boolean wasBacklogged = isBacklogged();
      BulkMessage<M> frame = queue.remove();
      queuedBytes -= frame.payloadBytes();
      resetStallTimer();
      if (wasBacklogged && !isBacklogged()) {
        upload.monitor().notifyAll();
      }
      return Optional.of(frame);
    }
  }

  private boolean tryMarkCompleted() {
    synchronized (upload.monitor()) {
      if (!isPending() || completed || !awaitsReceipt()) {
        return false;
      }
      completed = true;
      return true;
    }
  }

  @Override
  public void onNext(Receipt response) {
    synchronized (upload.monitor()) {
      if (!isPending()) {
        return;
      }
      Optional<String> error = upload.validateReceipt(this, response);
      if (error.isPresent()) {
        fail(error.get(), !isRelayed()); // the relay may have altered the data or the receipt
        return;
      }
      receipt = Optional.of(response);
      queue.clear();
      upload.receiptArrived(this);
    }
  }

  @Override
  public void onError(Throwable cause) {
    synchronized (upload.monitor()) {
      boolean idledOut = isDrained() && !awaitsReceipt() && idleNanos() > NODE_IDLE_TIMEOUT_NANOS;
      recordFailure(
          ErrorTrailer.reason(cause),
          ErrorTrailer.detail(cause)
              .map(reason -> !idledOut && Failures.isNodeFault(reason))
              .orElse(true));
    }
  }

  @Override
  public void onCompleted() {
    synchronized (upload.monitor()) {
      recordFailure("ended the stream without a receipt", true);
    }
  }

  /// Fails and cancels the stream, unless it already has a result. The caller must hold the
  /// monitor.
  void fail(String reason, boolean faulty) {
    if (recordFailure(reason, faulty)) {
      requests.ifPresent(stream -> stream.cancel(reason, null));
      leaveBatch.run();
    }
  }

  /// Drops a replica that the quorum does not need. A node already marked down was given almost no
  /// time and may have recovered, so it is not made suspect.
  void drop(String reason) {
    fail(reason, member.up());
  }

  /// Records a failure without cancelling the call. If a call fails while starting, gRPC still
  /// sends the message, which would throw on a cancelled call.
  private boolean recordFailure(String reason, boolean faulty) {
    if (!isPending()) {
      return false;
    }
    failure = Optional.of(reason);
    nodeFault = faulty;
    queue.clear();
    queuedBytes = 0;
    upload.memberFailed(this);
    return true;
  }
}
