package io.skerry.transport.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.stub.ServerCalls;
import io.skerry.proto.rpc.ChunkServiceGrpc;
import io.skerry.proto.rpc.ReadFrame;
import io.skerry.proto.rpc.ReadRequest;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MalformedRequestsTest {
  private static final byte[] MALFORMED = {7, 7, 7};

  /// Throws if closed twice, like a real gRPC call.
  private static final class FakeCall<Q> extends ServerCall<Q, ReadFrame> {
    private final MethodDescriptor<Q, ReadFrame> method;
    private final List<Status.Code> closeCodes = new ArrayList<>();

    FakeCall(MethodDescriptor<Q, ReadFrame> method) {
      this.method = method;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!closeCodes.isEmpty()) {
        throw new IllegalStateException("call already closed");
      }
      closeCodes.add(status.getCode());
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(ReadFrame message) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, ReadFrame> getMethodDescriptor() {
      return method;
    }
  }

  /// Returns a handler that closes the call on every message and again on half-close.
  private static ServerMethodDefinition<?, ReadFrame> rejectingHandler() {
    return MalformedRequests.guard(
        ServerMethodDefinition.<ReadRequest, ReadFrame>create(
            ChunkServiceGrpc.getReadMethod(),
            (call, headers) ->
                new ServerCall.Listener<>() {
                  @Override
                  public void onMessage(ReadRequest message) {
                    call.close(Status.NOT_FOUND, new Metadata());
                  }

                  @Override
                  public void onHalfClose() {
                    call.close(Status.INTERNAL, new Metadata());
                  }
                }));
  }

  private static <Q> List<Status.Code> invoke(
      ServerMethodDefinition<Q, ReadFrame> method, List<byte[]> messages) {
    FakeCall<Q> call = new FakeCall<>(method.getMethodDescriptor());
    ServerCall.Listener<Q> listener = method.getServerCallHandler().startCall(call, new Metadata());
    for (byte[] message : messages) {
      listener.onMessage(
          method.getMethodDescriptor().parseRequest(new ByteArrayInputStream(message)));
    }
    listener.onHalfClose();
    return call.closeCodes;
  }

  @Test
  void firstCloseWins() {
    byte[] valid = ReadRequest.getDefaultInstance().toByteArray();
    assertEquals(
        List.of(Status.Code.NOT_FOUND), invoke(rejectingHandler(), List.of(valid, MALFORMED)));
    assertEquals(
        List.of(Status.Code.INVALID_ARGUMENT),
        invoke(rejectingHandler(), List.of(MALFORMED, valid)));
  }

  /// Otherwise the request would bypass all interceptors, including the audit log.
  @Test
  void p5RejectedCallIsNotExecuted() {
    List<ReadRequest> executed = new ArrayList<>();
    ServerMethodDefinition<?, ReadFrame> method =
        MalformedRequests.guard(
            ServerMethodDefinition.create(
                ChunkServiceGrpc.getReadMethod(),
                ServerCalls.<ReadRequest, ReadFrame>asyncServerStreamingCall(
                    (request, response) -> executed.add(request))));
    byte[] valid = ReadRequest.getDefaultInstance().toByteArray();
    assertEquals(List.of(Status.Code.INVALID_ARGUMENT), invoke(method, List.of(MALFORMED, valid)));
    assertEquals(List.of(Status.Code.INVALID_ARGUMENT), invoke(method, List.of(valid, MALFORMED)));
    assertEquals(List.of(), executed);
  }
}
