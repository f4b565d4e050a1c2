package io.skerry.client.internal.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.skerry.transport.security.TrustInterceptor;

/// Remembers the trust ID in the latest response from a metadata server. Thread-safe.
public final class TrustObserver implements ClientInterceptor {
  private volatile String id = "";
  private volatile long receivedAtNanos;

  /// Returns the latest ID; empty before the first response.
  public String id() {
    return id;
  }

  /// Returns when the ID arrived, in `System.nanoTime()` units.
  public long receivedAtNanos() {
    return receivedAtNanos;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
      @Override
      public void start(ClientCall.Listener<R> listener, Metadata headers) {
        super.start(
            new SimpleForwardingClientCallListener<>(listener) {
              @Override
              public void onClose(Status status, Metadata trailers) {
                String announced = trailers.get(TrustInterceptor.TRAILER);
                if (announced != null && !announced.isEmpty()) {
                  receivedAtNanos = System.nanoTime();
                  id = announced;
                }
                super.onClose(status, trailers);
              }
            },
            headers);
      }
    };
  }
}
