package io.skerry.metadata.rpc;

import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.skerry.proto.rpc.AnswerBatch;
import io.skerry.proto.rpc.CallBatch;
import io.skerry.proto.rpc.CallServiceGrpc;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.transport.security.MalformedRequests;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Serves many calls of one client over a single stream (ADR 0034). Each call passes through the
/// same interceptors and handler as a unary call.
public final class RpcDemultiplexer {
  private final HandlerRegistry services;
  private final List<ServerInterceptor> gates;
  private final Executor quick;

  /// @param interceptors outermost first
  /// @param callExecutor runs the calls, which must not block except for database reads
  public RpcDemultiplexer(HandlerRegistry services, List<ServerInterceptor> gates, Executor quick) {
    this.services = services;
    this.gates = List.copyOf(gates);
    this.quick = quick;
  }

  /// Returns the service definition. Its listener runs directly on the connection's event loop.
  public ServerServiceDefinition service() {
    return MalformedRequests.refused(
        ServerServiceDefinition.builder(CallServiceGrpc.getServiceDescriptor())
            .addMethod(CallServiceGrpc.getCallsMethod(), this::open)
            .build());
  }

  private ServerCall.Listener<CallBatch> open(
      ServerCall<CallBatch, AnswerBatch> stream, Metadata headers) {
    stream.sendHeaders(new Metadata());
    stream.request(1);
    return new MultiplexedStream(stream, this);
  }

  Executor quick() {
    return quick;
  }

  /// Looks up a method. Returns empty if it is unknown or cannot be multiplexed.
  Optional<Method<?, ?>> method(String name) {
    if (!NamespaceServiceGrpc.SERVICE_NAME.equals(MethodDescriptor.extractFullServiceName(name))) {
      return Optional.empty();
    }
    @Nullable ServerMethodDefinition<?, ?> found = services.lookupMethod(name);
    return Optional.ofNullable(found).map(this::gated);
  }

  private <Q, R> Method<Q, R> gated(ServerMethodDefinition<Q, R> found) {
    ServerCallHandler<Q, R> handler = found.getServerCallHandler();
    for (ServerInterceptor gate : gates.reversed()) {
      ServerCallHandler<Q, R> next = handler;
      handler = (call, headers) -> gate.interceptCall(call, headers, next);
    }
    return new Method<>(found.getMethodDescriptor(), handler);
  }

  /// @param handler the method's handler, wrapped in all interceptors
  record Method<Q, R>(MethodDescriptor<Q, R> descriptor, ServerCallHandler<Q, R> handler) {}
}
