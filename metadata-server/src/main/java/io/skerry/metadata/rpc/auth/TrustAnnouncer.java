package io.skerry.metadata.rpc.auth;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.metadata.rpc.MultiplexedCall;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.TrustInterceptor;

/// Adds this server's trust ID to response trailers, so that clients notice a CA rotation without
/// an extra request.

public record TrustAnnouncer(MutualTls tls) implements ServerInterceptor {
  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    if (MultiplexedCall.isStarting() || RequestResolver.identity().role().isServer()) {
      return next.startCall(call, headers);
    }
    return next.startCall(
        new SimpleForwardingServerCall<>(call) {
          @Override
          public void close(Status status, Metadata trailers) {
            trailers.put(TrustInterceptor.TRAILER, tls.trustId());
            super.close(status, trailers);
          }
        },
        headers);
  }
}
