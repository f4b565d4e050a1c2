package io.skerry.transport.security;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;

/// Rejects calls on connections whose CA was retired after the handshake. Runs after
/// [AuthorizationInterceptor]. Thread-safe.
public record TrustInterceptor(MutualTls tls) implements ServerInterceptor {
  /// The trailer in which metadata servers announce their [MutualTls#trustId] to clients.
  public static final Metadata.Key<String> TRAILER =
      Metadata.Key.of("skerry-ca", Metadata.ASCII_STRING_MARSHALLER);

  /// The error message for a certificate of a retired CA.
  public static final String RETIRED =
      "the CA that issued this certificate was retired; join again with a new token";

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    return tls.trusts(PeerCertificate.CURRENT.get())
        ? next.startCall(call, headers)
        : ErrorTrailer.refuse(call, ErrorCode.UNAUTHENTICATED, RETIRED);
  }
}
