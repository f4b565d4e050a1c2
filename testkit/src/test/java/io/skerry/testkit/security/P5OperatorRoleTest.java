package io.skerry.testkit.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.IdRange;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.VersionCheck;
import io.skerry.transport.security.ServerNames;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: an operator reads administrative state and can do nothing else.
@ExtendWith(SharedCluster.class)
class P5OperatorRoleTest {
  /// Every other RPC, including any that is added later, must be refused. So is `StatFileSystem`
  /// here, because the request has a path.
  private static final String PERMITTED =
      """
      BackupService/List
      CallService/Multiplex
      ClientService/DescribeLoad
      ClientService/ListSessions
      ClusterService/DescribeCluster
      ClusterService/DescribeServer
      ClusterService/DescribeUpgrade
      ClusterService/Health
      ClusterService/ListGroups
      ClusterService/ListJobs
      ClusterService/ListMirrorIdentities
      ClusterService/ListNamespaces
      ClusterService/ListServers
      ClusterService/ListUsers
      ClusterService/RenewCertificate
      ClusterService/WhoAmI
      KeyService/DescribeCa
      KeyService/ListKeys
      MirrorService/ListMirrors
      PartnerService/LocateNamespaces
      RollbackService/ExchangeProgress
      SignOnService/DescribeProvider
      StoreService/ListStores
      SyncJobService/ListSyncJobs
      """;

  private static CliRun cli;
  private static ClientConfig config;

  @BeforeAll
  static void join(LocalCluster cluster, @TempDir Path home) throws IOException {
    cli = CliRun.ofNewOperator(cluster, home, "oncall");
    Path identities =
        home.resolve(".config/skerry/identities").resolve(cluster.config("admin", "a").cluster());
    config = ClientConfig.ofIdentity(identities.resolve("oncall"), cluster.metadataServers());
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain("observed").withOwner("oncall"));
      admin.cluster().grantRole("observed", "everybody", NamespaceRole.NONE);
      admin.cluster().setImpersonation("oncall", List.of(new IdRange(1000, 2000)));
      Contents.write(admin.files(), "/observed/file", new byte[4321]);
    }
  }

  @Test
  void everyOtherRpcIsRefused(LocalCluster cluster) throws Exception {
    assertEquals(
        PERMITTED.lines().toList(),
        permitted(config, cluster.metadataServers().getFirst(), Role.METADATA, "(?!Join|Chunk).*"));
    assertEquals(
        List.of(),
        permitted(config, cluster.server("s1").node().address(), Role.STORAGE, "Chunk.*"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "node list",
        "job list",
        "client list",
        "top",
        "upgrade",
        "user list",
        "group list",
        "backup list",
        "key list",
        "key show observed",
        "namespace show observed",
        "mirror list --identities"
      })
  void readsAdministrativeState(String command) {
    assertFalse(cli.succeed(command.split(" ")).isEmpty());
  }

  @Test
  void seesUsageWithoutANamespaceRole() {
    assertTrue(cli.succeed("df", "--json").contains(":4321,"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "cat /observed/file",
        "ls /demo",
        "mkdir /demo/by-operator",
        "token create access",
        "token create admin oncall",
        "token list",
        "backup create file",
        "fsck",
        "client evict 0123456789ab",
        "namespace grant observed everybody owner"
      })
  void isToldWhyACommandIsRefused(String command) {
    CliRun.Result result = cli.run(List.of(command.split(" ")));

    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("read-only operator"), result::toString);
  }

  @Test
  void cannotProbePathsOrImpersonate() throws Exception {
    try (Skerry operator = Skerry.connect(config)) {
      FileSystem files = operator.files();
      assertRefused(() -> files.space("/demo/guess"));
      assertRefused(() -> files.impersonate(new PosixUser(1000, 1000, List.of())).space("demo"));
    }
  }

  @Test
  void revocationEndsAccess(LocalCluster cluster, @TempDir Path home) throws Exception {
    CliRun operator = CliRun.ofNewOperator(cluster, home, "former-operator");
    operator.succeed("backup", "list");
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().revokeUser("former-operator");
    }

    CliRun.Result result = operator.run(List.of("backup", "list"));
    assertTrue(result.err().contains("token create operator former-operator"), result::toString);
  }

  static List<String> permitted(ClientConfig config, String address, Role server, String services)
      throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forTarget(address)
            .intercept(VersionCheck.INSTANCE)
            .sslContext(TlsContexts.client(config.tls()))
            .overrideAuthority(ServerNames.ofRole(server))
            .build();
    try {
      return P5MirrorIdentityTest.methods(services).stream()
          .filter(it ->
              P5MirrorIdentityTest.call(channel, it).getCode() != ErrorCode.ROLE_REFUSED.number())
          .map(it -> it.getFullMethodName().replace("skerry.rpc.v1.", ""))
          .sorted()
          .toList();
    } finally {
      channel.shutdownNow();
    }
  }

  private static void assertRefused(Executable call) {
    assertEquals(ErrorCode.ROLE_REFUSED, assertThrows(SkerryException.class, call).errorCode());
  }
}
