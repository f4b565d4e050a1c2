package io.skerry.metadata.server;

import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ErrorTrailer;
import io.skerry.transport.security.MalformedRequests;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The services of a port that listens before they can work: until they are there, and again once
/// they are closed, every call is told to ask another server. So peers reach a server's Raft
/// service while its state is still being opened.
final class DeferredServices extends HandlerRegistry implements AutoCloseable {
  private static final MethodDescriptor.Marshaller<InputStream> UNREAD =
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

  /// @param atPort the same as a port needs it, where anything may come in
  private record Method(ServerMethodDefinition<?, ?> plain, ServerMethodDefinition<?, ?> atPort) {}

  void open(List<ServerServiceDefinition> definitions) {
    Map<String, Method> named = new HashMap<>();
    for (ServerServiceDefinition definition : definitions) {
      for (ServerMethodDefinition<?, ?> method : definition.getMethods()) {
        named.put(
            method.getMethodDescriptor().getFullMethodName(),
            new Method(method, MalformedRequests.refused(method)));
      }
    }
    methods = Optional.of(Map.copyOf(named));
  }

  @Override
  public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
      String method, @Nullable String authority) {
    return find(method, Method::plain);
  }

  /// The same methods for a port.
  HandlerRegistry atPort() {
    return new HandlerRegistry() {
      @Override
      public @Nullable ServerMethodDefinition<?, ?> lookupMethod(
          String method, @Nullable String authority) {
        return find(method, Method::atPort);
      }
    };
  }

  private @Nullable ServerMethodDefinition<?, ?> find(
      String name, Function<Method, ServerMethodDefinition<?, ?>> form) {
    Optional<Map<String, Method>> ready = methods;
    if (ready.isEmpty()) {
      return refusing(name);
    }
    Method method = ready.get().get(name);
    return method == null ? null : form.apply(method);
  }

  private static ServerMethodDefinition<?, ?> refusing(String method) {
    MethodDescriptor<InputStream, InputStream> descriptor =
        MethodDescriptor.<InputStream, InputStream>newBuilder()
            .setType(MethodDescriptor.MethodType.UNKNOWN)
            .setFullMethodName(method)
            .setRequestMarshaller(UNREAD)
            .setResponseMarshaller(UNREAD)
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
