import io.grpc.Metadata;
import io.grpc.Status;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.proto.rpc.NamespaceServiceGrpc;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;

/// Prints the thread CPU time that recording one RPC takes, including both clock readings. With the
/// distribution in `$D`:
///
///     java -cp "$D/lib/metadata/*" MetricsBench.java
@SuppressWarnings("DefaultPackage") // launched from source
public final class MetricsBench {
  private static final int CALLS = 2_000_000;
  private static final int ROUNDS = 8;

  private MetricsBench() {}

  public static void main(String[] arguments) {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    RpcMetrics metrics = new RpcMetrics(new ServerMetrics());
    Metadata trailers = new Metadata();
    for (int round = 0; round < ROUNDS; round++) {
      long start = threads.getCurrentThreadCpuTime();
      for (int call = 0; call < CALLS; call++) {
        metrics.record(
            NamespaceServiceGrpc.getStatMethod(), System.nanoTime(), Status.OK, trailers);
      }
      System.out.println((threads.getCurrentThreadCpuTime() - start) / CALLS + " ns per call");
    }
  }
}
