import io.skerry.client.Skerry;
import io.skerry.client.config.ClientConfig;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.ServerProcess;
import io.skerry.proto.types.Role;
import io.skerry.provision.local.Deadline;
import io.skerry.provision.local.LocalLayout;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/// Measures how long metadata is unavailable after the leader of the local cluster in `SKERRY_DIR`
/// exits. Exits with status 1 if a request failed.
///
/// Arguments: `SKERRY TRIES THREADS SETTLE_SECONDS KILL|TERM REQUEST_TIMEOUT_MILLIS`. Used by the
/// metadata-failover check.
@SuppressWarnings("DefaultPackage") // launched from source
final class FailoverTimes {
  /// Created by the check.
  private static final String DIRECTORY = "/demo/failover";

  /// The client holds delegations, as a mount does, but not on the constantly changing directory.
  private static final long CACHE_BYTES = 1 << 20;

  private static final long SUCCESSES_BETWEEN = 200;
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);

  private record Outage(double readsMillis, double writesMillis) {}

  private final String launcher;
  private final LocalCluster cluster;
  private final FailoverLoad load;

  private FailoverTimes(String launcher, LocalCluster cluster, FailoverLoad load) {
    this.launcher = launcher;
    this.cluster = cluster;
    this.load = load;
  }

  public static void main(String[] arguments) throws Exception {
    LocalCluster cluster = new LocalCluster(new LocalLayout(Path.of(System.getenv("SKERRY_DIR"))));
    ClientConfig config =
        ClientConfig.ofIdentity(cluster.layout().identityDir("alice"), cluster.metadataServers())
            .withMetadataCacheBytes(CACHE_BYTES)
            .withCallTimeout(Duration.ofMillis(Long.parseLong(arguments[5])));
    List<Outage> outages = new ArrayList<>();
    long errors;
    try (Skerry admin = cluster.admin(ADMIN_TIMEOUT);
        Skerry user = Skerry.connect(config)) {
      FailoverLoad load = new FailoverLoad(user.files(), DIRECTORY, Integer.parseInt(arguments[2]));
      try (load) {
        FailoverTimes times = new FailoverTimes(arguments[0], cluster, load);
        times.awaitRecovery(admin);
        while (outages.size() < Integer.parseInt(arguments[1]) && load.errors() == 0) {
          Thread.sleep(Duration.ofSeconds(Long.parseLong(arguments[3])));
          outages.add(times.restartLeader(arguments[4]));
          times.awaitRecovery(admin);
        }
      }
      errors = load.errors();
    }
    if (!outages.isEmpty()) {
      printSummary("reads", outages, Outage::readsMillis);
      printSummary("writes", outages, Outage::writesMillis);
    }
    System.out.println("failed requests: " + errors);
    System.exit(errors == 0 ? 0 : 1);
  }

  /// Waits until the cluster is healthy and the workload has made further progress or failed.
  private void awaitRecovery(Skerry admin) {
    Deadline deadline = new Deadline(RECOVERY_TIMEOUT, "a healthy cluster after a failover");
    deadline.await(
        () -> admin.cluster().health().problems().isEmpty() && hasRecentHeartbeats(admin),
        () -> {});
    long reads = load.reads().successes() + SUCCESSES_BETWEEN;
    long writes = load.writes().successes() + SUCCESSES_BETWEEN;
    deadline.await(
        () ->
            load.errors() > 0
                || (load.reads().successes() > reads && load.writes().successes() > writes),
        () -> {});
  }

  /// Checks heartbeat age, because a killed server is reported as up until its lease expires.
  private static boolean hasRecentHeartbeats(Skerry admin) throws IOException {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.role() == Role.METADATA)
        .allMatch(node -> node.lastSeenAgo().toSeconds() < 1);
  }

  private Outage restartLeader(String signal) throws IOException, InterruptedException {
    ServerProcess leader = cluster.select("leader:1").getFirst();
    String name = leader.node().name();
    load.reads().resetLongestPause();
    load.writes().resetLongestPause();
    long signalled = System.nanoTime();
    if (!leader.signal(signal)) {
      throw new IOException("cannot signal the leader " + name);
    }
    // The old leader keeps responding until the signal is delivered.
    new Deadline(MAX_OUTAGE, "the exit of " + name).await(() -> !leader.isAlive(), () -> {});
    long dead = System.nanoTime();
    load.reads().arm(dead);
    load.writes().arm(dead);
    new Deadline(MAX_OUTAGE, "a successful read and write after " + name + " exited")
        .await(() -> load.reads().succeeded() && load.writes().succeeded(), () -> {});
    Outage outage =
        signal.equals("TERM")
            ? new Outage(load.reads().longestPauseMillis(), load.writes().longestPauseMillis())
            : new Outage(load.reads().millisSince(signalled), load.writes().millisSince(signalled));
    System.out.printf(
        "SIG%s to %s: reads resumed after %.0f ms, writes after %.0f ms%n",
        signal, name, outage.readsMillis(), outage.writesMillis());
    Process restart =
        new ProcessBuilder(launcher, "dev", "restart", name)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    if (!restart.waitFor(RECOVERY_TIMEOUT) || restart.exitValue() != 0) {
      throw new IOException("cannot restart " + name);
    }
    return outage;
  }

  private static void printSummary(
      String label, List<Outage> outages, ToDoubleFunction<Outage> millis) {
    double[] sorted = outages.stream().mapToDouble(millis).sorted().toArray();
    double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    System.out.printf(
        "%s: median %.0f ms, worst %.0f ms%n", label, median, sorted[sorted.length - 1]);
  }
}
