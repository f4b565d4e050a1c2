package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.fault.CutNetwork;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Single lines fail while all servers run, so that Raft sees no reason for an election.
@Tag("e2e")
final class BrokenLineTest {
  private static final List<String> SERVERS = List.of("m1", "m2", "m3");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void groupsAreLedByWhoHasAllHisLines() throws SkerryException {
    ClusterSpec spec = ClusterSpec.standard().withProcesses().withStorage(0).withSites(3);
    try (CutNetwork network = new CutNetwork(SERVERS.size());
        LocalCluster cluster = LocalCluster.start(spec, directory, network::enter);
        Skerry admin = cluster.connect("admin")) {
      String deaf = cluster.awaitLeader(0);
      network.cutLines((_, called) -> called.equals(deaf));
      await().atMost(TIMEOUT).until(() -> !leaders(cluster).contains(deaf));
      network.heal();

      String root = cluster.awaitLeader(0);
      int next = (SERVERS.indexOf(root) + 1) % SERVERS.size();
      String home = SERVERS.get(next);
      String bridge = SERVERS.get((next + 1) % SERVERS.size());
      var _ =
          admin
              .cluster()
              .updateNamespace(
                  "demo",
                  NamespaceUpdate.builder()
                      .leaderSite(String.valueOf((char) ('a' + next)))
                      .build());
      await().atMost(TIMEOUT).until(() -> cluster.awaitLeader(1).equals(home));

      network.cutLines((caller, called) -> !caller.equals(bridge) && !called.equals(bridge));
      await().atMost(TIMEOUT).until(() -> leaders(cluster).equals(List.of(bridge, bridge)));
      await().atMost(TIMEOUT).until(() -> problems(admin).contains("line to " + home));
      admin.files().createDirectory("/demo/meanwhile", 0755);

      network.heal();
      await().atMost(TIMEOUT).until(() -> !problems(admin).contains("line to"));
    }
  }

  private static List<String> leaders(LocalCluster cluster) {
    return List.of(cluster.awaitLeader(0), cluster.awaitLeader(1));
  }

  private static String problems(Skerry admin) throws SkerryException {
    return admin.cluster().health().problems().toString();
  }
}
