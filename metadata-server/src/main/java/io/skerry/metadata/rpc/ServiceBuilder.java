package io.skerry.metadata.rpc;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// Binds the methods of a gRPC service to their handlers. Unary handlers run through [Responses],
/// which maps their exceptions and restarts them on a virtual thread if they need to block.
public final class ServiceBuilder {
  private final ServerServiceDefinition.Builder service;

  public ServiceBuilder(ServiceDescriptor descriptor) {
    this.service = ServerServiceDefinition.builder(descriptor);
  }

  /// Binds a unary method whose handler returns the response.
  public <Q, R> ServiceBuilder unary(MethodDescriptor<Q, R> method, Function<Q, R> handler) {
    return unary(method, String.valueOf(method.getBareMethodName()), handler);
  }

  /// @param name identifies the method in logs, if its own name is ambiguous
  public <Q, R> ServiceBuilder unary(
      MethodDescriptor<Q, R> method, String name, Function<Q, R> handler) {
    return bind(
        method,
        ServerCalls.asyncUnaryCall(
            (request, observer) -> Responses.send(observer, name, () -> handler.apply(request))));
  }

  /// Binds a unary method whose handler sends the response itself, possibly after it returns.
  public <Q, R> ServiceBuilder async(
      MethodDescriptor<Q, R> method, BiConsumer<Q, Responses.PendingCall<R>> handler) {
    String name = String.valueOf(method.getBareMethodName());
    return bind(
        method,
        ServerCalls.asyncUnaryCall((request, observer) ->
            Responses.begin(observer, name, call -> handler.accept(request, call))));
  }

  /// Binds a bidirectional stream, whose handler must map its own exceptions.
  public <Q, R> ServiceBuilder stream(
      MethodDescriptor<Q, R> method, ServerCalls.BidiStreamingMethod<Q, R> handler) {
    return bind(method, ServerCalls.asyncBidiStreamingCall(handler));
  }

  /// Lets a class that handles some of the service's methods bind them.
  public ServiceBuilder include(Consumer<ServiceBuilder> part) {
    part.accept(this);
    return this;
  }

  private <Q, R> ServiceBuilder bind(
      MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
    service.addMethod(method, handler);
    return this;
  }

  /// @throws IllegalStateException if a method of the service has no handler
  public ServerServiceDefinition build() {
    return service.build();
  }
}
