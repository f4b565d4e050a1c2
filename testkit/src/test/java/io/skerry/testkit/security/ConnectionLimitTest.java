package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.ManagedChannel;
import io.skerry.client.Skerry;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.ChannelPool;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.StatusPages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Users share a server's connections; servers and administrators do not count (ADR 0014).
@Tag("e2e")
final class ConnectionLimitTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final List<ChannelPool> pools = new ArrayList<>();

  @AfterEach
  void close() {
    pools.forEach(ChannelPool::close);
  }

  @Test
  void connectionsAreSharedFairlyAndClosedByRevocation(@TempDir Path directory) throws Exception {
    ClusterSpec spec = new ClusterSpec(1, 3, 1, "256m").withSetting("limits.connections", "8");
    try (LocalCluster cluster = LocalCluster.start(spec, directory);
        Skerry admin = cluster.connect("admin")) {
      admin.cluster().createUser("carol", 0, List.of());
      awaitConnections(cluster, 0);
      connect(cluster, withToken(admin, "bob"), 6);
      awaitConnections(cluster, 6);
      try (Skerry bob =
          Skerry.connect(cluster.config("bob", "a").withCallTimeout(Duration.ofSeconds(1)))) {
        await()
            .atMost(TIMEOUT)
            .until(
                () ->
                    String.valueOf(
                        assertThrows(SkerryException.class, () -> bob.files().stat("/demo"))
                            .getMessage()),
                it ->
                    it.contains("user bob has reached this server's limit on connections")
                        && !it.contains("majority"));
      }

      connect(cluster, withToken(admin, "carol"), 2);
      awaitConnections(cluster, 8);
      try (Skerry alice = cluster.connect("alice");
          Skerry operator = cluster.connect("admin")) {
        alice.files().createDirectory("/demo/d", 0755);
        operator.cluster().revokeUser("bob");
      }
      awaitConnections(cluster, 2);
    }
  }

  private static ClientConfig withToken(Skerry admin, String user) throws IOException {
    String token = admin.cluster().createAccessToken(user, "", Duration.ofHours(1)).text();
    return ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT));
  }

  private void connect(LocalCluster cluster, ClientConfig user, int count) {
    for (int i = 0; i < count; i++) {
      pools.add(new ChannelPool(user.tls()));
      var channel =
          (ManagedChannel) pools.getLast().metadata(cluster.metadataServers().getFirst()).channel();
      channel.getState(/* requestConnection= */ true);
    }
  }

  private static void awaitConnections(LocalCluster cluster, int count) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() ->
            assertEquals(
                count,
                (int)
                    StatusPages.metric(cluster, "m1", "skerry_limit_used{limit=\"connections\"}")));
  }
}
