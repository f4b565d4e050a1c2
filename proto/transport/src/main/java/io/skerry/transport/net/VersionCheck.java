package io.skerry.transport.net;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import java.util.Objects;
import java.util.Optional;

/// Exchanges the [ProtocolVersion] in every call, and fails the call with `INCOMPATIBLE_VERSION` if
/// either end rejects the other. Every channel and every port needs it. Thread-safe.
public final class VersionCheck implements ClientInterceptor, ServerInterceptor {
  public static final VersionCheck INSTANCE = new VersionCheck();

  private VersionCheck() {}

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    ServerCall<Q, R> announcing = new AnnouncingCall<>(call);
    Optional<String> mismatch = ProtocolVersion.of(headers).mismatch(ProtocolVersion.CURRENT);
    return mismatch.isPresent()
        ? ErrorTrailer.refuse(announcing, ErrorCode.INCOMPATIBLE_VERSION, mismatch.get())
        : next.startCall(announcing, headers);
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<R> listener, Metadata headers) {
        super.start(new CheckingListener<>(listener, this), ProtocolVersion.announce(headers));
      }
    };
  }

  /// Puts the version in the response headers, or in the trailers of an error, which may be all
  /// that the caller receives.
  private static final class AnnouncingCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    AnnouncingCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void sendHeaders(Metadata headers) {
      super.sendHeaders(ProtocolVersion.announce(headers));
    }

    @Override
    public void close(Status status, Metadata trailers) {
      super.close(status, status.isOk() ? trailers : ProtocolVersion.announce(trailers));
    }
  }

  /// Discards the response of an incompatible server. gRPC serializes the callbacks.
  private static final class CheckingListener<R> extends SimpleForwardingClientCallListener<R> {
    private final ClientCall<?, R> call;
    private Optional<String> mismatch = Optional.empty();

    CheckingListener(ClientCall.Listener<R> listener, ClientCall<?, R> call) {
      super(listener);
      this.call = call;
    }

    @Override
    public void onHeaders(Metadata headers) {
      mismatch = ProtocolVersion.CURRENT.mismatch(ProtocolVersion.of(headers));
      if (mismatch.isPresent()) {
        call.cancel(mismatch.get(), null);
      } else {
        super.onHeaders(headers);
      }
    }

    @Override
    public void onMessage(R message) {
      if (mismatch.isEmpty()) {
        super.onMessage(message);
      }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
      // Other errors come from the transport, and say nothing about the server's version.
      if (!status.isOk() && ErrorTrailer.detail(trailers).isPresent()) {
        mismatch = ProtocolVersion.CURRENT.mismatch(ProtocolVersion.of(trailers));
      }
      if (mismatch.isEmpty()) {
        super.onClose(status, trailers);
        return;
      }
      StatusRuntimeException error =
          ErrorTrailer.exception(ErrorCode.INCOMPATIBLE_VERSION, mismatch.get());
      super.onClose(error.getStatus(), Objects.requireNonNull(error.getTrailers()));
    }
  }
}
