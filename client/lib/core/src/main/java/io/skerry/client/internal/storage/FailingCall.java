package io.skerry.client.internal.storage;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/// A call that fails immediately with UNAVAILABLE, as if the connection had failed.
final class FailingCall<Q, R> extends ClientCall<Q, R> {
  private final String reason;

  FailingCall(String reason) {
    this.reason = reason;
  }

  @Override
  public void start(Listener<R> listener, Metadata headers) {
    listener.onClose(Status.UNAVAILABLE.withDescription(reason), new Metadata());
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
