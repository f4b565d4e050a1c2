package io.skerry.client.internal.transport;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import io.skerry.proto.rpc.ObjectServiceGrpc;
import io.skerry.transport.auth.Impersonation;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Sends calls to one metadata server. After the first few, namespace calls from all threads are
/// multiplexed on one stream (ADR 0014); all others are unary RPCs.
public final class MetadataCaller {
  /// A client with fewer calls does not open a long-lived stream.
  private static final int MULTIPLEX_THRESHOLD = 16;

  /// The calls for which a stream is a large part of the cost.
  private static final Set<String> SMALL_OBJECT_METHODS =
      Set.of(
          ObjectServiceGrpc.getHeadObjectMethod().getFullMethodName(),
          ObjectServiceGrpc.getPutObjectMethod().getFullMethodName(),
          ObjectServiceGrpc.getDeleteObjectMethod().getFullMethodName());

  private static final String NAMESPACE_SERVICE = NamespaceServiceGrpc.SERVICE_NAME;

  /// Not multiplexed, because their large messages would cause head-of-line blocking.
  private static final Set<String> BULK_METHODS =
      Set.of(
          NamespaceServiceGrpc.getListMethod().getFullMethodName(),
          NamespaceServiceGrpc.getOpenFilesMethod().getFullMethodName(),
          NamespaceServiceGrpc.getApplyBatchMethod().getFullMethodName());

  private final ManagedChannel channel;
  private final Executor loop;
  private final AtomicLong calls = new AtomicLong();
  private Optional<RpcMultiplexer> multiplexer = Optional.empty();

  /// @param loop the channel's event loop
  MetadataCaller(ManagedChannel channel, Executor loop) {
    this.channel = channel;
    this.loop = loop;
  }

  public Channel channel() {
    return channel;
  }

  /// Returns whether the TLS and HTTP/2 handshakes have completed.
  public boolean isConnected() {
    return channel.getState(/* requestConnection= */ false) == ConnectivityState.READY;
  }

  /// Sends a request and waits for the response.
  ///
  /// @param impersonation the impersonated user; empty for the client's own identity
  /// @throws io.grpc.StatusRuntimeException on failure: DEADLINE_EXCEEDED on timeout, or CANCELLED
  ///   if interrupted, with the interrupt flag left set
  public <Q, R> R call(
      MethodDescriptor<Q, R> method,
      Q request,
      Optional<Impersonation> impersonation,
      long timeoutMillis) {
    if (isMultiplexed(method) && calls.incrementAndGet() > MULTIPLEX_THRESHOLD) {
      RpcMultiplexer current = multiplexer();
      if (!current.isFull()) {
        ByteString header =
            impersonation.map(it -> ByteString.copyFrom(it.bytes())).orElse(ByteString.EMPTY);
        return current.call(method, request, header, timeoutMillis);
      }
    }
    CallOptions options =
        CallOptions.DEFAULT.withDeadlineAfter(timeoutMillis, TimeUnit.MILLISECONDS);
    Channel target = impersonation.map(it -> withImpersonation(channel, it)).orElse(channel);
    return ClientCalls.blockingUnaryCall(target, method, options, request);
  }

  private static boolean isMultiplexed(MethodDescriptor<?, ?> method) {
    return NAMESPACE_SERVICE.equals(method.getServiceName())
        ? !BULK_METHODS.contains(method.getFullMethodName())
        : SMALL_OBJECT_METHODS.contains(method.getFullMethodName());
  }

  private synchronized RpcMultiplexer multiplexer() {
    RpcMultiplexer current =
        multiplexer
            .filter(RpcMultiplexer::isOpen)
            .orElseGet(() -> new RpcMultiplexer(channel, loop));
    multiplexer = Optional.of(current);
    return current;
  }

  /// Returns a channel that attaches the impersonation header.
  private static Channel withImpersonation(Channel channel, Impersonation impersonation) {
    Metadata headers = new Metadata();
    headers.put(Impersonation.HEADER, impersonation.bytes());
    return ClientInterceptors.intercept(
        channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }
}
