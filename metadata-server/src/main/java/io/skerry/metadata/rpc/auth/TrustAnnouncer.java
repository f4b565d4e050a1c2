package io.skerry.metadata.rpc.auth;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.rpc.MultiplexedCall;
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.transport.auth.TrustInterceptor;
import io.skerry.transport.security.MutualTls;
import java.util.concurrent.atomic.AtomicLong;

/// Adds this server's trust ID and the digest of its mirror locations to responses, so that clients
/// notice a CA rotation, a new partner or a handover without an extra request.
public record TrustAnnouncer(MutualTls tls, AtomicLong locations) implements ServerInterceptor {
  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    if (MultiplexedCall.isStarting() || CurrentCall.identity().role().isServer()) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          @SuppressWarnings("unchecked") // a message's builder builds the same type
          public void sendMessage(B message) {
            long digest = locations.get();
            super.sendMessage(
                digest != 0 && message instanceof CallReplyBatch batch
                    ? (B) batch.toBuilder().setLocations(digest).build()
                    : message);
          }

          @Override
          public void close(Status status, Metadata trailers) {
            trailers.put(TrustInterceptor.TRAILER, tls.trustId());
            TrustInterceptor.putLocations(trailers, locations.get());
            super.close(status, trailers);
          }
        },
        headers);
  }
}
