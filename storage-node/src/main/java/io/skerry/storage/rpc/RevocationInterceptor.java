package io.skerry.storage.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.transport.auth.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;

/// Rejects certificates that were revoked as of the last heartbeat, because capabilities issued
/// earlier can outlive the revocation deadline (P5). Runs after the authorization interceptor.
/// Without a valid lease nothing is checked here, since the handlers then reject every call.
public final class RevocationInterceptor implements ServerInterceptor {
  private final MembershipView membership;

  public RevocationInterceptor(MembershipView membership) {
    this.membership = membership;
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    try {
      requireNotRevoked(membership, PeerCertificate.CURRENT.get());
    } catch (ChunkRefusedException e) {
      return ErrorTrailer.refuse(call, e.code(), String.valueOf(e.getMessage()));
    }
    return next.startCall(call, headers);
  }

  /// Returns whether the certificate was revoked as of the last heartbeat. Does not block.
  public static boolean isRevoked(MembershipView membership, PeerCertificate certificate) {
    return membership.serving().filter(it -> it.revocations().isRevoked(certificate)).isPresent();
  }

  /// Checks a certificate. Also called during streams, which a client can keep open indefinitely.
  ///
  /// @throws ChunkRefusedException `UNAUTHENTICATED` if it was revoked
  static void requireNotRevoked(MembershipView membership, PeerCertificate certificate) {
    if (isRevoked(membership, certificate)) {
      String name = certificate.identity().map(PeerIdentity::name).orElse("the caller");
      throw new ChunkRefusedException(
          ErrorCode.UNAUTHENTICATED, "the certificate of " + name + " was revoked");
    }
  }
}
