package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ExclusiveCluster;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.Contents;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// P5: a revoked server's certificate is rejected. With a new certificate, the server rejoins with
/// its data.
@FaultCluster
@Tag("e2e")
class P5RevokedNodeTest {
  /// Maximum time for a revocation to take effect (P5).
  private static final Duration REVOCATION_BOUND = Duration.ofSeconds(60);

  private static final byte[] CONTENT = Contents.of(1, 3_000_000);

  @Test
  void revokedStorageNodeRejoinsOnlyWithNewCertificate(LocalCluster cluster) throws Exception {
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      Contents.write(alice.files(), "/demo/f", CONTENT);
      ClusterDescription.Node node = node(admin, "s1");
      var _ = admin.cluster().createJoinToken(Role.STORAGE, "unused", "a", "r1", REVOCATION_BOUND);
      assertEquals(NodeRevocation.TOKENS_ONLY, admin.cluster().revokeNode("unused"));
      assertEquals(NodeRevocation.CERTIFICATES, admin.cluster().revokeNode("s1"));
      await().atMost(REVOCATION_BOUND).until(() -> node(admin, "s1").state() == NodeState.DOWN);
      assertArrayEquals(CONTENT, Contents.read(alice.files(), "/demo/f"));
      ClusterNode server = cluster.server("s1");
      cluster.stop("s1");
      ClusterNode.ExitResult exit = server.startExpectingFailure();
      assertTrue(String.join(" ", exit.stderr()).contains("was revoked"), exit.toString());

      String token =
          admin
              .cluster()
              .createRejoinToken(Role.STORAGE, "s1", node.site(), node.rack(), REVOCATION_BOUND);
      JoinedIdentity joined = JoinClient.join(token, List.of("127.0.0.1"), REVOCATION_BOUND);
      Path conf = server.directory().resolve("conf/tls");
      Files.writeString(conf.resolve("certificate.pem"), joined.certificateChain());
      Files.writeString(conf.resolve("key.pem"), joined.privateKey());
      cluster.restart("s1");
      cluster.awaitStorageNodesUp(ExclusiveCluster.STORAGE_NODES);
      await().atMost(REVOCATION_BOUND).until(() -> admin.cluster().health().problems().isEmpty());
    }
  }

  private static ClusterDescription.Node node(Skerry admin, String name) throws Exception {
    return admin.cluster().describe().nodes().stream()
        .filter(it -> it.name().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
