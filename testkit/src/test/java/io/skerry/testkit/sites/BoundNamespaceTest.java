package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The contents of a namespace that is bound to a site never reach another one, until they are
/// bound to that. Nodes s1 and s3 stand at site a, s2 at b; later come s4 at b and s5 at a.
class BoundNamespaceTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int FILES = 12;
  private static final String FETCHED = "skerry_storage_chunks_fetched";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void contentsAreWrittenAndRepairedAtTheirSiteOnly() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 2, "256m")
            .withSetting("openFileLease", "2s")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = Skerry.connect(cluster.config("admin", "b"))) {
      NamespaceSpec wish = NamespaceSpec.of("here").withSites(SiteReplicas.parse("a=2"));
      assertEquals(2, admin.cluster().createNamespace(wish).replicas());
      for (int i = 0; i < FILES; i++) {
        Contents.write(admin.files(), "/here/f" + i, content(i));
      }
      whatWouldBreakItIsRefused(admin.cluster());
      long bytes = IntStream.range(0, FILES).mapToLong(i -> content(i).length).sum();
      awaitHeld(cluster, Map.of("s1", bytes, "s2", 0L, "s3", bytes));

      cluster.kill("s1");
      await()
          .atMost(TIMEOUT)
          .until(() -> admin.cluster().health().problems().toString().contains("bound to a=2"));
      cluster.addStorageNode();
      cluster.addStorageNode();
      awaitHeld(cluster, Map.of("s2", 0L, "s4", 0L, "s5", bytes));
      assertEquals(0, StatusPages.metric(cluster, "s4", FETCHED));
      cluster.kill("s3");
      readAll(admin);
      moveToTheOtherSite(cluster, admin, bytes);
    }
  }

  private void moveToTheOtherSite(LocalCluster cluster, Skerry admin, long bytes)
      throws IOException {
    ClusterAdmin calls = admin.cluster();
    SiteReplicas one = SiteReplicas.parse("b=1");
    calls.createNamespace(NamespaceSpec.of("twin").withSites(SiteReplicas.parse("a=2")));
    assertRefused(
        "here,twin",
        () ->
            calls.updateNamespace(
                List.of("here"), NamespaceUpdate.builder().sites(one).minReplicas(1).build()));
    assertRefused(
        "2 of 1 replicas",
        () ->
            calls.updateNamespace(
                List.of("here", "twin"), NamespaceUpdate.builder().sites(one).build()));
    assertRefused(
        "anywhere",
        () ->
            calls.updateNamespace(
                List.of("demo"), NamespaceUpdate.builder().sites(one).minReplicas(1).build()));

    CliRun.of(cluster, directory.resolve("home"), List.of("admin"))
        .succeed("namespace", "set", "here,twin", "sites=b=2");

    awaitHeld(cluster, Map.of("s2", bytes, "s4", bytes, "s5", 0L));
    assertTrue(
        calls.health().problems().toString().contains("not yet at the sites"),
        "s1 and s3 have copies");
    cluster.kill("s5");
    readAll(admin);
    Contents.write(admin.files(), "/twin/f", content(1));
  }

  private static void readAll(Skerry admin) throws IOException {
    for (int i = 0; i < FILES; i++) {
      assertArrayEquals(content(i), Contents.read(admin.files(), "/here/f" + i));
    }
  }

  private static void whatWouldBreakItIsRefused(ClusterAdmin admin) {
    NamespaceSpec other = NamespaceSpec.of("other").withSites(SiteReplicas.parse("a=1,b=2"));
    assertRefused("Site b has 1 storage nodes", () -> admin.createNamespace(other));
    assertRefused("3 copies together", () -> admin.createNamespace(other.withReplicas(2, 1)));
    assertRefused(
        "with the metadata",
        () ->
            admin.updateNamespace(
                "here", NamespaceUpdate.builder().inlineThreshold(4_096).build()));
    assertRefused("add a node at a", () -> admin.drainNode("s1"));
  }

  private static void assertRefused(String words, Executable call) {
    String message = String.valueOf(assertThrows(SkerryException.class, call).getMessage());
    assertTrue(message.contains(words), message);
  }

  private static void awaitHeld(LocalCluster cluster, Map<String, Long> bytes) {
    for (Map.Entry<String, Long> node : bytes.entrySet()) {
      await(node.toString())
          .atMost(TIMEOUT)
          .until(
              () ->
                  (long) StatusPages.metric(cluster, node.getKey(), "skerry_storage_logical_bytes"),
              node.getValue()::equals);
    }
  }

  /// Some so small that metadata servers would keep them otherwise.
  private static byte[] content(int i) {
    return Contents.of(i, i % 2 == 0 ? 100 : 400_000);
  }
}
