package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.Skerry;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.AdminState;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// Sites a and b each have a metadata server and a storage node; m3 is the tie-breaker.
@Tag("e2e")
class P1StretchedClusterTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// An inline file and one with several frames.
  private static final List<Integer> SIZES = List.of(100, 600_000);

  private final List<Integer> written = new ArrayList<>();

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void eitherSiteContinuesAloneWithEveryAcknowledgedWrite() throws IOException {
    ClusterSpec spec =
        ClusterSpec.standard().withStorage(1).withSites(3).withSetting("nodeLease", "4s");
    try (LocalCluster cluster =
            LocalCluster.start(
                spec,
                directory,
                server -> {
                  if (server.name().equals("m3")) {
                    server.configure("tieBreaker", "true");
                  }
                });
        Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      write(alice);
      stretch(cluster, admin);

      // The tie-breaker's log gets ahead of site b's, so only it can win once site a is lost.
      cluster.kill("m2");
      write(alice);
      cluster.kill("m1");
      cluster.kill("s1");
      cluster.restart("m2");
      write(alice);
      verify(alice);
      await()
          .atMost(TIMEOUT)
          .until(() -> cluster.awaitLeader(0).equals("m2") && cluster.awaitLeader(1).equals("m2"));
      assertTrue(problem(admin).orElseThrow().contains("site a is down"));

      cluster.restart("m1");
      cluster.restart("s1");
      await().atMost(TIMEOUT).until(() -> problem(admin).isEmpty());
      assertEquals(
          1,
          admin.cluster().health().activities().stream()
              .filter(it -> it.code() == NoticeCode.SITE_GUARANTEE)
              .count());
      cluster.kill("m2");
      cluster.kill("s2");
      verify(alice);
    }
  }

  /// Extends a namespace that has data at site a to site b.
  private static void stretch(LocalCluster cluster, Skerry admin) throws IOException {
    cluster.addStorageNode();
    cluster.awaitStorageNodesUp(2);
    await()
        .atMost(TIMEOUT)
        .until(
            () -> admin.cluster().describe().nodes().stream().allMatch(it -> !it.site().isEmpty()));
    admin
        .cluster()
        .updateNamespace(
            "demo",
            NamespaceSettings.of(NamespaceSetting.REPLICAS, 2)
                .with(NamespaceSetting.MIN_REPLICAS, 1)
                .with(NamespaceSetting.MIN_SITES, 2));
    assertTrue(
        admin.cluster().describe().nodes().stream()
            .anyMatch(it -> it.adminState() == AdminState.TIE_BREAKER));
    await().atMost(TIMEOUT).until(() -> problem(admin).isEmpty());
  }

  private static Optional<String> problem(Skerry admin) throws IOException {
    return admin.cluster().health().problems().stream()
        .filter(it -> it.code() == ProblemCode.SITE_GUARANTEE_REDUCED)
        .map(it -> it.description())
        .findFirst();
  }

  private void write(Skerry client) throws IOException {
    for (int size : SIZES) {
      written.add(size);
      int number = written.size() - 1;
      try (var out = client.files().create("/demo/f" + number, CreateOptions.defaults())) {
        out.write(content(number));
      }
    }
  }

  private void verify(Skerry client) throws IOException {
    for (int number = 0; number < written.size(); number++) {
      try (var in = client.files().open("/demo/f" + number)) {
        assertArrayEquals(content(number), in.stream().readAllBytes());
      }
    }
  }

  private byte[] content(int number) {
    byte[] bytes = new byte[written.get(number)];
    new Random(number).nextBytes(bytes);
    return bytes;
  }
}
