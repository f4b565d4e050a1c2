package io.skerry.transport.auth;

import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.io.InputStream;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/// Rejects unparsable requests with `INVALID_ARGUMENT`. By default, gRPC gives the caller no reason
/// and logs a server error, which lets any client flood the log.
public final class MalformedRequests {
  private MalformedRequests() {}

  /// Wraps all methods of a service so that they reject malformed requests.
  public static ServerServiceDefinition guard(ServerServiceDefinition service) {
    ServerServiceDefinition.Builder builder =
        ServerServiceDefinition.builder(service.getServiceDescriptor().getName());
    service.getMethods().forEach(method -> builder.addMethod(guard(method)));
    return builder.build();
  }

  /// Wraps one method so that it rejects malformed requests.
  public static <Q, R> ServerMethodDefinition<?, R> guard(ServerMethodDefinition<Q, R> method) {
    MethodDescriptor<Q, R> original = method.getMethodDescriptor();
    MethodDescriptor<Request<Q>, R> guarded =
        original.toBuilder(
                new RequestMarshaller<>(original.getRequestMarshaller()),
                original.getResponseMarshaller())
            .build();
    return ServerMethodDefinition.create(
        guarded,
        (call, headers) -> {
          CloseOnceCall<Q, R> guardedCall = new CloseOnceCall<>(call, original);
          return new RequestListener<>(
              guardedCall, method.getServerCallHandler().startCall(guardedCall, headers));
        });
  }

  /// Extracts the request from a message seen by a server interceptor. Returns empty if it was
  /// malformed.
  public static Optional<?> unwrap(Object message) {
    return message instanceof Request<?> wrapped ? wrapped.message() : Optional.of(message);
  }

  /// A parsed request or its parse error.
  private record Request<Q>(Optional<Q> message, String failure) {}

  private record RequestMarshaller<Q>(MethodDescriptor.Marshaller<Q> original)
      implements MethodDescriptor.Marshaller<Request<Q>> {
    @Override
    public InputStream stream(Request<Q> request) {
      return original.stream(request.message().orElseThrow());
    }

    @Override
    public Request<Q> parse(InputStream stream) {
      try {
        return new Request<>(Optional.of(original.parse(stream)), "");
      } catch (StatusRuntimeException e) {
        return new Request<>(
            Optional.empty(), Objects.requireNonNullElse(e.getStatus().getDescription(), ""));
      }
    }
  }

  private static final class RequestListener<Q, R>
      extends ForwardingServerCallListener.SimpleForwardingServerCallListener<Request<Q>> {
    private final CloseOnceCall<Q, R> call;
    private final ServerCall.Listener<Q> listener;

    /// Once set, the response has been sent and interceptors consider the call finished, so no more
    /// work may be done for it.
    private boolean rejected;

    @SuppressWarnings("unchecked") // only onMessage is typed, and it is overridden
    RequestListener(CloseOnceCall<Q, R> call, ServerCall.Listener<Q> listener) {
      super((ServerCall.Listener<Request<Q>>) (ServerCall.Listener<?>) listener);
      this.call = call;
      this.listener = listener;
    }

    @Override
    public void onHalfClose() {
      if (!rejected) {
        super.onHalfClose();
      }
    }

    @Override
    public void onMessage(Request<Q> request) {
      if (rejected) {
        return;
      }
      if (request.message().isPresent()) {
        listener.onMessage(request.message().get());
        return;
      }
      rejected = true;
      ErrorTrailer.refuse(
          call, ErrorCode.INVALID_ARGUMENT, "malformed request: " + request.failure());
      listener.onCancel(); // lets the handler release its resources
    }
  }

  /// The call as seen by its handler. Either the handler or the listener may close it; later
  /// messages and closes are dropped, as after a cancellation.
  private static final class CloseOnceCall<Q, R>
      extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final AtomicBoolean closed = new AtomicBoolean();

    @SuppressWarnings("unchecked") // ServerCall never handles request messages
    CloseOnceCall(ServerCall<Request<Q>, R> call, MethodDescriptor<Q, R> method) {
      super((ServerCall<Q, R>) (ServerCall<?, R>) call);
      this.method = method;
    }

    @Override
    public void sendMessage(R message) {
      if (!closed.get()) {
        super.sendMessage(message);
      }
    }

    @Override
    public void close(Status status, Metadata trailers) {
      if (closed.compareAndSet(false, true)) {
        super.close(status, trailers);
      }
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }
}
