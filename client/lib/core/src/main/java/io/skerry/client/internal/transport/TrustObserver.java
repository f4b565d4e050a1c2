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
import io.skerry.proto.rpc.CallReplyBatch;
import io.skerry.transport.auth.TrustInterceptor;
import java.util.OptionalLong;

/// Remembers the trust ID and the digest of the mirror locations in the latest response from a
/// metadata server. Thread-safe.
public final class TrustObserver implements ClientInterceptor {
  private volatile String id = "";
  private volatile long receivedAtNanos;
  private volatile long locations;

  /// Returns the latest digest, which is 0 without mirrors; empty before the first response.
  public OptionalLong locations() {
    return id.isEmpty() ? OptionalLong.empty() : OptionalLong.of(locations);
  }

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
              public void onMessage(R message) {
                if (message instanceof CallReplyBatch batch) {
                  locations = batch.getLocations();
                }
                super.onMessage(message);
              }

              @Override
              public void onClose(Status status, Metadata trailers) {
                String announced = trailers.get(TrustInterceptor.TRAILER);
                if (announced != null && !announced.isEmpty()) {
                  receivedAtNanos = System.nanoTime();
                  locations = TrustInterceptor.locations(trailers);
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
