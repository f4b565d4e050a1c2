package io.skerry.metadata.rpc.auth;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.skerry.proto.rpc.FeedServiceGrpc;
import io.skerry.transport.auth.ClientId;

/// Sets [ClientId#CURRENT] for file operations, which makes their reads recall other clients' write
/// delegations. A multiplexed call already has the ID of its stream.
public final class ClientIdInterceptor implements ServerInterceptor {
  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    String service = String.valueOf(call.getMethodDescriptor().getServiceName());
    if (ClientId.CURRENT.get() != null
        || !(ImpersonationInterceptor.FILE_SERVICES.contains(service)
            || service.equals(FeedServiceGrpc.SERVICE_NAME))) {
      return next.startCall(call, headers);
    }
    Context context = Context.current().withValue(ClientId.CURRENT, ClientId.of(headers));
    return Contexts.interceptCall(context, call, headers, next);
  }
}
