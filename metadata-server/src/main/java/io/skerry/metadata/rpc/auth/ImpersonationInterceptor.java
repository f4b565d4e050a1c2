package io.skerry.metadata.rpc.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.Impersonation;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the impersonation header into the gRPC context. Only file operations support
/// impersonation.
public final class ImpersonationInterceptor implements ServerInterceptor {
  static final Set<String> FILE_SERVICES =
      Set.of(
          "skerry.rpc.v1.NamespaceService",
          "skerry.rpc.v1.AttributeService",
          "skerry.rpc.v1.LockService",
          "skerry.rpc.v1.SnapshotService",
          "skerry.rpc.v1.ShareService",
          "skerry.rpc.v1.VersionService",
          "skerry.rpc.v1.ObjectService",
          "skerry.rpc.v1.TrashService");

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    byte @Nullable [] header = headers.get(Impersonation.HEADER);
    if (header == null) {
      return next.startCall(call, headers);
    }
    Optional<Impersonation> claim = Impersonation.parse(header);
    if (claim.isEmpty() || !FILE_SERVICES.contains(call.getMethodDescriptor().getServiceName())) {
      String reason =
          claim.isEmpty()
              ? "malformed impersonation header"
              : "impersonation is supported only for file operations";
      return ErrorTrailer.refuse(call, ErrorCode.INVALID_ARGUMENT, reason);
    }
    Context context = Context.current().withValue(Impersonation.CLAIM, claim.get());
    return Contexts.interceptCall(context, call, headers, next);
  }
}
