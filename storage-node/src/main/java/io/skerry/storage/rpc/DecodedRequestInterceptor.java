package io.skerry.storage.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.transport.auth.MalformedRequests;
import io.skerry.transport.limit.CallAccount;
import io.skerry.transport.marshal.BulkMessage;

/// Charges decoded requests to their user. A call retains its request until the client has read the
/// response.

public final class DecodedRequestInterceptor implements ServerInterceptor {
  /// Worst-case growth of protobuf fields when decoded.
  private static final long DECODED_FACTOR = 64;

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    CallAccount account = CallAccount.current();
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      @Override
      public void onMessage(A message) {
        MalformedRequests.unwrap(message).ifPresent(it -> account.chargeDecoded(size(it)));
        super.onMessage(message);
      }
    };
  }

  private static long size(Object request) {
    return request instanceof BulkMessage<?> bulk
        ? size(bulk.envelope())
            + bulk.run().map(run -> run.bytes().length + 2 * Integer.BYTES * run.blocks()).orElse(0)
        : DECODED_FACTOR * ((MessageLite) request).getSerializedSize();
  }
}
