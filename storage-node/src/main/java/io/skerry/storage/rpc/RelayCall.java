package io.skerry.storage.rpc;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.MemberAnswer;
import io.skerry.proto.rpc.Receipt;
import io.skerry.proto.rpc.RelayTarget;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.rpc.WriteHeader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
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

  private final ChunkCalls calls;
  private final ForwardingContext onward;
  private final ServerCallStreamObserver<MemberAnswer> responses;
  private final WriteCall own;
  private final List<ForwardedWrite> replicas = new ArrayList<>();

  /// Frames that the local write has requested but that have not yet been requested from the
  /// client.
  private int wanted;

  private int unanswered = 1;
  private boolean over;

  RelayCall(
      ChunkCalls calls,
      PeerIdentity caller,
      ForwardingContext onward,
      ServerCallStreamObserver<MemberAnswer> responses) {
    this.calls = calls;
    this.onward = onward;
    this.responses = responses;
    this.own = new WriteCall(calls, caller, this);
  }

  void begin() {
    responses.disableAutoRequest();
    own.begin();
  }

  @Override
  public void onNext(BulkMessage<WriteFrame> message) {
    if (message.envelope().hasHeader()) {
      begin(message);
      return;
    }
    List<ForwardedWrite> others = replicas();
    others.forEach(copy -> copy.pass(message));
    calls.counters().bytesPassedOn().add((long) others.size() * message.payloadBytes());
    own.onNext(message);
  }

  /// Starts forwarding only after the local write has authorized the caller.
  private void begin(BulkMessage<WriteFrame> message) {
    WriteHeader header = message.envelope().getHeader();
    if (!sound(header)) {
      own.onError(new IllegalArgumentException("malformed"));
      refuse(
          ErrorTrailer.exception(
              ErrorCode.INVALID_ARGUMENT,
              "malformed relay: expected at most " + MAX_TARGETS + " targets, all for the same chunk"));
      return;
    }
    own.onNext(message);
    List<ForwardedWrite> opened = new ArrayList<>();
    synchronized (this) {
      if (over || !replicas.isEmpty()) {
        return;
      }
      for (RelayTarget target : header.getOnwardList()) {
        opened.add(new ForwardedWrite(target, onward.stalls(), this::grant, this::answer));
      }
      replicas.addAll(opened);
      unanswered += opened.size();
    }
    for (int i = 0; i < opened.size(); i++) {
      opened.get(i).open(onward, BulkMessage.of(frame(header, header.getOnward(i))));
    }
  }

  private static boolean sound(WriteHeader header) {
    return header.getOnwardCount() <= MAX_TARGETS
        && header.getOnwardList().stream()
            .map(RelayTarget::getCapability)
            .allMatch(
                proof ->
                    proof.getChunk().equals(header.getCapability().getChunk())
                        && proof.getPg() == header.getCapability().getPg());
  }

  private static WriteFrame frame(WriteHeader header, RelayTarget target) {
    return WriteFrame.newBuilder()
        .setHeader(header.toBuilder().clearOnward().setCapability(target.getCapability()))
        .build();
  }

  private synchronized List<ForwardedWrite> replicas() {
    return List.copyOf(replicas);
  }

  @Override
  public void request() {
    synchronized (this) {
      wanted++;
    }
    grant();
  }

  private void grant() {
    int now;
    synchronized (this) {
      if (wanted == 0 || over || replicas.stream().anyMatch(ForwardedWrite::crowded)) {
        return;
      }
      now = wanted;
      wanted = 0;
    }
    responses.request(now);
  }

  /// Does not recycle the buffer, which may still be queued for forwarding.
  @Override
  public void stored(BlockRun blocks) {}

  @Override
  public void receipt(Receipt receipt) {
    answer(MemberAnswer.newBuilder().setNode(receipt.getNode()).setReceipt(receipt).build());
  }

  private void answer(MemberAnswer response) {
    synchronized (this) {
      if (over) {
        return;
      }
      responses.onNext(response);
      unanswered--;
      if (unanswered == 0) {
        over = true;
        responses.onCompleted();
      }
    }
    grant(); // a failed target no longer applies backpressure
  }

  @Override
  public void refuse(StatusRuntimeException reason) {
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      responses.onError(reason);
    }
    replicas().forEach(copy -> copy.cancel("the relay node rejected the write"));
  }

  @Override
  public void whenGone(Runnable action) {
    responses.setOnCancelHandler(
        () -> {
          action.run();
          abandon();
        });
  }

  private void abandon() {
    synchronized (this) {
      over = true;
    }
    replicas().forEach(copy -> copy.cancel("the writer disconnected"));
  }

  @Override
  public void onError(Throwable failure) {
    own.onError(failure);
    abandon();
  }

  @Override
  public void onCompleted() {
    own.onCompleted();
  }
}
