package io.skerry.storage.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.MembershipView;
import io.skerry.transport.security.PeerCertificate;
import io.skerry.transport.security.PeerIdentity;

/// Refuses whose certificate the cluster has revoked, as of the last heartbeat: capabilities that
/// were given before live longer than a removed right may. Behind the role gate. A node that is no
/// member now refuses every call by itself.
public final class RevocationInterceptor implements ServerInterceptor {
  private final MembershipView membership;

  public RevocationInterceptor(MembershipView membership) {
    this.membership = membership;
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    try {
      require(membership, PeerCertificate.SHOWN.get());
    } catch (ChunkRefusedException e) {
      return ErrorTrailer.refuse(call, e.code(), String.valueOf(e.getMessage()));
    }
    return next.startCall(call, headers);
  }

  /// Also for streams that are under way, which last for as long as their other end likes.
  ///
  /// @throws ChunkRefusedException UNAUTHENTICATED
  static void require(MembershipView membership, PeerCertificate shown) {
    if (membership.serving().filter(member -> member.revocations().refuse(shown)).isPresent()) {
      String name = shown.identity().map(PeerIdentity::name).orElse("the caller");
      throw new ChunkRefusedException(
          ErrorCode.UNAUTHENTICATED, "the certificate of " + name + " was revoked");
    }
  }
}
