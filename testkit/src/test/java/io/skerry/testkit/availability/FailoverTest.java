package io.skerry.testkit.availability;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.error.SkerryException;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.MetadataJoins;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/// Operations continue when a leader and a storage node crash, and fail with a one-line error when
/// the quorum is lost.
@FaultCluster
class FailoverTest {
  private static final int FILES = 60;

  private static final List<String> SERVERS = List.of("m1", "m2", "m3");

  /// More files than the findings that fit in the first fsck response.
  private static final int CLONES = 40 * FILES;

  @Test
  void readsAndWritesSurviveLeaderAndStorageNodeCrash(LocalCluster cluster) throws Exception {
    try (Skerry alice = cluster.connect("alice")) {
      for (int i = 0; i < FILES; i++) {
        if (i == FILES / 4) {
          cluster.kill(cluster.awaitLeader(1));
        }
        if (i == FILES / 2) {
          cluster.kill("s2");
        }
        Contents.write(alice.files(), "/demo/f" + i, Contents.of(i, 1000 * i + 1));
      }
      for (int i = 0; i < FILES; i++) {
        byte[] expected = Contents.of(i, 1000 * i + 1);
        assertArrayEquals(expected, Contents.read(alice.files(), "/demo/f" + i), "f" + i);
      }
    }
  }

  @Test
  void fsckSurvivesFailoverAndReportsEachFindingOnce(LocalCluster cluster) throws Exception {
    MetadataJoins.ensureRunning(cluster, SERVERS);
    try (Skerry alice = cluster.connect("alice");
        Skerry admin = cluster.connect("admin")) {
      alice.files().createDirectory("/demo/clone", 0755);
      for (int i = 0; i < FILES; i++) {
        Contents.write(alice.files(), "/demo/clone/" + i, Contents.of(i, 20_000));
      }
      for (int i = 1; i < CLONES / FILES; i++) {
        alice.files().cloneTree("/demo/clone", "/demo/clone" + i, false);
      }
      List<String> reported = new ArrayList<>();
      Consumer<FsckFinding> onFinding =
          finding -> {
            if (reported.isEmpty()) {
              cluster.kill(cluster.awaitLeader(0));
            }
            reported.add(finding.subject());
          };
      admin.cluster().fsckData(List.of("s1", "s2", "s3", "s4"), onFinding);

      reported.removeIf(path -> !path.startsWith("/demo/clone"));
      assertEquals(CLONES, reported.size());
      assertEquals(CLONES, Set.copyOf(reported).size());
    } finally {
      MetadataJoins.ensureRunning(cluster, SERVERS);
    }
  }

  @Test
  void requestsTimeOutWithoutQuorumAndResumeAfterRecovery(LocalCluster cluster) throws Exception {
    List<String> majority = List.of("m1", "m2");
    majority.stream().filter(name -> cluster.server(name).isAlive()).forEach(cluster::kill);
    Duration limit = Duration.ofSeconds(3);
    try (Skerry alice = Skerry.connect(cluster.config("alice", "a").withCallTimeout(limit))) {
      SkerryException refused =
          assertThrows(SkerryException.class, () -> alice.files().createDirectory("/demo/x", 0755));
      assertTrue(refused.toString().contains("within 3 s"), refused::toString);
      assertEquals(-1, String.valueOf(refused.getMessage()).indexOf('\n'));

      majority.forEach(cluster::restart);
      cluster.awaitLeader(1);
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> {
            alice.files().createDirectories("/demo/y", 0755);
            return alice.files().exists("/demo/y");
          });
    }
  }
}
