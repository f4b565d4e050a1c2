package io.skerry.client.internal.storage;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// A call that cannot be made: it fails as one does that gets no connection.
final class RefusedCall<Q, R> extends ClientCall<Q, R> {
  private final String why;

  RefusedCall(String why) {
    this.why = why;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    listener.onClose(Status.UNAVAILABLE.withDescription(why), new Metadata());
  }

  @Override
  public void request(int messages) {}

  @Override
  public void cancel(@Nullable String message, @Nullable Throwable cause) {}

  @Override
  public void halfClose() {}

  @Override
  public void sendMessage(Q message) {}
}
