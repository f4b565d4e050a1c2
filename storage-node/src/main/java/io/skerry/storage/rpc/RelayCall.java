package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.limit.CallAccount;
import io.skerry.transport.marshal.BlockRun;
import io.skerry.transport.marshal.BulkMessage;
import io.skerry.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.List;

/// A write that the client sends once for several members of a placement group. The chunk is stored
/// locally by a {@link WriteCall}, and every frame is forwarded to the other members. The next
/// frame is requested only when the local write and all remaining targets can accept it.
final class RelayCall implements StreamObserver<BulkMessage<WriteFrame>>, WriteResponder {
  private static final int MAX_TARGETS = 8;

  private final ChunkCallContext context;
  private final ForwardingContext forwarding;
  private final ServerCallStreamObserver<RelayReply> responses;
  private final WriteCall localWrite;
  private final List<ForwardedWrite> replicas = new ArrayList<>();

  /// Frames that the local write has requested but that have not yet been requested from the
  /// client.
  private int pendingDemand;

  private int pendingResults = 1;
  private boolean finished;
  private long chargedBytes;

  RelayCall(
      ChunkCallContext context,
      PeerIdentity caller,
      ForwardingContext forwarding,
      ServerCallStreamObserver<RelayReply> responses) {
    this.context = context;
    this.forwarding = forwarding;
    this.responses = responses;
    this.localWrite = new WriteCall(context, caller, this);
  }

  void begin() {
    responses.disableAutoRequest();
    localWrite.begin();
  }

  @Override
  public void onNext(BulkMessage<WriteFrame> message) {
    if (message.envelope().hasHeader()) {
      begin(message);
      return;
    }
    List<ForwardedWrite> others = replicas();
    chargeForwarding(others.size(), message);
    others.forEach(replica -> replica.forward(message));
    context.counters().bytesForwarded().add((long) others.size() * message.payloadBytes());
    localWrite.onNext(message);
  }

  /// Charges the user for the largest frame: once for each target's transport buffer, and for the
  /// queue that the targets share.
  private void chargeForwarding(int targets, BulkMessage<WriteFrame> frame) {
    long bytes = ForwardedWrite.MAX_QUEUED_BYTES + (targets + 1L) * frame.payloadBytes();
    if (bytes > chargedBytes) {
      CallAccount.current().charge(bytes - chargedBytes);
      chargedBytes = bytes;
    }
  }

  /// Starts forwarding only after the local write has authorized the caller.
  private void begin(BulkMessage<WriteFrame> message) {
    WriteHeader header = message.envelope().getHeader();
    if (!isValid(header)) {
      localWrite.onError(new IllegalArgumentException("malformed"));
      sendError(
          ErrorTrailer.exception(
              ErrorCode.INVALID_ARGUMENT,
              "malformed relay: expected at most "
                  + MAX_TARGETS
                  + " targets, all for the same chunk"));
      return;
    }
    localWrite.onNext(message);
    List<ForwardedWrite> opened = new ArrayList<>();
    synchronized (this) {
      if (finished || !replicas.isEmpty()) {
        return;
      }
      for (RelayTarget target : header.getForwardToList()) {
        opened.add(
            new ForwardedWrite(target, forwarding.stalls(), this::requestFrames, this::sendResult));
      }
      replicas.addAll(opened);
      pendingResults += opened.size();
    }
    for (int i = 0; i < opened.size(); i++) {
      opened.get(i).open(forwarding, BulkMessage.of(frame(header, header.getForwardTo(i))));
    }
  }

  private static boolean isValid(WriteHeader header) {
    return header.getForwardToCount() <= MAX_TARGETS
        && header.getForwardToList().stream()
            .map(RelayTarget::getCapability)
            .allMatch(proof ->
                proof.getChunk().equals(header.getCapability().getChunk())
                    && proof.getPg() == header.getCapability().getPg());
  }

  private static WriteFrame frame(WriteHeader header, RelayTarget target) {
    return WriteFrame.newBuilder()
        .setHeader(header.toBuilder().clearForwardTo().setCapability(target.getCapability()))
        .build();
  }

  private synchronized List<ForwardedWrite> replicas() {
    return List.copyOf(replicas);
  }

  @Override
  public void request() {
    synchronized (this) {
      pendingDemand++;
    }
    requestFrames();
  }

  private void requestFrames() {
    int count;
    synchronized (this) {
      if (pendingDemand == 0
          || finished
          || replicas.stream().anyMatch(ForwardedWrite::isQueueFull)) {
        return;
      }
      count = pendingDemand;
      pendingDemand = 0;
    }
    responses.request(count);
  }

  /// Does not recycle the buffer, which may still be queued for forwarding.
  @Override
  public void onStored(BlockRun blocks) {}

  @Override
  public void sendReceipt(Receipt receipt) {
    sendResult(RelayReply.newBuilder().setNode(receipt.getNode()).setReceipt(receipt).build());
  }

  private void sendResult(RelayReply response) {
    synchronized (this) {
      if (finished) {
        return;
      }
      responses.onNext(response);
      pendingResults--;
      if (pendingResults == 0) {
        finished = true;
        responses.onCompleted();
      }
    }
    requestFrames(); // a failed target no longer applies backpressure
  }

  @Override
  public void sendError(StatusRuntimeException reason) {
    synchronized (this) {
      if (finished) {
        return;
      }
      finished = true;
      responses.onError(reason);
    }
    replicas().forEach(replica -> replica.cancel("the relay node rejected the write"));
  }

  @Override
  public void setCancelHandler(Runnable action) {
    responses.setOnCancelHandler(() -> {
      action.run();
      abandon();
    });
  }

  private void abandon() {
    synchronized (this) {
      finished = true;
    }
    replicas().forEach(replica -> replica.cancel("the writer disconnected"));
  }

  @Override
  public void onError(Throwable failure) {
    localWrite.onError(failure);
    abandon();
  }

  @Override
  public void onCompleted() {
    localWrite.onCompleted();
  }
}
