package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc.CallServiceImplBase;
import java.util.ArrayList;
import java.util.List;

/// Accepts multiplexed calls and leaves them pending until the test responds.
public final class ManualCallService extends CallServiceImplBase {
  private final List<PendingCall> pending = new ArrayList<>();
  private int streams;

  private record PendingCall(Call call, StreamObserver<CallReplyBatch> stream) {}

  /// Returns the number of streams opened so far.
  public synchronized int streams() {
    return streams;
  }

  public synchronized List<Call> pendingCalls() {
    return pending.stream().map(PendingCall::call).toList();
  }

  /// Completes the pending call with the same call ID.
  public synchronized void respond(CallReply response) {
    PendingCall match =
        pending.stream()
            .filter(it -> it.call().getCallId() == response.getCallId())
            .findFirst()
            .orElseThrow();
    pending.remove(match);
    match.stream().onNext(CallReplyBatch.newBuilder().addReplies(response).build());
  }

  /// Fails every stream that has a pending call.
  public synchronized void failStreams(Throwable failure) {
    pending.stream().map(PendingCall::stream).distinct().forEach(stream -> stream.onError(failure));
    pending.clear();
  }

  @Override
  public synchronized StreamObserver<CallBatch> multiplex(
      StreamObserver<CallReplyBatch> responses) {
    streams++;
    return new StreamObserver<>() {
      @Override
      public void onNext(CallBatch batch) {
        synchronized (ManualCallService.this) {
          batch.getCallsList().forEach(call -> pending.add(new PendingCall(call, responses)));
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }
}
