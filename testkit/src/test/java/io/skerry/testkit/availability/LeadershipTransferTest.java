package io.skerry.testkit.availability;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.MetadataJoins;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/// A leader that receives SIGTERM transfers its leadership before it exits.
@ExclusiveCluster
class LeadershipTransferTest {
  private static final int MAX_STOPS = 3;
  private static final List<String> SERVERS = List.of("m1", "m2", "m3");

  /// The leader waits only a second for its successor, so a busy machine needs several attempts.
  @Test
  void leaderTransfersLeadershipBeforeShutdown(LocalCluster cluster) throws Exception {
    String transferMessage = "group 1: leadership transferred before shutdown";
    String shutdownLog = "";
    MetadataJoins.ensureRunning(cluster, SERVERS);
    for (int i = 0; i < MAX_STOPS && !shutdownLog.contains(transferMessage); i++) {
      String leader = cluster.awaitLeader(1);
      Path log = cluster.server(leader).log();
      int before = Files.readString(log).length();
      cluster.stop(leader);
      shutdownLog = Files.readString(log).substring(before);
      MetadataJoins.ensureRunning(cluster, SERVERS);
    }
    assertTrue(shutdownLog.contains(transferMessage), shutdownLog);
  }
}
