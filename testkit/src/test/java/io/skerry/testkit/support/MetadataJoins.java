package io.skerry.testkit.support;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Adds and restarts metadata servers as an operator would.
public final class MetadataJoins {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private MetadataJoins() {}

  public static void start(
      LocalCluster cluster, CliRun cli, String name, String site, String... joinOptions) {
    String token = cli.succeed("token", "create", "metadata", name, "--site", site);
    List<String> arguments = new ArrayList<>(List.of("join", token));
    arguments.addAll(cluster.newMetadataServer(name));
    arguments.addAll(List.of(joinOptions));
    cli.succeed(arguments.toArray(String[]::new));
    cluster.restart(name);
  }

  /// Restarts those of the named servers that are down, and waits for a new heartbeat from every
  /// metadata server.
  public static void ensureRunning(LocalCluster cluster, List<String> names) {
    names.stream().filter(name -> !cluster.server(name).isAlive()).forEach(cluster::restart);
    long since = System.nanoTime();
    try (Skerry admin = cluster.connect("admin")) {
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .until(() -> {
            Duration waited = Duration.ofNanos(System.nanoTime() - since);
            return admin.cluster().describe().nodes().stream()
                .filter(node -> node.role() == Role.METADATA)
                .allMatch(node -> node.isUp() && node.lastSeenAgo().compareTo(waited) < 0);
          });
    }
  }

  /// Adds a learner and waits until `node list` shows it.
  public static void addLearner(LocalCluster cluster, CliRun cli, String name, String site) {
    start(cluster, cli, name, site, "--learner");
    await()
        .atMost(TIMEOUT)
        .until(() ->
            cli.succeed("node", "list")
                .lines()
                .anyMatch(line -> line.startsWith(name + ' ') && line.contains(" learner")));
  }
}
