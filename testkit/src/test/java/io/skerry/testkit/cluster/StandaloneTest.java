package io.skerry.testkit.cluster;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileWriter;
import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.metadata.store.Directories;
import io.skerry.proto.health.HealthNotice;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.provision.ServerRole;
import io.skerry.provision.local.LocalGateway;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.StandaloneDirectory.Options;
import io.skerry.standalone.StandaloneServer;
import io.skerry.testkit.s3.TestGateway;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.support.Impostor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/// The standalone server, administered through the command line.
@Tag("e2e")
@Order(1)
class StandaloneTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final int FILES = 24;
  private static final Options STORED =
      new Options(Optional.empty(), Optional.empty(), Optional.empty(), false);

  @TempDir Path home;

  private final FreePorts ports = new FreePorts(12);
  private final List<InProcessServer> joined = new ArrayList<>();
  private final List<String> failures = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    joined.forEach(server -> server.stop(false));
    ports.close();
    assertEquals(List.of(), failures);
  }

  @Test
  void growsIntoAClusterThatSurvivesTheLossOfTheFirstMachine() throws Exception {
    byte[] half = Contents.of(99, 300_000);
    try (StandaloneServer server = open(onPort(0))) {
      server.start();
      String health = cli().succeed("health");
      assertTrue(health.contains("status: ok") && health.contains("data has one replica"), health);
      try (Skerry admin = connect()) {
        for (int i = 0; i < FILES; i++) {
          Contents.write(admin.files(), "/data/" + i, content(i));
        }
        try (FileWriter writer = admin.files().create("/data/open", CreateOptions.defaults())) {
          writer.write(half);
          grow(admin);
          writer.write(half);
        }
        await()
            .atMost(TIMEOUT)
            .ignoreExceptions()
            .untilAsserted(() -> {
              HealthReport report = admin.cluster().health();
              assertEquals(List.of(), report.problems());
              assertEquals(
                  List.of(NoticeCode.NO_COMPLETE_BACKUP),
                  report.warnings().stream().map(HealthNotice::code).toList());
              assertEquals(0, report.missingReplicas());
            });
      }
      cli().succeed("mkdir", "/data/new"); // opening a session discovers the new metadata servers
    }
    try (Skerry admin = connect()) {
      for (int i = 0; i < FILES; i++) {
        assertArrayEquals(content(i), Contents.read(admin.files(), "/data/" + i));
      }
      assertArrayEquals(
          ByteBuffer.allocate(2 * half.length).put(half).put(half).array(),
          Contents.read(admin.files(), "/data/open"));
      Contents.write(admin.files(), "/data/later", half);
    }
  }

  private void grow(Skerry admin) throws IOException {
    assertTrue(
        cli().run(List.of("namespace", "set", "data", "replicas=3")).err().contains("add nodes"));
    assertTrue(
        cli()
            .run(List.of("namespace", "create", "wide", "--replicas=3"))
            .err()
            .contains("add nodes"));
    for (String name : List.of("s2", "s3", "m2", "m3")) {
      join(name);
    }
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() ->
            admin.cluster().describe().groups().stream().allMatch(it -> it.members().size() == 3));
    await()
        .atMost(TIMEOUT)
        .until(() -> admin.cluster().namespace("data").get(NamespaceSetting.REPLICAS) == 3);
    Contents.write(admin.files(), "/data/during", content(FILES));
  }

  @Test
  void resumesAnInterruptedFirstStartAndKeepsItsDataAndAddress() throws Exception {
    open(onPort(0)).close();
    LocalGateway gateway = new LocalGateway(new LocalLayout(dir()));
    int s3Port = gateway.configure().listen().port();
    String endpoint = "https://127.0.0.1:" + s3Port;
    S3Client s3;
    try (StandaloneServer server = open(STORED)) {
      try (ServerSocket _ = new ServerSocket(s3Port, 1, InetAddress.getLoopbackAddress())) {
        server.start();
        assertTrue(server.gatewayStatus().getFirst().contains("cannot start"));
      }
      assertTrue(cli().succeed("namespace", "create", "more").contains("one replica"));
      await().atMost(TIMEOUT).until(() -> cli().succeed("s3", "key", "create").contains(endpoint));
      s3 = TestGateway.client(cli().succeed("s3", "key", "create"));
      s3.createBucket(it -> it.bucket("docs"));
      revokeGateway();
      try (Skerry admin = connect()) {
        Contents.write(admin.files(), "/more/file", content(FILES));
      }
    }
    assertImpostorReceivesNothing(s3, endpoint);
    String health = cli().run(List.of("health", "--json", "--timeout", "1")).out();
    assertTrue(health.contains("\"code\":\"cluster-unreachable\""), health);
    try (StandaloneServer server = open(STORED);
        Skerry admin = connect()) {
      server.start();
      assertArrayEquals(content(FILES), Contents.read(admin.files(), "/more/file"));
      assertEquals("S3 endpoint: " + endpoint, server.gatewayStatus().getFirst());
      assertTrue(server.gatewayStatus().get(2).startsWith("Console: https://127.0.0.1:"));
      s3.headBucket(it -> it.bucket("docs")); // it keeps its certificate
      revokeGateway(); // it has a new identity
    }
  }

  private void assertImpostorReceivesNothing(S3Client s3, String endpoint) throws IOException {
    try (Impostor impostor = new Impostor(URI.create(endpoint), home.resolve("impostor"))) {
      assertThrows(
          SdkClientException.class,
          () -> s3.putObject(it -> it.bucket("docs").key("a"), RequestBody.fromString("secret")));
      assertEquals(List.of(), impostor.requests());
    }
  }

  @Test
  void p2ARestoredDirectoryReusesNoVersionAndAClientReportsTheRollback() throws Exception {
    Files.writeString(home.resolve("text"), "text");
    try (StandaloneServer server = open(onPort(0))) {
      server.start();
      cli().succeed("put", "text", "/data/f");
      cli().succeed("user", "create", "bob");
      cli().succeed("namespace", "grant", "data", "user:bob", "owner");
    }
    Directories.copy(dir(), home.resolve("copy"));
    String seen;
    try (StandaloneServer server = open(STORED)) {
      server.start();
      assertFalse(cli().run(List.of("health")).out().contains("rollback"), "only a restart");
      cli().succeed("put", "-f", "text", "/data/f");
      seen = cli().succeed("stat", "--format=%V", "/data/f");
      cli().succeed("namespace", "grant", "data", "user:bob", "reader");
      cli().succeed("user", "revoke", "bob");
    }
    Files.move(dir(), home.resolve("lost"));
    Files.move(home.resolve("copy"), dir());

    try (StandaloneServer server = open(STORED)) {
      server.start();
      cli().succeed("put", "-f", "text", "/data/f");
      assertEquals(
          1, cli().run(List.of("put", "-f", "--if-version", seen, "text", "/data/f")).exitCode());

      String health = cli().run(List.of("health")).out();
      assertTrue(health.contains("garbage collection is paused"), health);
      // The client's report has repeated the withdrawals.
      String namespace = cli().succeed("namespace", "show", "data");
      assertTrue(namespace.matches("(?s).*bob\\W+reader.*"), namespace);
      String users = cli().succeed("user", "list");
      // Bob was never active, so the only time in his row is that of the revocation.
      assertTrue(users.lines().anyMatch(it -> it.matches("bob .*\\dT\\d.*")), users);
      cli().succeed("rollback", "acknowledge");
      await()
          .atMost(TIMEOUT)
          .until(() -> cli().run(List.of("health")).out().contains("status: ok"));
    }
  }

  private void revokeGateway() throws IOException {
    try (Skerry admin = connect()) {
      Credentials credentials = admin.cluster().credentials();
      List<CredentialStatus> gateways =
          credentials.listAll(CredentialKind.DEVICE).stream()
              .filter(it -> it.role() == Role.GATEWAY)
              .toList();
      assertEquals(2, gateways.size(), "one each for S3 and the console: " + gateways);
      for (CredentialStatus gateway : gateways) {
        var _ = credentials.revoke(CredentialKind.DEVICE, gateway.id());
      }
    }
  }

  private void join(String name) throws IOException {
    boolean metadata = name.startsWith("m");
    String role = metadata ? "metadata" : "storage";
    cli()
        .succeed(
            "join",
            cli().succeed("token", "create", role, name, "--site", "a"),
            "--dir=" + name,
            "--port=" + ports.next(),
            "--join-port=" + ports.next(),
            "--status-port=" + ports.next(),
            "--master-key=" + dir().resolve("keys/master.key"));
    InProcessServer server = new InProcessServer(home.resolve(name + "/conf/" + role + ".yaml"));
    server.start(ServerRole.of(role));
    joined.add(server);
  }

  /// Returns test data whose size grows with `number`, from inline files to many blocks.
  private static byte[] content(int number) {
    return Contents.of(number, 1 + number * number * 1_000);
  }

  private Path dir() {
    return home.resolve(".skerry");
  }

  private CliRun cli() throws IOException {
    new LocalClusterFile(dir()).trust(new ProcessEnvironment(Map.of(), home, home));
    return new CliRun(home);
  }

  private Skerry connect() {
    return Skerry.connect(new LocalClusterFile(dir()).profile().clientConfig(Optional.empty()));
  }

  private static Options onPort(int port) {
    return new Options(Optional.empty(), Optional.of(port), Optional.empty(), false);
  }

  private StandaloneServer open(Options options) throws IOException {
    return new StandaloneServer(new LocalLayout(dir()), options, failures::add);
  }
}
