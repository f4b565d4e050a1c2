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
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Data of a site-constrained namespace never reaches another site until the constraint changes.
/// Nodes s1 and s3 are at site a and s2 is at b; s4 (b) and s5 (a) join later.
@Tag("e2e")
class SiteConstraintTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int FILES = 12;
  private static final String FETCHED = "skerry_storage_chunks_fetched";

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void dataIsWrittenAndRepairedOnlyAtAllowedSites() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 3, 2, "256m")
            .withSetting("openFileLease", "2s")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = Skerry.connect(cluster.config("admin", "b"))) {
      NamespaceSpec constrained =
          TestNamespaces.plain("here").with(NamespaceSetting.SITES, SiteReplicas.parse("a=2"));
      assertEquals(2, admin.cluster().createNamespace(constrained).get(NamespaceSetting.REPLICAS));
      for (int i = 0; i < FILES; i++) {
        Contents.write(admin.files(), "/here/f" + i, content(i));
      }
      assertViolationsAreRejected(admin.cluster());
      long bytes = IntStream.range(0, FILES).mapToLong(i -> content(i).length).sum();
      awaitStoredBytes(cluster, Map.of("s1", bytes, "s2", 0L, "s3", bytes));

      cluster.kill("s1");
      await()
          .atMost(TIMEOUT)
          .until(() ->
              admin.cluster().health().problems().stream()
                  .anyMatch(it -> it.code() == ProblemCode.SITE_CONSTRAINT_UNMET));
      cluster.addStorageNode();
      cluster.addStorageNode();
      awaitStoredBytes(cluster, Map.of("s2", 0L, "s4", 0L, "s5", bytes));
      assertEquals(0, StatusPages.metric(cluster, "s4", FETCHED));
      cluster.kill("s3");
      readAll(admin);
      moveToTheOtherSite(cluster, admin, bytes);
    }
  }

  private void moveToTheOtherSite(LocalCluster cluster, Skerry admin, long bytes)
      throws IOException {
    ClusterAdmin clusterAdmin = admin.cluster();
    clusterAdmin.createNamespace(
        TestNamespaces.plain("twin").with(NamespaceSetting.SITES, SiteReplicas.parse("a=2")));

    CliRun.of(cluster, directory.resolve("home"), List.of("admin"))
        .succeed("namespace", "set", "here,twin", "sites=b=2");

    awaitStoredBytes(cluster, Map.of("s2", bytes, "s4", bytes, "s5", 0L));
    assertTrue(
        clusterAdmin.health().problems().stream()
            .anyMatch(it -> it.code() == ProblemCode.PLACEMENT_MISPLACED),
        "s1 and s3 still have replicas");
    cluster.kill("s5");
    readAll(admin);
    Contents.write(admin.files(), "/twin/f", content(1));
  }

  private static void readAll(Skerry admin) throws IOException {
    for (int i = 0; i < FILES; i++) {
      assertArrayEquals(content(i), Contents.read(admin.files(), "/here/f" + i));
    }
  }

  private static void assertViolationsAreRejected(ClusterAdmin admin) {
    NamespaceSpec other =
        TestNamespaces.plain("other").with(NamespaceSetting.SITES, SiteReplicas.parse("a=1,b=2"));
    assertRefused("Site b has 1 serving storage nodes", () -> admin.createNamespace(other));
    assertRefused("3 replicas in total", () -> admin.createNamespace(other.withReplicas(2, 1)));
    assertRefused(
        "cannot be combined with inline files",
        () ->
            admin.updateNamespace(
                "here", NamespaceSettings.of(NamespaceSetting.INLINE_THRESHOLD, 4_096)));
    assertRefused("add a node at a", () -> admin.drainNode("s1"));
  }

  private static void assertRefused(String expected, Executable call) {
    String message = String.valueOf(assertThrows(SkerryException.class, call).getMessage());
    assertTrue(message.contains(expected), message);
  }

  private static void awaitStoredBytes(LocalCluster cluster, Map<String, Long> bytes) {
    for (Map.Entry<String, Long> node : bytes.entrySet()) {
      await(node.toString())
          .atMost(TIMEOUT)
          .until(
              () ->
                  (long) StatusPages.metric(cluster, node.getKey(), "skerry_storage_logical_bytes"),
              node.getValue()::equals);
    }
  }

  /// Includes files that would be stored inline without the constraint.
  private static byte[] content(int i) {
    return Contents.of(i, i % 2 == 0 ? 100 : 400_000);
  }
}
