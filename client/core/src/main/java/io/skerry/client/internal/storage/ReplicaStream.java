package io.skerry.client.internal.storage;

import com.google.protobuf.MessageLite;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.client.internal.layout.ChunkReplica;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.net.Congestion;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/// One chunk on its way to one member, in frames or in one message. All state is guarded by the
/// upload's monitor, which is notified of what somebody may wait for; frames that the connection
/// does not take yet wait in a queue. Frames are handed over outside the monitor, by one thread at
/// a time, for the connection copies them then.
final class ReplicaStream<M extends MessageLite>
    implements ClientResponseObserver<BulkMessage<M>, Receipt> {
  /// Nodes end a stream on which nothing has come for longer than this; that is not their fault.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(20);

  private final ChunkReplica member;
  private final ChunkUpload upload;
  private final Congestion congestion;

  /// Who passes the chunk on to this member, if it does not get it from here.
  private final Optional<ReplicaStream<M>> relay;

  private final Deque<BulkMessage<M>> queue = new ArrayDeque<>();
  private final AtomicInteger drains = new AtomicInteger();
  private Optional<ClientCallStreamObserver<BulkMessage<M>>> requests = Optional.empty();
  private Optional<Receipt> receipt = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private boolean blamed;
  private boolean ended;
  private boolean completed;
  private long queuedBytes;
  private long progressAt = System.nanoTime();
  private long lostBefore;

  ReplicaStream(ChunkReplica member, ChunkUpload upload) {
    this(member, upload, Optional.empty());
  }

  private ReplicaStream(ChunkReplica member, ChunkUpload upload, Optional<ReplicaStream<M>> relay) {
    this.member = member;
    this.upload = upload;
    this.relay = relay;
    this.congestion = upload.congestion(member);
    this.lostBefore = congestion.lostNanos();
  }

  /// Another member that gets the chunk from this one.
  ReplicaStream<M> onward(ChunkReplica other) {
    return new ReplicaStream<>(other, upload, Optional.of(this));
  }

  /// Sends the only message there is. The receipt's clock starts here.
  void send(ClientCall<BulkMessage<M>, Receipt> call, BulkMessage<M> message) {
    synchronized (upload.monitor()) {
      ended = true;
      completed = true;
      expectProgress();
    }
    ClientCalls.asyncUnaryCall(call, message, this);
  }

  ChunkReplica member() {
    return member;
  }

  boolean live() {
    return receipt.isEmpty() && failure.isEmpty();
  }

  Optional<Receipt> receipt() {
    return receipt;
  }

  Optional<String> failure() {
    return failure;
  }

  /// Whether the failure speaks against the node, and not against the permission or the placement.
  boolean blamed() {
    return blamed;
  }

  boolean crowded() {
    return queuedBytes > ChunkUpload.MAX_QUEUE_BYTES;
  }

  /// Whether it has not failed, and all frames so far are with the connection.
  boolean drained() {
    return failure.isEmpty() && relay.map(ReplicaStream::drained).orElse(queue.isEmpty());
  }

  /// The same, and its line is not congested.
  boolean unhindered() {
    return drained() && !relay.orElse(this).congestion.lasts();
  }

  /// Whether everything is with the connection and only the receipt is missing.
  boolean awaitsReceipt() {
    return relay.map(ReplicaStream::awaitsReceipt).orElse(ended && queue.isEmpty());
  }

  long idleNanos() {
    return relay.map(ReplicaStream::idleNanos).orElseGet(() -> System.nanoTime() - progressAt);
  }

  /// How much of that is the line's fault.
  long congestedNanos() {
    return relay
        .map(ReplicaStream::congestedNanos)
        .orElseGet(() -> congestion.lostNanos() - lostBefore);
  }

  void passesNothingOn() {
    synchronized (upload.monitor()) {
      upload.relayEnded(this);
    }
  }

  boolean relayed() {
    return relay.isPresent();
  }

  boolean reliesOn(ReplicaStream<?> other) {
    return relay.filter(other::equals).isPresent();
  }

  /// Starts the clock of a wait: only a wait can find that nothing moves.
  void expectProgress() {
    progressAt = System.nanoTime();
    lostBefore = congestion.lostNanos();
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
      if (!live()) {
        return;
      }
      queue.add(frame);
      queuedBytes += frame.payloadBytes();
    }
    drain();
  }

  /// The same for the frame that no other follows. The receipt's clock starts here.
  void offerLast(BulkMessage<M> frame) {
    synchronized (upload.monitor()) {
      ended = true;
      expectProgress();
    }
    offer(frame);
  }

  private void drain() {
    if (drains.getAndIncrement() != 0) {
      return; // whoever drains now will look again
    }
    int seen = 1;
    do {
      handOver();
      seen = drains.addAndGet(-seen);
    } while (seen != 0);
  }

  private void handOver() {
    Optional<BulkMessage<M>> frame = next();
    while (frame.isPresent()) {
      ClientCallStreamObserver<BulkMessage<M>> stream = requests.orElseThrow();
      try {
        stream.onNext(frame.get());
        if (lastIsGone()) {
          stream.onCompleted();
        }
      } catch (IllegalStateException e) {
        synchronized (upload.monitor()) {
          // Given up meanwhile: nothing can be sent any more.
          fail("the stream was closed", false);
        }
        return;
      }
      frame = next();
    }
  }

  private Optional<BulkMessage<M>> next() {
    synchronized (upload.monitor()) {
      if (!live() || queue.isEmpty() || requests.isEmpty() || !requests.get().isReady()) {
        return Optional.empty();
      }
      boolean crowded = crowded();
      BulkMessage<M> frame = queue.remove();
      queuedBytes -= frame.payloadBytes();
      expectProgress();
      if (crowded && !crowded()) {
        upload.monitor().notifyAll();
      }
      return Optional.of(frame);
    }
  }

  private boolean lastIsGone() {
    synchronized (upload.monitor()) {
      if (!live() || completed || !awaitsReceipt()) {
        return false;
      }
      completed = true;
      return true;
    }
  }

  @Override
  public void onNext(Receipt response) {
    synchronized (upload.monitor()) {
      if (!live()) {
        return;
      }
      Optional<String> wrong = upload.judge(member, response);
      if (wrong.isPresent()) {
        fail(wrong.get(), true);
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
      boolean paused = drained() && !awaitsReceipt() && idleNanos() > PAUSE_NANOS;
      over(
          ErrorTrailer.reason(cause),
          ErrorTrailer.detail(cause)
              .map(reason -> !paused && Failures.blames(reason))
              .orElse(true));
    }
  }

  @Override
  public void onCompleted() {
    synchronized (upload.monitor()) {
      over("ended the stream without a receipt", true);
    }
  }

  /// Gives the member up. Called with the monitor held; does nothing when there is a result
  /// already.
  void fail(String reason, boolean nodeIsToBlame) {
    if (over(reason, nodeIsToBlame)) {
      requests.ifPresent(stream -> stream.cancel(reason, null));
    }
  }

  /// Gives up a member that is not needed. One that was known to be down got next to no time, so
  /// nothing more speaks against it: it may be back.
  void leaveBehind(String reason) {
    fail(reason, member.up());
  }

  /// Notes a failure. A call that has ended by itself must not be cancelled as well: when it ends
  /// while it begins, gRPC would still send the message and find its call cancelled.
  private boolean over(String reason, boolean nodeIsToBlame) {
    if (!live()) {
      return false;
    }
    failure = Optional.of(reason);
    blamed = nodeIsToBlame;
    queue.clear();
    queuedBytes = 0;
    upload.memberFailed(this);
    return true;
  }
}
