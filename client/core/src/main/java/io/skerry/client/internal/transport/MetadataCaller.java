package io.skerry.client.internal.transport;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.transport.security.Impersonation;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Makes calls to one metadata server: those on names, once there are several, on one stream for
/// all threads (ADR 0034), everything else each on a stream of its own.
public final class MetadataCaller {
  /// Who makes only a few calls opens no stream that stays.
  private static final int CALLS_BEFORE = 16;

  private static final String ON_NAMES = NamespaceServiceGrpc.SERVICE_NAME;

  /// Its replies are long and would hold up the others.
  private static final String LIST = NamespaceServiceGrpc.getListMethod().getFullMethodName();

  private final ManagedChannel channel;
  private final Executor loop;
  private final AtomicLong calls = new AtomicLong();
  private Optional<RpcMultiplexer> line = Optional.empty();

  /// @param loop the connection's own thread
  MetadataCaller(ManagedChannel channel, Executor loop) {
    this.channel = channel;
    this.loop = loop;
  }

  public Channel channel() {
    return channel;
  }

  /// Begins to connect, unless it is connected.
  public void connect() {
    channel.getState(/* requestConnection= */ true);
  }

  /// Makes a call and waits for its answer.
  ///
  /// @param impersonation whom it is made for; empty: the client itself
  /// @param timeoutMillis the longest wait
  /// @throws StatusRuntimeException if it fails; after its time with DEADLINE_EXCEEDED, and if this
  ///   thread is interrupted, which it stays, with CANCELLED
  public <Q, R> R call(
      MethodDescriptor<Q, R> method,
      Q request,
      Optional<Impersonation> impersonation,
      long timeoutMillis) {
    if (onNames(method) && calls.incrementAndGet() > CALLS_BEFORE) {
      RpcMultiplexer now = line();
      if (!now.full()) {
        ByteString header =
            impersonation.map(it -> ByteString.copyFrom(it.bytes())).orElse(ByteString.EMPTY);
        return now.call(method, request, header, timeoutMillis);
      }
    }
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    Channel on = impersonation.map(it -> on(channel, it)).orElse(channel);
    return ClientCalls.blockingUnaryCall(on, method, options, request);
  }

  private static boolean onNames(MethodDescriptor<?, ?> method) {
    return ON_NAMES.equals(method.getServiceName()) && !LIST.equals(method.getFullMethodName());
  }

  private synchronized RpcMultiplexer line() {
    RpcMultiplexer now =
        line.filter(RpcMultiplexer::open).orElseGet(() -> new RpcMultiplexer(channel, loop));
    line = Optional.of(now);
    return now;
  }

  /// The same with a header that says whom the call is made for.
  private static Channel on(Channel channel, Impersonation impersonation) {
    Metadata headers = new Metadata();
    headers.put(Impersonation.HEADER, impersonation.bytes());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
