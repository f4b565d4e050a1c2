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
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.SiteReplicas;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Fragments of a namespace that is bound to sites lie only there, outlive the loss of one, and
/// follow when the sites change. Their stripes end with them. Nodes s1 to s4 stand at the sites a
/// to d.
class BoundCodingTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final ErasureScheme CODING = new ErasureScheme(2, 1);
  private static final int FILES = 6;
  private static final int FILE_MEBIBYTES = 2;

  /// What a node has with one fragment of each file.
  private static final long SHARE = FILES * FILE_MEBIBYTES / 2;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void fragmentsLieAtTheSitesOfTheirNamespace() throws Exception {
    ClusterSpec spec =
        new ClusterSpec(1, 4, 4, "192m")
            .withSetting("openFileLease", "2s")
            .withSetting("nodeLease", "3s")
            .withSetting("nodeOutTimeout", "5s")
            .withSetting("placement.groupsPerNode", "2");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = cluster.connect("admin")) {
      ClusterAdmin calls = admin.cluster();
      calls.createNamespace(NamespaceSpec.of("here").withSites(SiteReplicas.parse("a=1,b=1,c=1")));
      calls.updateNamespace(
          "demo",
          NamespaceUpdate.builder()
              .erasureCoding(CODING)
              .erasureCodingAfter(Duration.ofSeconds(1))
              .build()); // its stripes lie at d, too
      calls.updateNamespace(
          "here",
          NamespaceUpdate.builder()
              .erasureCoding(new ErasureScheme(4, 2))
              .erasureCodingAfter(Duration.ofDays(1))
              .build());
      String problems = calls.health().problems().toString();
      assertTrue(problems.contains("at a=2,b=2,c=2; a=1,b=1,c=1 are up"), problems);
      calls.updateNamespace(
          "here",
          NamespaceUpdate.builder()
              .erasureCoding(CODING)
              .erasureCodingAfter(Duration.ofSeconds(1))
              .build());
      for (int i = 0; i < FILES; i++) {
        Contents.write(admin.files(), "/here/f" + i, content(i));
      }
      cluster.addWorker("w1");
      awaitMebibytes(cluster, 1, List.of(SHARE, SHARE, SHARE, 0L));

      cluster.kill("s1");
      readAll(admin);
      calls.updateNamespace(
          List.of("here"),
          NamespaceUpdate.builder().sites(SiteReplicas.parse("b=1,c=1,d=1")).build());
      awaitMebibytes(cluster, 2, List.of(SHARE, SHARE, SHARE));
      cluster.restart("s1");
      awaitMebibytes(cluster, 1, List.of(0L, SHARE, SHARE, SHARE));
      stripesGoWithTheirLastFragments(cluster, admin);
    }
  }

  private static void stripesGoWithTheirLastFragments(LocalCluster cluster, Skerry admin)
      throws IOException {
    ClusterAdmin calls = admin.cluster();
    long all = stripes(calls);
    calls.updateNamespace("here", NamespaceUpdate.builder().disableErasureCoding().build());
    calls.updateNamespace("demo", NamespaceUpdate.builder().disableErasureCoding().build());
    await().atMost(TIMEOUT).until(() -> stripes(calls) < all);
    cluster.kill("s2");
    readAll(admin);
    cluster.restart("s2");
    SiteReplicas small = SiteReplicas.parse("d=1");
    assertThrows(
        SkerryException.class,
        () ->
            calls.updateNamespace(
                List.of("here"), NamespaceUpdate.builder().sites(small).minReplicas(1).build()));

    for (int i = 0; i < FILES; i++) {
      admin.files().delete("/here/f" + i);
    }
    await().atMost(TIMEOUT).until(() -> stripes(calls) == 0);
    awaitMebibytes(cluster, 1, List.of(0L, 0L, 0L, 0L));
    calls.updateNamespace(
        List.of("here"), NamespaceUpdate.builder().sites(small).minReplicas(1).build());
    await().atMost(TIMEOUT).untilAsserted(() -> assertEquals(List.of(), calls.health().problems()));
  }

  private static long stripes(ClusterAdmin calls) throws IOException {
    return calls.describe().placementGroups().stream()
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

  /// Of the nodes from the first on, without what is less than one.
  private static void awaitMebibytes(LocalCluster cluster, int first, List<Long> expected) {
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .untilAsserted(
            () -> {
              List<Long> held = new ArrayList<>();
              for (int i = first; i < first + expected.size(); i++) {
                held.add(
                    (long) StatusPages.metric(cluster, "s" + i, "skerry_storage_logical_bytes")
                        >> 20);
              }
              assertEquals(expected, held);
            });
  }

  private static byte[] content(int i) {
    return Contents.of(i, FILE_MEBIBYTES << 20);
  }
}
