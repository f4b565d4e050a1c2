package io.skerry.client.fake;

import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc.CallServiceImplBase;
import java.util.ArrayList;
import java.util.List;

/// Takes streams of calls and answers when a test says so.
public final class FakeCalls extends CallServiceImplBase {
  private final List<Waiting> waiting = new ArrayList<>();
  private int streams;

  private record Waiting(Call call, StreamObserver<CallReplyBatch> stream) {}

  /// Streams that were opened.
  public synchronized int streams() {
    return streams;
  }

  /// Calls that have no answer.
  public synchronized List<Call> waiting() {
    return waiting.stream().map(Waiting::call).toList();
  }

  /// Answers a call that waits.
  public synchronized void answer(CallReply response) {
    Waiting one =
        waiting.stream()
            .filter(it -> it.call().getCallId() == response.getCallId())
            .findFirst()
            .orElseThrow();
    waiting.remove(one);
    one.stream().onNext(CallReplyBatch.newBuilder().addReplies(response).build());
  }

  /// Ends the streams of all calls that wait.
  public synchronized void end(Throwable failure) {
    waiting.stream().map(Waiting::stream).distinct().forEach(stream -> stream.onError(failure));
    waiting.clear();
  }

  @Override
  public synchronized StreamObserver<CallBatch> multiplex(
      StreamObserver<CallReplyBatch> responses) {
    streams++;
    return new StreamObserver<>() {
      @Override
      public void onNext(CallBatch batch) {
        synchronized (FakeCalls.this) {
          batch.getCallsList().forEach(call -> waiting.add(new Waiting(call, responses)));
        }
      }

      @Override
      public void onError(Throwable cause) {}

      @Override
      public void onCompleted() {}
    };
  }
}
