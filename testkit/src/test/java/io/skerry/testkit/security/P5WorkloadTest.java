package io.skerry.testkit.security;

import static io.skerry.testkit.security.TestCredentials.TIMEOUT;
import static io.skerry.testkit.security.TestCredentials.assertRefused;
import static io.skerry.testkit.security.TestCredentials.awaitUnauthenticated;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.WorkloadTrust;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TokenAccess;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.WorkloadClaims;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.MutualTls;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/// P5: a workload's token gives only what its binding allows, and only while the binding exists.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5WorkloadTest {
  private static final byte[] CONTENT = Contents.of(1, 100_000);

  @TempDir Path home;

  private static String address(CredentialStatus binding) {
    return binding.workload().orElseThrow().address();
  }

  @Test
  void thePrintedSettingsGiveTheScopeOfTheBinding(LocalCluster cluster) throws Exception {
    TestIssuer issuer = new TestIssuer();
    String directory = "/demo/" + UUID.randomUUID();
    Files.writeString(home.resolve("jwks.json"), issuer.jwks());
    Files.writeString(home.resolve("token"), issuer.token() + "\n");
    CliRun cli = CliRun.of(cluster, home, List.of("admin", "alice", "bob"));
    cli.succeed("--as", "alice", "mkdir", directory);
    String bind =
        "workload bind alice --jwks jwks.json --path %s --issuer %s --audience files --subject %s"
            .formatted(directory, issuer.claims().issuer(), issuer.claims().subject());
    String pod = cli.succeed(bind.split(" ", -1));
    assertTrue(new Yaml().load(pod).toString().contains("{path=token, audience=files}"), pod);
    String id = pod.replaceFirst("(?s)# Binding (\\w+):.*", "$1");
    assertTrue(
        cli.succeed("--as", "alice", "workload", "list").contains(issuer.claims().subject()));
    assertTrue(cli.succeed("--as", "alice", "workload", "show", id).startsWith("# Binding " + id));
    assertEquals(1, cli.run(List.of("--as", "bob", "workload", "show", id)).exitCode());
    assertEquals(1, cli.run(List.of("--as", "bob", "workload", "revoke", id)).exitCode());

    String address = pod.replaceFirst("(?s).*SKERRY_WORKLOAD, value: '(.*?)'.*", "$1");
    var variables = Map.of("SKERRY_WORKLOAD", address, "SKERRY_WORKLOAD_TOKEN_FILE", "token");
    ClientConfig config =
        TokenAccess.of(
                new ProcessEnvironment(variables, home, home), Optional.empty(), Optional.empty())
            .orElseThrow();
    Instant expiry = config.tls().chain().getFirst().getNotAfter().toInstant();
    assertFalse(expiry.isAfter(Instant.now().plusSeconds(3_601)));
    try (Skerry job = Skerry.connect(config)) {
      Contents.write(job.files(), directory + "/f", CONTENT);
      assertArrayEquals(CONTENT, Contents.read(job.files(), directory + "/f"));
      assertRefused(
          ErrorCode.PERMISSION_DENIED, () -> job.files().createDirectory(directory + "2", 0755));
      assertRefused(ErrorCode.ROLE_REFUSED, () -> job.cluster().createAccessToken("", "", TIMEOUT));
      cli.succeed("--as", "alice", "workload", "revoke", id);
      awaitUnauthenticated(() -> job.files().stat(directory));
    }
    assertRefused(
        ErrorCode.TOKEN_REFUSED,
        () -> WorkloadLogin.login(address, home.resolve("token"), TIMEOUT));
  }

  @Test
  void onlyAdministratorsBindAndNeverTheirRole(LocalCluster cluster) throws Exception {
    TestIssuer issuer = new TestIssuer();
    Path token = Files.writeString(home.resolve("token"), issuer.token());
    var unreachable = new WorkloadTrust(new WorkloadClaims("https://127.0.0.1:1", "", "a"), "", "");
    try (Skerry admin = cluster.connect("admin");
        Skerry alice = cluster.connect("alice")) {
      assertRefused(
          ErrorCode.ROLE_REFUSED,
          () -> alice.cluster().credentials().bindWorkload("", "", TokenScope.FULL, unreachable));
      assertRefused(
          ErrorCode.INVALID_ARGUMENT,
          () -> admin.cluster().credentials().bindWorkload("", "", TokenScope.FULL, unreachable));
      String address = address(issuer.bind(admin.cluster(), "admin", TokenScope.FULL));
      try (Skerry job =
          Skerry.connect(ClientConfig.ofToken(WorkloadLogin.login(address, token, TIMEOUT)))) {
        assertEquals(Optional.of(Role.USER), job.cluster().whoAmI().role());
      }
      assertRefused(
          ErrorCode.TOKEN_REFUSED,
          () -> WorkloadLogin.login(address.replace("admin@", "bob@"), token, TIMEOUT));
      Files.writeString(token, "a password");
      assertRefused(ErrorCode.INVALID_ARGUMENT, () -> WorkloadLogin.login(address, token, TIMEOUT));
    }
  }

  @Test
  void aRunningClientFollowsItsTokenFile(LocalCluster cluster) throws Exception {
    TestIssuer first = new TestIssuer();
    TestIssuer second = new TestIssuer();
    Path token = Files.writeString(home.resolve("token"), first.token());
    try (Skerry admin = cluster.connect("admin")) {
      CredentialStatus old = first.bind(admin.cluster(), "bob", TokenScope.FULL);
      WorkloadLogin login = WorkloadLogin.login(address(old), token, TIMEOUT);
      MutualTls initial = login.renewIfDue();
      for (String unusable : List.of("", second.token())) {
        Files.writeString(token, unusable);
        assertSame(initial, login.renewIfDue());
      }
      try (Skerry job = Skerry.connect(ClientConfig.ofToken(login))) {
        job.files().stat("/demo");
        second.bind(admin.cluster(), "bob", Scopes.of(admin.files(), "/demo", true));
        admin.cluster().credentials().revoke(CredentialKind.WORKLOAD, old.id());
        awaitUnauthenticated(job.cluster()::whoAmI);
        Files.writeString(token, second.token());
        await().atMost(TIMEOUT).ignoreExceptions().untilAsserted(() -> job.files().stat("/demo"));
        assertRefused(
            ErrorCode.PERMISSION_DENIED,
            () -> job.files().createDirectory("/demo/" + UUID.randomUUID(), 0755));
      }
    }
  }
}
