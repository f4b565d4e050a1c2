package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Carries consecutive pings to one peer, because starting a call costs much more CPU than a
/// message. A deadline ends the stream if it is abandoned. Only one thread may send and finish.
final class PingStream {
  static final int MAX_PINGS = 30;

  private static final int DEADLINE_SECONDS = MAX_PINGS + 10;
  private static final Message PING = PingRequest.newBuilder().setSendTimestamp(0).build();

  private final StreamObserver<Message> requests;
  private int sent;
  private volatile boolean closed;

  /// @param onResponse receives the addresses that the peer cannot reach, one per line
  PingStream(Channel channel, Consumer<String> onResponse) {
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
    requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(RaftMethod.PING_STREAM, options),
            new StreamObserver<>() {
              @Override
              public void onNext(Message response) {
                onResponse.accept(((ErrorResponse) response).getErrorMsg());
              }

              @Override
              public void onError(Throwable failure) {
                closed = true;
              }

              @Override
              public void onCompleted() {
                closed = true;
              }
            });
  }

  boolean isClosed() {
    return closed;
  }

  /// Sends a ping. The caller must first replace a stream that is closed.
  void send() {
    requests.onNext(PING);
    if (++sent == MAX_PINGS) {
      finish();
    }
  }

  /// Closes the stream. Outstanding responses are still delivered.
  void finish() {
    if (!closed) {
      closed = true;
      requests.onCompleted();
    }
  }
}
