package io.skerry.testkit.security;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.AuditQuery;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DescribeServerRequest;
import io.skerry.proto.types.AuditOutcome;
import io.skerry.proto.types.CredentialKind;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.FaultCluster;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.security.MutualTls;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: audit records and last activity outlast a leader, and a search admits what it cannot see.
@Tag("e2e")
@FaultCluster
class P5AuditSearchTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  @Test
  void searchSpansServersAndNamesThoseThatAreDown(LocalCluster cluster, @TempDir Path home)
      throws IOException {
    CliRun cli = CliRun.of(cluster, home, List.of("admin"));
    try (Skerry admin = cluster.connect("admin")) {
      ClusterAdmin api = admin.cluster();
      String leader = cluster.awaitLeader(0);
      api.createGroup("searched-1", 0);
      String token = useNewTokenAt(cluster.server(leader.equals("m1") ? "m2" : "m1"), api);
      await().atMost(TIMEOUT).until(() -> lastActive(api, token).isPresent());

      cluster.kill(leader);
      api.deleteGroup("searched-1");
      assertTrue(lastActive(api, token).isPresent());
      var _ = api.credentials().revoke(CredentialKind.TOKEN, token);
      CliRun.Result partial = cli.run(List.of("audit", "searched-1", "--result", "done"));
      assertTrue(partial.err().contains(leader + " did not respond"), partial.err());
      assertTrue(partial.out().contains("DeleteGroup") && !partial.out().contains("CreateGroup"));

      cluster.restart(leader);
      var all = Optional.<Instant>empty();
      var query = new AuditQuery("admin", "searched-1", Optional.of(AuditOutcome.DONE), all, all);
      await().atMost(TIMEOUT).until(() -> api.searchAudit(query, 9).records().size() == 2);
      String next = api.searchAudit(query, 1).next().orElseThrow().toString();
      String older = cli.succeed("audit", "searched-1", "--since", "1h", "--until", next, "--json");
      assertTrue(older.contains("CreateGroup") && !older.contains("DeleteGroup"), older);
    }
  }

  /// Makes one call with a new access token at one server, and returns the token's ID.
  private static String useNewTokenAt(ClusterNode server, ClusterAdmin api) throws IOException {
    NewAccessToken token = api.createAccessToken("bob", "", TIMEOUT.multipliedBy(10));
    MutualTls tls = ClientConfig.ofToken(TokenLogin.login(token.text(), TIMEOUT)).tls();
    try (RawClient raw = new RawClient(List.of(server.node().address()), tls)) {
      var request = DescribeServerRequest.getDefaultInstance();
      var _ = raw.call(ClusterServiceGrpc.getDescribeServerMethod(), request);
    }
    return token.status().id();
  }

  private static Optional<Instant> lastActive(ClusterAdmin api, String token) throws IOException {
    return api.credentials().list(CredentialKind.TOKEN, "bob").stream()
        .filter(it -> it.id().equals(token))
        .findFirst()
        .flatMap(CredentialStatus::lastActive);
  }
}
