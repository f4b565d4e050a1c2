package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.HealthQueries;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Shards of a site-constrained namespace are stored only at its sites, survive the loss of one
/// site, and move when the constraint changes. Empty stripes are removed. Nodes s1 to s4 are at
/// sites a to d.
@Tag("e2e")
@Tag("long")
class SiteConstrainedErasureCodingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ErasureScheme SCHEME = new ErasureScheme(2, 1);
  private static final int FILES = 6;
  private static final int FILE_MEBIBYTES = 2;

  /// MiB on a node that stores one shard of each file.
  private static final long SHARE = FILES * FILE_MEBIBYTES / 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void shardsFollowSiteConstraint() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 4, 4, "192m")
            .withSetting("openFileLease", "2s")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = cluster.connect("admin")) {
      ClusterAdmin clusterAdmin = admin.cluster();
      clusterAdmin.createNamespace(
          TestNamespaces.plain("here")
              .with(NamespaceSetting.SITES, SiteReplicas.parse("a=1,b=1,c=1"))
              .with(NamespaceSetting.MIN_SITES, 1));
      clusterAdmin.updateNamespace(
          "demo",
          NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.of(SCHEME))
              .with(
                  NamespaceSetting.ERASURE_CODING_AFTER,
                  Duration.ofSeconds(1))); // the stripes of /demo also use site d
      clusterAdmin.updateNamespace(
          "here",
          NamespaceSettings.of(
                  NamespaceSetting.ERASURE_CODING, Optional.of(new ErasureScheme(4, 2)))
              .with(NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofDays(1)));
      String problems =
          HealthQueries.problems(clusterAdmin, ProblemCode.ERASURE_CODING_NEEDS_NODES).toString();
      assertTrue(problems.contains("at a=2,b=2,c=2; a=1,b=1,c=1 are up"), problems);
      clusterAdmin.updateNamespace(
          "here",
          NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.of(SCHEME))
              .with(NamespaceSetting.ERASURE_CODING_AFTER, Duration.ofSeconds(1)));
      for (int i = 0; i < FILES; i++) {
        Contents.write(admin.files(), "/here/f" + i, content(i));
      }
      cluster.addWorker("w1");
      awaitMebibytes(cluster, 1, List.of(SHARE, SHARE, SHARE, 0L));

      cluster.kill("s1");
      readAll(admin);
      clusterAdmin.updateNamespace(
          List.of("here"),
          NamespaceSettings.of(NamespaceSetting.SITES, SiteReplicas.parse("b=1,c=1,d=1")));
      awaitMebibytes(cluster, 2, List.of(SHARE, SHARE, SHARE));
      cluster.restart("s1");
      awaitMebibytes(cluster, 1, List.of(0L, SHARE, SHARE, SHARE));
      assertEmptyStripesAreRemoved(cluster, admin);
    }
  }

  private static void assertEmptyStripesAreRemoved(LocalCluster cluster, Skerry admin)
      throws IOException {
    ClusterAdmin clusterAdmin = admin.cluster();
    long all = stripes(clusterAdmin);
    clusterAdmin.updateNamespace(
        "here", NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.empty()));
    clusterAdmin.updateNamespace(
        "demo", NamespaceSettings.of(NamespaceSetting.ERASURE_CODING, Optional.empty()));
    await().atMost(TIMEOUT).until(() -> stripes(clusterAdmin) < all);
    cluster.kill("s2");
    readAll(admin);
    cluster.restart("s2");
    SiteReplicas small = SiteReplicas.parse("d=1");
    assertThrows(
        SkerryException.class,
        () ->
            clusterAdmin.updateNamespace(
                List.of("here"),
                NamespaceSettings.of(NamespaceSetting.SITES, small)
                    .with(NamespaceSetting.MIN_REPLICAS, 1)));

    for (int i = 0; i < FILES; i++) {
      admin.files().delete("/here/f" + i);
    }
    await().atMost(TIMEOUT).until(() -> stripes(clusterAdmin) == 0);
    awaitMebibytes(cluster, 1, List.of(0L, 0L, 0L, 0L));
    clusterAdmin.updateNamespace(
        List.of("here"),
        NamespaceSettings.of(NamespaceSetting.SITES, small).with(NamespaceSetting.MIN_REPLICAS, 1));
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertEquals(List.of(), clusterAdmin.health().problems()));
  }

  private static long stripes(ClusterAdmin clusterAdmin) throws IOException {
    return clusterAdmin.describe().placementGroups().stream()
        .map(group -> group.stripe())
        .filter(stripe -> stripe != 0)
        .distinct()
        .count();
  }

  private static void readAll(Skerry admin) throws IOException {
    for (int i = 0; i < FILES; i++) {
      assertArrayEquals(content(i), Contents.read(admin.files(), "/here/f" + i));
    }
  }

  /// Waits until consecutive nodes, starting at number `first`, store the expected MiB, rounded
  /// down.
  private static void awaitMebibytes(LocalCluster cluster, int first, List<Long> expected) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(() -> {
          List<Long> stored = new ArrayList<>();
          for (int i = first; i < first + expected.size(); i++) {
            stored.add(
                (long) StatusPages.metric(cluster, "s" + i, "skerry_storage_logical_bytes") >> 20);
          }
          assertEquals(expected, stored);
        });
  }

  private static byte[] content(int i) {
    return Contents.of(i, FILE_MEBIBYTES << 20);
  }
}
