package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.PartitionableNetwork;
import io.skerry.testkit.support.HealthQueries;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Individual network links fail while all servers stay up, so Raft alone would not start an
/// election.
@Tag("e2e")
final class PartialPartitionTest {
  private static final List<String> SERVERS = List.of("m1", "m2", "m3");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void leadershipMovesToFullyConnectedServer() throws SkerryException {
    ClusterSpec spec = ClusterSpec.standard().withProcesses().withStorage(0).withSites(3);
    try (PartitionableNetwork network = new PartitionableNetwork(SERVERS.size());
        LocalCluster cluster = LocalCluster.start(spec, directory, network::attach);
        Skerry admin = cluster.connect("admin")) {
      String unreachable = cluster.awaitLeader(0);
      network.blockLinks((_, callee) -> callee.equals(unreachable));
      await().atMost(TIMEOUT).until(() -> !leaders(cluster).contains(unreachable));
      network.heal();

      String rootLeader = cluster.awaitLeader(0);
      int next = (SERVERS.indexOf(rootLeader) + 1) % SERVERS.size();
      String preferred = SERVERS.get(next);
      String bridge = SERVERS.get((next + 1) % SERVERS.size());
      var _ =
          admin
              .cluster()
              .updateNamespace(
                  "demo",
                  NamespaceSettings.of(
                      NamespaceSetting.LEADER_SITE,
                      Optional.of(String.valueOf((char) ('a' + next)))));
      await().atMost(TIMEOUT).until(() -> cluster.awaitLeader(1).equals(preferred));

      network.blockLinks((caller, callee) -> !caller.equals(bridge) && !callee.equals(bridge));
      await().atMost(TIMEOUT).until(() -> leaders(cluster).equals(List.of(bridge, bridge)));
      await()
          .atMost(TIMEOUT)
          .until(() ->
              HealthQueries.problems(admin.cluster(), ProblemCode.METADATA_LINK_DOWN).stream()
                  .anyMatch(it -> it.affected().contains(Subject.metadataServer(preferred))));
      admin.files().createDirectory("/demo/meanwhile", 0755);

      network.heal();
      await()
          .atMost(TIMEOUT)
          .until(() -> !HealthQueries.hasProblem(admin.cluster(), ProblemCode.METADATA_LINK_DOWN));
    }
  }

  private static List<String> leaders(LocalCluster cluster) {
    return List.of(cluster.awaitLeader(0), cluster.awaitLeader(1));
  }
}
