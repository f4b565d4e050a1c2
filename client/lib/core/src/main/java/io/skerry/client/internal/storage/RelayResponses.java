package io.skerry.client.internal.storage;

import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.skerry.proto.rpc.RelayReply;
import io.skerry.proto.rpc.WriteFrame;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.marshal.BulkMessage;
import java.util.List;

/// Dispatches a relay's responses, one per replica, to the corresponding streams.
final class RelayResponses implements ClientResponseObserver<BulkMessage<WriteFrame>, RelayReply> {
  private final ReplicaStream<WriteFrame> relay;
  private final List<ReplicaStream<WriteFrame>> forwarded;

  RelayResponses(ReplicaStream<WriteFrame> relay, List<ReplicaStream<WriteFrame>> forwarded) {
    this.relay = relay;
    this.forwarded = forwarded;
  }

  @Override
  public void beforeStart(ClientCallStreamObserver<BulkMessage<WriteFrame>> requests) {
    relay.beforeStart(requests);
  }

  @Override
  public void onNext(RelayReply response) {
    if (response.getNode() == relay.member().node()) {
      dispatch(response, relay);
    }
    forwarded.stream()
        .filter(stream -> stream.member().node() == response.getNode())
        .forEach(stream -> dispatch(response, stream));
  }

  private static void dispatch(RelayReply response, ReplicaStream<WriteFrame> stream) {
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
    relay.onRelayEnded();
  }

  @Override
  public void onCompleted() {
    relay.onCompleted();
    relay.onRelayEnded();
  }
}
