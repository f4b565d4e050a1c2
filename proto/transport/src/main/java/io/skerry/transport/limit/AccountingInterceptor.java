package io.skerry.transport.limit;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.InternalMetadata;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerStreamTracer;

/// Connects each gRPC call with its [CallAccount] and reports the handler's progress to it.
final class AccountingInterceptor extends ServerStreamTracer.Factory implements ServerInterceptor {
  private static final ServerStreamTracer NO_TRACER = new ServerStreamTracer() {};
  private static final int HEADER_OVERHEAD_BYTES = 32;

  @Override
  public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
    CallAccount account = CallAccount.STARTING.get();
    if (account == null) {
      return NO_TRACER;
    }
    long bytes = 0;
    for (byte[] nameOrValue : InternalMetadata.serialize(headers)) {
      bytes += HEADER_OVERHEAD_BYTES + nameOrValue.length;
    }
    account.charge(2 * (bytes + method.length())); // raw and parsed
    return account;
  }

  @Override
  public <A, B> ServerCall.Listener<A> interceptCall(
      ServerCall<A, B> call, Metadata headers, ServerCallHandler<A, B> next) {
    CallAccount account = CallAccount.current();
    if (account.holder().isEmpty()) {
      return next.startCall(call, headers);
    }
    if (!account.tryStart()) {
      return new ServerCall.Listener<>() {};
    }
    try {
      return new AccountingListener<>(
          next.startCall(new AccountingCall<>(call, account), headers),
          account,
          call.getMethodDescriptor().getType().clientSendsOneMessage());
    } catch (RuntimeException e) {
      account.onFinished();
      throw e;
    }
  }

  /// Stops streaming responses once the connection has been evicted. It closes only on its event
  /// loop, and while that is busy each of its calls could otherwise fill its send buffer.
  private static final class AccountingCall<A, B> extends SimpleForwardingServerCall<A, B> {
    private final CallAccount account;

    AccountingCall(ServerCall<A, B> call, CallAccount account) {
      super(call);
      this.account = account;
    }

    @Override
    public boolean isReady() {
      return !account.isEvicted() && super.isReady();
    }
  }

  /// Starts no more work once the connection has been evicted.
  private static final class AccountingListener<A> extends SimpleForwardingServerCallListener<A> {
    private final CallAccount account;
    private final boolean singleRequest;

    AccountingListener(
        ServerCall.Listener<A> listener, CallAccount account, boolean singleRequest) {
      super(listener);
      this.account = account;
      this.singleRequest = singleRequest;
    }

    @Override
    public void onMessage(A message) {
      if (!account.isEvicted()) {
        super.onMessage(message);
      }
      account.onDelivered(singleRequest);
    }

    @Override
    public void onHalfClose() {
      if (!account.isEvicted()) {
        super.onHalfClose();
      }
    }

    @Override
    public void onCancel() {
      account.onFinished();
      super.onCancel();
    }

    @Override
    public void onComplete() {
      account.onFinished();
      super.onComplete();
    }
  }
}
