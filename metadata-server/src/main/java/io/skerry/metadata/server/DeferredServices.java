package io.skerry.metadata.server;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.rpc.admission.DecodedSize;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.MalformedRequests;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A registry for services that become available after their port has started listening. Until they
/// are opened, and after they are closed, calls fail with NOT_LEADER so that clients try another
/// server. This lets peers reach the Raft service while the stores are still opening.
final class DeferredServices extends HandlerRegistry implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<InputStream> PASS_THROUGH =
      new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream value) {
          return value;
        }

        @Override
        public InputStream parse(InputStream stream) {
          return stream;
        }
      };

  private volatile Optional<Map<String, Method>> methods = Optional.empty();

  /// @param guarded the same method, wrapped to reject malformed requests from the network
  private record Method(ServerMethodDefinition<?, ?> plain, ServerMethodDefinition<?, ?> guarded) {}

  void open(List<ServerServiceDefinition> definitions) {
    Map<String, Method> byName = new HashMap<>();
    for (ServerServiceDefinition definition : definitions) {
      for (ServerMethodDefinition<?, ?> method : definition.getMethods()) {
        byName.put(
            method.getMethodDescriptor().getFullMethodName(),
            new Method(method, MalformedRequests.guard(DecodedSize.charging(method))));
      }
    }
    methods = Optional.of(Map.copyOf(byName));
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String method, @Nullable String authority) {
    return find(method, Method::plain);
  }

  /// Returns a registry of the guarded methods, for use on a network port.
  HandlerRegistry guarded() {
    return new HandlerRegistry() {
      @Override
      public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
          String method, @Nullable String authority) {
        return find(method, Method::guarded);
      }
    };
  }

  private @Nullable ServerMethodDefinition<?, ?> find(
      String name, Function<Method, ServerMethodDefinition<?, ?>> variant) {
    Optional<Map<String, Method>> ready = methods;
    if (ready.isEmpty()) {
      return refusing(name);
    }
    Method method = ready.get().get(name);
    return method == null ? null : variant.apply(method);
  }

  private static ServerMethodDefinition<?, ?> refusing(String method) {
    MethodDescriptor<InputStream, InputStream> descriptor =
        MethodDescriptor.<InputStream, InputStream>newBuilder()
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(method)
            .setRequestMarshaller(PASS_THROUGH)
            .setResponseMarshaller(PASS_THROUGH)
            .build();
    return ServerMethodDefinition.create(
        descriptor,
        (call, headers) ->
            ErrorTrailer.refuse(
                call, ErrorCode.NOT_LEADER, "this metadata server is starting or stopping"));
  }

  @Override
  public void close() {
    methods = Optional.empty();
  }
}
