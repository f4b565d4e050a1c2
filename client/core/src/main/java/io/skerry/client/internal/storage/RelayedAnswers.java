package io.skerry.client.internal.storage;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.proto.rpc.MemberAnswer;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import java.util.List;

/// What comes back from a member that passes a chunk on: an answer for each that gets it.
final class RelayedAnswers
    implements ClientResponseObserver<BulkMessage<WriteFrame>, MemberAnswer> {
  private final MemberStream<WriteFrame> relay;
  private final List<MemberStream<WriteFrame>> onward;

  RelayedAnswers(MemberStream<WriteFrame> relay, List<MemberStream<WriteFrame>> onward) {
    this.relay = relay;
    this.onward = onward;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    relay.beforeStart(requests);
  }

  @Override
  public void onNext(MemberAnswer answer) {
    if (answer.getNode() == relay.member().node()) {
      pass(answer, relay);
    }
    onward.stream()
        .filter(stream -> stream.member().node() == answer.getNode())
        .forEach(stream -> pass(answer, stream));
  }

  private static void pass(MemberAnswer answer, MemberStream<WriteFrame> stream) {
    if (answer.hasReceipt()) {
      stream.onNext(answer.getReceipt());
    } else {
      ErrorCode code = ErrorCode.ofNumber(answer.getFailure().getCode());
      stream.onError(ErrorTrailer.exception(code, answer.getFailure().getMessage()));
    }
  }

  @Override
  public void onError(Throwable failure) {
    relay.onError(failure);
    relay.passesNothingOn();
  }

  @Override
  public void onCompleted() {
    relay.onCompleted();
    relay.passesNothingOn();
  }
}
