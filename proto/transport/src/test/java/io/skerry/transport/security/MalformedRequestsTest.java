package io.skerry.transport.security;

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
  private static final byte[] NOISE = {7, 7, 7};

  /// As strict as gRPC's own: it cannot be closed twice.
  private static final class Call<Q> extends ServerCall<Q, ReadFrame> {
    private final MethodDescriptor<Q, ReadFrame> method;
    private final List<Status.Code> ends = new ArrayList<>();

    Call(MethodDescriptor<Q, ReadFrame> method) {
      this.method = method;
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (!ends.isEmpty()) {
        throw new IllegalStateException("call already closed");
      }
      ends.add(status.getCode());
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

  /// A handler that refuses every message, and once more when the caller has ended.
  private static ServerMethodDefinition<?, ReadFrame> refusing() {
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

  private static <Q> List<Status.Code> ends(
      ServerMethodDefinition<Q, ReadFrame> method, List<byte[]> messages) {
    Call<Q> call = new Call<>(method.getMethodDescriptor());
    ServerCall.Listener<Q> listener = method.getServerCallHandler().startCall(call, new Metadata());
    for (byte[] message : messages) {
      listener.onMessage(
          method.getMethodDescriptor().parseRequest(new ByteArrayInputStream(message)));
    }
    listener.onHalfClose();
    return call.ends;
  }

  @Test
  void whoeverEndsTheCallFirstHasTheLastWord() {
    byte[] right = ReadRequest.getDefaultInstance().toByteArray();
    assertEquals(List.of(Status.Code.NOT_FOUND), ends(refusing(), List.of(right, NOISE)));
    assertEquals(List.of(Status.Code.INVALID_ARGUMENT), ends(refusing(), List.of(NOISE, right)));
  }

  /// Or it would be done behind the back of every gate, the audit log among them.
  @Test
  void p5ACallThatWasRefusedIsNotCarriedOut() {
    List<ReadRequest> done = new ArrayList<>();
    ServerMethodDefinition<?, ReadFrame> method =
        MalformedRequests.guard(
            ServerMethodDefinition.create(
                ChunkServiceGrpc.getReadMethod(),
                ServerCalls.<ReadRequest, ReadFrame>asyncServerStreamingCall(
                    (request, response) -> done.add(request))));
    byte[] right = ReadRequest.getDefaultInstance().toByteArray();
    assertEquals(List.of(Status.Code.INVALID_ARGUMENT), ends(method, List.of(NOISE, right)));
    assertEquals(List.of(Status.Code.INVALID_ARGUMENT), ends(method, List.of(right, NOISE)));
    assertEquals(List.of(), done);
  }
}
