package io.skerry.testkit.promise;

import static org.awaitility.Awaitility.await;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.CliRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Metadata servers that come to a cluster, as an operator brings them.
final class MetadataJoins {
  private static final Duration PATIENCE = Duration.ofSeconds(90);

  private MetadataJoins() {}

  static void start(LocalCluster cluster, CliRun cli, String name, String site, String... more) {
    String token = cli.succeed("token", "create", "metadata", name, "--site", site);
    List<String> arguments = new ArrayList<>(List.of("join", token));
    arguments.addAll(cluster.newMetadataServer(name));
    arguments.addAll(List.of(more));
    cli.succeed(arguments.toArray(String[]::new));
    cluster.restart(name);
  }

  /// A server without a vote joins.
  static void learn(LocalCluster cluster, CliRun cli, String name, String site) {
    start(cluster, cli, name, site, "--learner");
    await()
        .atMost(PATIENCE)
        .until(
            () ->
                cli.succeed("node", "list")
                    .lines()
                    .anyMatch(line -> line.startsWith(name + ' ') && line.contains(" learner")));
  }
}
