package io.skerry.client.fake;

import com.google.protobuf.MessageLite;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.skerry.proto.rpc.Call;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallReply;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.proto.rpc.CallServiceGrpc.CallServiceImplBase;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.Objects;

/// Dispatches multiplexed calls to a fake service, as a metadata server does.
final class FakeCallService extends CallServiceImplBase {
  private final ServerServiceDefinition target;

  FakeCallService(ServerServiceDefinition target) {
    this.target = target;
  }

  @Override
  public StreamObserver<CallBatch> multiplex(StreamObserver<CallReplyBatch> responses) {
    return new StreamObserver<>() {
      @Override
      public void onNext(CallBatch batch) {
        for (Call call : batch.getCallsList()) {
          var method = Objects.requireNonNull(target.getMethod(call.getMethod()));
          Thread handler = new Thread(new UnaryCall<>(method, call, responses), "fake-call");
          handler.setDaemon(true);
          handler.start();
        }
      }

      @Override
      public void onError(Throwable failure) {}

      @Override
      public void onCompleted() {}
    };
  }

  private static final class UnaryCall<Q, R> extends ServerCall<Q, R> implements Runnable {
    private final ServerMethodDefinition<Q, R> method;
    private final Call call;
    private final StreamObserver<CallReplyBatch> responses;
    private final CallReply.Builder response = CallReply.newBuilder();

    UnaryCall(
        ServerMethodDefinition<Q, R> method, Call call, StreamObserver<CallReplyBatch> responses) {
      this.method = method;
      this.call = call;
      this.responses = responses;
    }

    @Override
    public void run() {
      Listener<Q> listener = method.getServerCallHandler().startCall(this, new Metadata());
      listener.onMessage(getMethodDescriptor().parseRequest(call.getRequest().newInput()));
      listener.onHalfClose();
    }

    @Override
    public void sendMessage(R message) {
      response.setReply(((MessageLite) message).toByteString());
    }

    @Override
    public void close(Status status, Metadata trailers) {
      response.setCallId(call.getCallId()).setStatus(status.getCode().value());
      response.setDescription(Objects.toString(status.getDescription(), ""));
      ErrorTrailer.detail(trailers).ifPresent(response::setError);
      synchronized (responses) {
        responses.onNext(CallReplyBatch.newBuilder().addReplies(response).build());
      }
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method.getMethodDescriptor();
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }
  }
}
