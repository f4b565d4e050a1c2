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

/// One chunk that a writer sends once for several members of a placement group: it is written here
/// as by {@link WriteCall}, and every frame is passed on. The next one is asked for when this node
/// and all others that still take part have room.
final class RelayCall implements StreamObserver<BulkMessage<WriteFrame>>, Sender {
  private static final int TARGETS_MAX = 8;

  private final ChunkCalls calls;
  private final Onward onward;
  private final ServerCallStreamObserver<MemberAnswer> answers;
  private final WriteCall own;
  private final List<OnwardCopy> copies = new ArrayList<>();

  /// Frames that the write here has asked for and the writer has not been.
  private int wanted;

  private int unanswered = 1;
  private boolean over;

  RelayCall(
      ChunkCalls calls,
      PeerIdentity caller,
      Onward onward,
      ServerCallStreamObserver<MemberAnswer> answers) {
    this.calls = calls;
    this.onward = onward;
    this.answers = answers;
    this.own = new WriteCall(calls, caller, this);
  }

  void begin() {
    answers.disableAutoRequest();
    own.begin();
  }

  @Override
  public void onNext(BulkMessage<WriteFrame> message) {
    if (message.envelope().hasHeader()) {
      begin(message);
      return;
    }
    List<OnwardCopy> others = copies();
    others.forEach(copy -> copy.pass(message));
    calls.counters().bytesPassedOn().add((long) others.size() * message.payloadBytes());
    own.onNext(message);
  }

  /// Nothing is passed on for anybody who may not write here.
  private void begin(BulkMessage<WriteFrame> message) {
    WriteHeader header = message.envelope().getHeader();
    if (!sound(header)) {
      own.onError(new IllegalArgumentException("malformed"));
      refuse(
          ErrorTrailer.exception(
              ErrorCode.INVALID_ARGUMENT,
              "malformed relay: at most " + TARGETS_MAX + " others, for the same chunk"));
      return;
    }
    own.onNext(message);
    List<OnwardCopy> opened = new ArrayList<>();
    synchronized (this) {
      if (over || !copies.isEmpty()) {
        return;
      }
      for (RelayTarget target : header.getOnwardList()) {
        opened.add(new OnwardCopy(target, onward.stalls(), this::grant, this::answer));
      }
      copies.addAll(opened);
      unanswered += opened.size();
    }
    for (int i = 0; i < opened.size(); i++) {
      opened.get(i).open(onward, BulkMessage.of(frame(header, header.getOnward(i))));
    }
  }

  private static boolean sound(WriteHeader header) {
    return header.getOnwardCount() <= TARGETS_MAX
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

  private synchronized List<OnwardCopy> copies() {
    return List.copyOf(copies);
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
      if (wanted == 0 || over || copies.stream().anyMatch(OnwardCopy::crowded)) {
        return;
      }
      now = wanted;
      wanted = 0;
    }
    answers.request(now);
  }

  /// They may still be on their way to others.
  @Override
  public void stored(BlockRun blocks) {}

  @Override
  public void receipt(Receipt receipt) {
    answer(MemberAnswer.newBuilder().setNode(receipt.getNode()).setReceipt(receipt).build());
  }

  private void answer(MemberAnswer answer) {
    synchronized (this) {
      if (over) {
        return;
      }
      answers.onNext(answer);
      unanswered--;
      if (unanswered == 0) {
        over = true;
        answers.onCompleted();
      }
    }
    grant(); // one that has failed keeps nobody waiting
  }

  @Override
  public void refuse(StatusRuntimeException why) {
    synchronized (this) {
      if (over) {
        return;
      }
      over = true;
      answers.onError(why);
    }
    copies().forEach(copy -> copy.cancel("the node that passes it on has refused it"));
  }

  @Override
  public void whenGone(Runnable action) {
    answers.setOnCancelHandler(
        () -> {
          action.run();
          abandon();
        });
  }

  private void abandon() {
    synchronized (this) {
      over = true;
    }
    copies().forEach(copy -> copy.cancel("the writer is gone"));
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
