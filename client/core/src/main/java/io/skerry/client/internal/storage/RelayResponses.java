package io.skerry.client.internal.storage;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.proto.rpc.MemberAnswer;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import java.util.List;

/// Dispatches a relay's responses, one per replica, to the corresponding streams.
final class RelayResponses
    implements ClientResponseObserver<BulkMessage<WriteFrame>, MemberAnswer> {
  private final ReplicaStream<WriteFrame> relay;
  private final List<ReplicaStream<WriteFrame>> onward;

  RelayResponses(ReplicaStream<WriteFrame> relay, List<ReplicaStream<WriteFrame>> onward) {
    this.relay = relay;
    this.onward = onward;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    relay.beforeStart(requests);
  }

  @Override
  public void onNext(MemberAnswer response) {
    if (response.getNode() == relay.member().node()) {
      pass(response, relay);
    }
    onward.stream()
        .filter(stream -> stream.member().node() == response.getNode())
        .forEach(stream -> pass(response, stream));
  }

  private static void pass(MemberAnswer response, ReplicaStream<WriteFrame> stream) {
    if (response.hasReceipt()) {
      stream.onNext(response.getReceipt());
    } else {
      ErrorCode code = ErrorCode.ofNumber(response.getFailure().getCode());
      stream.onError(ErrorTrailer.exception(code, response.getFailure().getMessage()));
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
