package io.skerry.cli.dev;

import io.skerry.cli.config.Connections;
import io.skerry.cli.config.RemotePath;
import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.Json;
import io.skerry.cli.shell.Subcommand;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.localcluster.LocalCluster;
import io.skerry.localcluster.ServerProcess;
import io.skerry.provision.local.Deadline;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Measures how long metadata is unavailable after a leader failure.
@Command(
    name = "failover",
    header = "Measure failover time by repeatedly killing the metadata leader under load.",
    description = {
      "Half of the threads stat a directory; the others create and delete one. Caching is enabled.",
      "Failover time runs from SIGKILL until the first request started after it completes.",
      "Between failovers, the server is restarted and the cluster returns to health."
    },
    footer = {"  skerry dev failover", "  skerry dev failover --tries 5 --threads 16 --json"})
public final class DevFailover extends Subcommand {
  private static final int MAX_TRIES = 1_000;
  private static final int MAX_THREADS = 256;
  private static final int METADATA_GROUP = 1;

  /// The client holds delegations, as a mount does, but not on the constantly changing test
  /// directory.
  private static final long CACHE_BYTES = 1 << 20;

  private static final long SUCCESSES_BETWEEN = 200;
  private static final Duration MAX_OUTAGE = Duration.ofSeconds(60);
  private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(10);

  @Option(names = "--tries", paramLabel = "N", description = "Number of failovers (default: 20).")
  private int tries = 20;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description = "Number of client threads (default: 8).")
  private int threads = 8;

  @Option(
      names = "--planned",
      description =
          "Stop the leader gracefully (SIGTERM) and measure the longest gap between successful"
              + " requests.")
  private boolean planned;

  @Option(
      names = "--settle",
      paramLabel = "SECONDS",
      description = "Warm-up time under load before each failover (default: 0).")
  private int settleSeconds;

  @Option(names = "--json", description = "Print a JSON object.")
  private boolean json;

  @Mixin private final DirectoryOption directory = new DirectoryOption();

  @Override
  public Integer call() throws IOException, InterruptedException {
    if (tries < 1 || tries > MAX_TRIES || threads < 2 || threads > MAX_THREADS) {
      throw CommandException.usage(
          "--tries must be between 1 and "
              + MAX_TRIES
              + ", --threads between 2 and "
              + MAX_THREADS);
    }
    if (settleSeconds < 0) {
      throw CommandException.usage("--settle must not be negative");
    }
    LocalCluster cluster = directory.cluster(context());
    cluster.requireSeparateProcesses(context().command());
    RemotePath path = RemotePath.parse("/demo/.failover-" + ProcessHandle.current().pid());
    List<Outage> outages = new ArrayList<>();
    CommandContext local = context().withVariable("SKERRY_DIR", cluster.layout().dir().toString());
    Connections connections = new Connections(local);
    long errors;
    try (Skerry admin = cluster.admin(ADMIN_TIMEOUT);
        Skerry user =
            connections.connect(connections.configWithCaches(List.of(path), CACHE_BYTES, 0))) {
      user.files().createDirectory(path.path(), 0755);
      FailoverLoad load = new FailoverLoad(user.files(), path.path(), threads);
      try (load) {
        for (int i = 0; i < tries; i++) {
          awaitHealthy(admin, load);
          Thread.sleep(Duration.ofSeconds(settleSeconds));
          outages.add(kill(cluster, load));
        }
        awaitHealthy(admin, load);
      } finally {
        user.files().deleteTreePermanently(path.path());
      }
      errors = load.errors();
    }
    print(outages, errors);
    return errors == 0 ? ExitCode.DONE : ExitCode.FAILED;
  }

  /// Waits until the cluster is healthy and the workload has made further progress.
  private static void awaitHealthy(Skerry admin, FailoverLoad load) {
    Deadline deadline = new Deadline(RECOVERY_TIMEOUT, "a healthy cluster after a failover");
    deadline.await(
        () -> admin.cluster().health().problems().isEmpty() && hasRecentHeartbeats(admin),
        () -> {});
    long reads = load.reads().successes() + SUCCESSES_BETWEEN;
    long writes = load.writes().successes() + SUCCESSES_BETWEEN;
    deadline.await(
        () -> load.reads().successes() > reads && load.writes().successes() > writes, () -> {});
  }

  /// Checks heartbeat age, because a killed server is reported as up until its lease expires.
  private static boolean hasRecentHeartbeats(Skerry admin) throws SkerryException {
    return admin.cluster().describe().nodes().stream()
        .filter(node -> node.role().equals("metadata"))
        .allMatch(node -> node.lastSeenAgo().toSeconds() < 1);
  }

  /// Probes the status port, which a server opens last during startup.
  private static boolean isServing(ServerProcess server) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.node().statusPort())) {
      return socket.isConnected();
    }
  }

  private Outage kill(LocalCluster cluster, FailoverLoad load) throws IOException {
    ServerProcess leader = cluster.select("leader:" + METADATA_GROUP).getFirst();
    load.reads().resetLongestPause();
    load.writes().resetLongestPause();
    long killed = System.nanoTime();
    if (!leader.signal(planned ? "TERM" : "KILL")) {
      throw CommandException.of("cannot kill leader " + leader.node().name());
    }
    // The old leader keeps responding until the signal is delivered.
    new Deadline(MAX_OUTAGE, "the exit of " + leader.node().name())
        .await(() -> !leader.isAlive(), () -> {});
    long dead = System.nanoTime();
    load.reads().arm(dead);
    load.writes().arm(dead);
    new Deadline(
            MAX_OUTAGE, "a successful read and write after " + leader.node().name() + " exited")
        .await(() -> load.reads().succeeded() && load.writes().succeeded(), () -> {});
    Outage outage =
        new Outage(
            leader.node().name(),
            planned ? load.reads().longestPauseMillis() : load.reads().millisSince(killed),
            planned ? load.writes().longestPauseMillis() : load.writes().millisSince(killed));
    cluster.withLock(() -> leader.start(new ShellLauncher(context())));
    new Deadline(RECOVERY_TIMEOUT, "the start of " + leader.node().name())
        .await(() -> isServing(leader), leader::checkAlive);
    if (!json) {
      terminal()
          .step(
              String.format(
                  Locale.ROOT,
                  "%s %s: reads resumed after %.0f ms, writes after %.0f ms",
                  planned ? "stopped" : "killed",
                  outage.leader(),
                  outage.readsMillis(),
                  outage.writesMillis()));
    }
    return outage;
  }

  private void print(List<Outage> outages, long errors) {
    Summary reads = Summary.of(outages, Outage::readsMillis);
    Summary writes = Summary.of(outages, Outage::writesMillis);
    if (json) {
      List<Map<String, Object>> results = outages.stream().map(Outage::json).toList();
      Map<String, Object> all =
          Json.object(
              "tries", results, "reads", reads.json(), "writes", writes.json(), "errors", errors);
      terminal().json(all);
    } else {
      printLine("reads: " + reads.text());
      printLine("writes: " + writes.text());
      printLine("failed requests: " + errors);
    }
  }

  /// The result of one failover.
  private record Outage(String leader, double readsMillis, double writesMillis) {
    Map<String, Object> json() {
      return Json.object(
          "killed", leader, "readsMillis", readsMillis, "writesMillis", writesMillis);
    }
  }

  /// The median and maximum over all failovers.
  private record Summary(double medianMillis, double worstMillis) {
    static Summary of(List<Outage> outages, ToDoubleFunction<Outage> metric) {
      double[] sorted = outages.stream().mapToDouble(metric).sorted().toArray();
      int half = sorted.length / 2;
      double median = sorted.length % 2 == 1 ? sorted[half] : (sorted[half - 1] + sorted[half]) / 2;
      return new Summary(median, sorted[sorted.length - 1]);
    }

    Map<String, Object> json() {
      return Json.object("medianMillis", medianMillis, "worstMillis", worstMillis);
    }

    String text() {
      return String.format(Locale.ROOT, "median %.0f ms, worst %.0f ms", medianMillis, worstMillis);
    }
  }
}
