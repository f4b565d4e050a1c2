package io.skerry.testkit.sites;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/// The leader of a namespace's metadata group runs at the preferred leader site whenever a server
/// there is available.
@Tag("e2e")
class LeaderSiteTest {
  private static final int GROUP = 1;
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path directory;

  @Test
  void leadershipMovesToPreferredSiteAndReturnsAfterRestart() {
    ClusterSpec spec = ClusterSpec.standard().withStorage(0).withSites(3);
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = cluster.connect("admin")) {
      String leader = cluster.awaitLeader(GROUP);
      String preferred =
          List.of("m1", "m2", "m3").stream().filter(m -> !m.equals(leader)).findFirst().get();
      String site = String.valueOf((char) ('a' + preferred.charAt(1) - '1'));

      SkerryException refused =
          assertThrows(
              SkerryException.class,
              () ->
                  admin
                      .cluster()
                      .updateNamespace(
                          "demo",
                          NamespaceSettings.of(
                              NamespaceSetting.LEADER_SITE, Optional.of("nowhere"))));
      assertEquals(ErrorCode.INVALID_ARGUMENT, refused.errorCode());
      assertTrue(String.valueOf(refused.getMessage()).contains("a, b, c"), refused::getMessage);
      assertEquals(
          site,
          admin
              .cluster()
              .updateNamespace(
                  "demo", NamespaceSettings.of(NamespaceSetting.LEADER_SITE, Optional.of(site)))
              .get(NamespaceSetting.LEADER_SITE)
              .orElseThrow());
      await().atMost(TIMEOUT).until(() -> cluster.awaitLeader(GROUP).equals(preferred));

      cluster.kill(preferred);
      await().atMost(TIMEOUT).until(() -> !cluster.awaitLeader(GROUP).equals(preferred));
      admin.files().createDirectory("/demo/while-it-was-away", 0755);
      cluster.restart(preferred);
      await().atMost(TIMEOUT).until(() -> cluster.awaitLeader(GROUP).equals(preferred));
    } catch (SkerryException e) {
      throw new AssertionError(e);
    }
  }
}
