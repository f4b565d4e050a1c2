package io.skerry.daemon.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.skerry.proto.rpc.LockServiceGrpc;
import io.skerry.transport.metrics.LatencyHistogram;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

final class ServerMetricsTest {
  @AutoClose private final ServerMetrics metrics = new ServerMetrics();
  private final RpcMetrics rpc = new RpcMetrics(metrics);

  private List<String> values(String prefix) {
    return metrics
        .scrape()
        .lines()
        .filter(line -> line.startsWith(prefix))
        .map(line -> line.substring(line.lastIndexOf(' ') + 1))
        .toList();
  }

  @Test
  void histogramBucketsAreCumulativeAndIncludeTheirBound() {
    LatencyHistogram latency = new LatencyHistogram();
    List.of(1_000_000L, 2_000_000L, 60_000_000_000L).forEach(latency::record);
    metrics.table(() -> List.of(latency), _ -> Map.of()).histogram("h", "Help.", it -> it);
    assertEquals(List.of("1"), values("h_bucket{le=\"0.001\""));
    assertEquals(List.of("2"), values("h_bucket{le=\"30.0\""));
    assertEquals(List.of("3"), values("h_bucket{le=\"+Inf\""));
    assertEquals(List.of("60.003"), values("h_sum"));
  }

  @Test
  void seriesFollowTheirRowsAndFailuresAffectOneTable() {
    List<String> rows = new ArrayList<>(List.of("1", "2", "NaN"));
    metrics.table(() -> rows, row -> Map.of("row", row)).gauge("g", "Help.", Double::parseDouble);
    metrics.table(() -> List.of("x"), _ -> Map.of()).gauge("bad", "Help.", Double::parseDouble);
    assertEquals(List.of("1.0", "2.0"), values("g{"));
    rows.removeFirst();
    assertEquals(List.of("2.0"), values("g{"));
  }

  @Test
  void callThatIsCancelledAndThenClosedCountsOnce() {
    List<ServerCall<?, ?>> started = new ArrayList<>();
    var listener =
        rpc.interceptCall(
            new FakeCall<>(LockServiceGrpc.getFindLockMethod()),
            new Metadata(),
            (call, _) -> {
              started.add(call);
              return new ServerCall.Listener<>() {};
            });
    listener.onCancel();
    started.getFirst().close(Status.OK, new Metadata());
    assertEquals(1, rpc.totals("LockService").calls());
    assertEquals(List.of("1.0"), values("skerry_rpc_errors_total{code=\"CANCELLED\""));
  }

  @Test
  void longPollsAreKeptApart() {
    rpc.record(LockServiceGrpc.getAwaitLockMethod(), System.nanoTime(), Status.OK, new Metadata());
    assertEquals(List.of("1"), values("skerry_rpc_duration_seconds_count{kind=\"wait\""));
    assertEquals(new RpcMetrics.Totals(0, 0), rpc.totals("LockService"));
  }

  @Test
  void namesChosenByCallersShareOneSeries() {
    var unknown =
        LockServiceGrpc.getFindLockMethod().toBuilder()
            .setType(MethodDescriptor.MethodType.UNKNOWN);
    for (String name : List.of("a/b", "c")) {
      rpc.record(
          unknown.setFullMethodName(name).build(), System.nanoTime(), Status.OK, new Metadata());
    }
    assertEquals(List.of("2.0"), values("skerry_rpc_requests_total"));
  }

  private static final class FakeCall<Q, R> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;

    FakeCall(MethodDescriptor<Q, R> method) {
      this.method = method;
    }

    @Override
    public void request(int messages) {}

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R message) {}

    @Override
    public void close(Status status, Metadata trailers) {}

    @Override
    public boolean isCancelled() {
      return false;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
      return method;
    }
  }
}
