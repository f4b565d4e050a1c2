package io.skerry.testkit.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.FsckFinding;
import io.skerry.metadata.server.Main;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P1: after a permanent quorum loss without a backup, all files can be recovered from one
/// surviving server, even if most changes exist only in its Raft log.
@Tag("e2e")
class P1QuorumLossRecoveryTest {
  private static final int FILES = 12;

  @TempDir Path directory;

  @Test
  void recoversAllFilesFromOneSurvivor() throws Exception {
    try (LocalCluster cluster =
        LocalCluster.start(
            new ClusterSpec(3, 3, 1, "256m").withProcesses("m2"), directory.resolve("cluster"))) {
      try (Skerry admin = cluster.connect("admin")) {
        admin.cluster().revokeUser("bob");
        write(admin, 0, FILES / 2);
        cluster.kill("m1"); // from now on, every commit must reach m2
        write(admin, FILES / 2, FILES);
      }
      assertRefused("in use by a running server", () -> recover(cluster, "m2"));
      cluster.kill("m2");
      assertHealthDiagnoses(cluster);
      Files.delete(data(cluster, "m3").resolve("group-0/state/identity"));
      Files.delete(data(cluster, "m3").resolve("group-1/state/identity"));
      assertRefused("group 0 cannot be read", () -> recover(cluster, "m3"));
      Map<Path, Integer> before = fileHashes(data(cluster, "m2"));

      String report = String.join("\n", recover(cluster, "m1", "m2", "m3"));

      assertTrue(report.contains("group 1 from " + data(cluster, "m2")), report);
      assertTrue(report.contains("warning: skipped " + data(cluster, "m3")), report);
      assertEquals(before, fileHashes(data(cluster, "m2")));
      assertRefused("specify a new file", () -> recover(cluster, "m2"));
      cluster.restoreMetadata(directory.resolve("backup"));
      cluster.awaitStorageNodesUp(3);
      assertIntact(cluster);
    }
  }

  /// Requires m3 to be the only survivor, and kills it.
  private void assertHealthDiagnoses(LocalCluster cluster) throws IOException {
    CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin", "bob"));
    CliRun.Result revoked = cli.run(List.of("--as", "bob", "health"));
    assertEquals("", revoked.out());
    assertTrue(revoked.err().contains("was revoked"), revoked.err());
    cluster.kill("m3");
    cli.assertReportsFailure(List.of("--timeout", "1s", "health"), "no metadata server responded");
    cluster.restart("m3");
    cli.assertReportsFailure(
        List.of("health", "--json"),
        "\"status\":\"failed\"",
        "no quorum: 1 of 3 voters",
        "\"leaderContactAgoMillis\":null",
        "--from " + data(cluster, "m3"));
    String omitted = cli.succeed("support-bundle", "--json");
    assertTrue(omitted.contains("no quorum") && !omitted.contains("cluster/health"), omitted);
    cluster.kill("m3");
  }

  private static void assertIntact(LocalCluster cluster) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      for (int i = 0; i < FILES; i++) {
        assertArrayEquals(content(i), Contents.read(admin.files(), "/demo/f" + i));
      }
      admin.files().rename("/demo/f0", "/demo/renamed", false);
      List<FsckFinding> findings = new ArrayList<>();
      assertTrue(admin.cluster().fsck(findings::add) > FILES);
      assertEquals(List.of(), findings);
    }
  }

  private List<String> recover(LocalCluster cluster, String... servers) throws IOException {
    return Main.recoverFromQuorumLoss(
        directory.resolve("backup"),
        directory.resolve("cluster/keys/master.key"),
        Stream.of(servers).map(name -> data(cluster, name)).toList());
  }

  private static Path data(LocalCluster cluster, String server) {
    return cluster.server(server).directory().resolve("data");
  }

  private static Map<Path, Integer> fileHashes(Path tree) throws IOException {
    Map<Path, Integer> hashes = new TreeMap<>();
    try (Stream<Path> all = Files.walk(tree)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        hashes.put(file, Arrays.hashCode(Files.readAllBytes(file)));
      }
    }
    return hashes;
  }

  private static void assertRefused(String reason, Executable attempt) {
    String message = assertThrows(IOException.class, attempt).toString();
    assertTrue(message.contains(reason), message);
  }

  private static void write(Skerry client, int from, int to) throws IOException {
    for (int i = from; i < to; i++) {
      Contents.write(client.files(), "/demo/f" + i, content(i));
    }
  }

  private static byte[] content(int i) {
    return Contents.of(i, i % 2 == 0 ? 100 : 300_000);
  }
}
