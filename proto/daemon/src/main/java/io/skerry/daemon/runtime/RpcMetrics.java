package io.skerry.daemon.runtime;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.wire.ErrorTrailer;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.metrics.OperationStatistics;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/// Measures the rate, errors and latency of each RPC method. Install it as the outermost
/// interceptor, so that it sees refusals, and pass multiplexed calls to [#record]. Thread-safe.
public final class RpcMetrics implements ServerInterceptor {
  /// Services that only carry other traffic, which has its own metrics.
  private static final Set<String> TRANSPORTS =
      Set.of(AuthorizationInterceptor.RAFT_SERVICE, "skerry.rpc.v1.CallService");

  /// Methods that wait for an event, so that their duration is not a latency.
  private static final Set<String> WAITING =
      Set.of("Watch", "AwaitLock", "Delegate", "RenewWriteDelegation");

  /// Stands for the names that a starting server accepts without knowing whether they exist.
  private static final String UNKNOWN = "unknown/unknown";

  private final Map<String, Method> methods = new ConcurrentHashMap<>();

  private record Method(String service, String name, String kind, OperationStatistics statistics) {
    static Method of(String fullName, MethodType type) {
      int slash = fullName.indexOf('/');
      String service = fullName.substring(fullName.lastIndexOf('.', slash) + 1, slash);
      String name = fullName.substring(slash + 1);
      String kind = type == MethodType.UNARY || type == MethodType.UNKNOWN ? "unary" : "stream";
      return new Method(
          service, name, WAITING.contains(name) ? "wait" : kind, new OperationStatistics());
    }
  }

  /// The calls completed since the server started, including failed ones.
  ///
  /// @param nanos the sum of their durations
  public record Totals(long calls, long nanos) {}

  public RpcMetrics(ServerMetrics metrics) {
    MetricTable<Method> table =
        metrics.table(
            methods::values,
            it -> Map.of("service", it.service(), "method", it.name(), "kind", it.kind()));
    table.counter(
        "skerry_rpc_requests_total",
        "Completed calls, including failed ones.",
        it -> (double) it.statistics().latency().count());
    table.counters(
        "skerry_rpc_errors_total",
        "Failed calls, by Skerry error code or else gRPC status.",
        "code",
        it -> it.statistics().errors());
    table.histogram(
        "skerry_rpc_duration_seconds",
        "Duration of calls, by kind: unary, stream (a chunk transfer) or wait (a long poll).",
        it -> it.statistics().latency());
  }

  /// Returns the totals of a service's methods, without long polls.
  ///
  /// @param service a simple name, such as `NamespaceService` or `ChunkService`
  /// @param names the methods to include; none means all
  public Totals totals(String service, String... names) {
    long calls = 0;
    long nanos = 0;
    for (Method method : methods.values()) {
      boolean selected = names.length == 0 || List.of(names).contains(method.name());
      if (selected && method.service().equals(service) && !WAITING.contains(method.name())) {
        calls += method.statistics().latency().count();
        nanos += method.statistics().latency().sumNanos();
      }
    }
    return new Totals(calls, nanos);
  }

  /// Records a call that has just ended.
  ///
  /// @param startNanos the [System#nanoTime] of its arrival
  public void record(
      MethodDescriptor<?, ?> descriptor, long startNanos, Status status, Metadata trailers) {
    String name =
        descriptor.getType() == MethodType.UNKNOWN ? UNKNOWN : descriptor.getFullMethodName();
    Method method = methods.get(name);
    if (method == null) {
      method = methods.computeIfAbsent(name, _ -> Method.of(name, descriptor.getType()));
    }
    method.statistics().latency().recordSince(startNanos);
    if (!status.isOk()) {
      String code =
          ErrorTrailer.detail(trailers)
              .map(detail -> ErrorCode.ofNumber(detail.getCode()).name())
              .orElse(status.getCode().name());
      method.statistics().countError(code);
    }
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (TRANSPORTS.contains(String.valueOf(call.getMethodDescriptor().getServiceName()))) {
      return next.startCall(call, headers);
    }
    MeasuredCall<Q, R> measured = new MeasuredCall<>(call);
    try {
      return new SimpleForwardingServerCallListener<>(next.startCall(measured, headers)) {
        @Override
        public void onCancel() {
          measured.end(Status.CANCELLED, new Metadata());
          super.onCancel();
        }

        @Override
        public void onComplete() {
          // If a handler throws, gRPC ends the call without closing it through the interceptors.
          measured.end(Status.INTERNAL, new Metadata());
          super.onComplete();
        }
      };
    } catch (RuntimeException e) {
      measured.end(Status.INTERNAL, new Metadata());
      throw e;
    }
  }

  private final class MeasuredCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final long startNanos = System.nanoTime();
    private final AtomicBoolean ended = new AtomicBoolean();

    MeasuredCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      end(status, trailers);
      super.close(status, trailers);
    }

    void end(Status status, Metadata trailers) {
      if (ended.compareAndSet(false, true)) {
        record(getMethodDescriptor(), startNanos, status, trailers);
      }
    }
  }
}
