package io.skerry.transport.auth;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.security.MutualTls;
import java.nio.ByteBuffer;

/// Rejects calls on connections whose CA was retired after the handshake. Runs after
/// [AuthorizationInterceptor]. Thread-safe.
public record TrustInterceptor(MutualTls tls) implements ServerInterceptor {
  /// The trailer in which metadata servers announce their [MutualTls#trustId] to clients.
  public static final Metadata.Key<String> TRAILER =
      Metadata.Key.of("skerry-ca", Metadata.ASCII_STRING_MARSHALLER);

  private static final Metadata.Key<byte[]> LOCATIONS =
      Metadata.Key.of("skerry-locations-bin", Metadata.BINARY_BYTE_MARSHALLER);

  /// The error message for a certificate of a retired CA.
  public static final String RETIRED =
      "the CA that issued this certificate was retired; join again with a new token";

  /// Announces the digest of a cluster's mirror locations (ADR 0053), unless it is 0.
  public static void putLocations(Metadata trailers, long digest) {
    if (digest != 0) {
      trailers.put(LOCATIONS, ByteBuffer.allocate(Long.BYTES).putLong(digest).array());
    }
  }

  /// Returns the digest from [#putLocations].
  public static long locations(Metadata trailers) {
    byte[] digest = trailers.get(LOCATIONS);
    return digest == null || digest.length != Long.BYTES ? 0 : ByteBuffer.wrap(digest).getLong();
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    return PeerCertificate.CURRENT.get().isTrustedBy(tls)
        ? next.startCall(call, headers)
        : ErrorTrailer.refuse(call, ErrorCode.UNAUTHENTICATED, RETIRED);
  }
}
