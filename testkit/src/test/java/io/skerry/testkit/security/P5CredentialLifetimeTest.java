package io.skerry.testkit.security;

import static io.skerry.testkit.security.TestCredentials.TIMEOUT;
import static io.skerry.testkit.security.TestCredentials.assertRefused;
import static io.skerry.testkit.security.TestCredentials.connect;
import static io.skerry.testkit.security.TestCredentials.deviceId;
import static io.skerry.testkit.security.TestCredentials.join;
import static io.skerry.testkit.security.TestCredentials.newKey;
import static io.skerry.testkit.security.TestCredentials.sign;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.s3.Gateway;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// P5: S3 keys, devices and share links survive key rotations and a restore, and nothing unlisted
/// does.
@Tag("e2e")
class P5CredentialLifetimeTest {
  @TempDir Path directory;

  @Test
  void keysAndDevicesSurviveRotationsAndRestore() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(new ClusterSpec(1, 0, 1, "192m"), directory.resolve("cluster"));
        Skerry admin =
            Skerry.connect(
                ClientConfig.ofIdentity(cluster.identity("admin"), cluster.metadataServers()))) {
      cluster.addStorageNode();
      cluster.awaitStorageNodesUp(1);
      ClientConfig device = join(cluster, Role.USER, "alice", directory);
      try (Skerry alice = Skerry.connect(device);
          Skerry client = Skerry.connect(join(cluster, Role.GATEWAY, "s3", directory));
          Skerry web = Skerry.connect(join(cluster, Role.GATEWAY, "console", directory))) {
        Gateway gateway = client.files().extension(Gateway.class);
        NewS3Key key = newKey(alice, TokenScope.FULL);
        assertBucketNamespaceIsUsable(admin, gateway, key);

        CliRun cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
        assertRevokedGatewayLosesAccessAndEndpoint(cluster, cli, key);

        ConsoleGateway console = web.files().extension(ConsoleGateway.class);
        String link = newLink(console, alice);
        rotateMasterKey(cli, admin);
        rotateMacSecret(admin);
        try (Skerry signer = connect(gateway, key)) {
          rotateCa(admin, List.of(admin, alice, client, web));
          await()
              .atMost(TIMEOUT)
              .ignoreExceptions()
              .until(() -> signer.files().stat("/s3/b").size() > 0);
        }
        assertEquals(deviceId(device), currentDevice(alice), "renewal must keep the device");

        assertLinkWorks(console, link);
        Path backup = directory.resolve("backup");
        admin.cluster().backups().create(backup, Duration.ofHours(1));
        NewS3Key laterKey = newKey(alice, TokenScope.FULL);
        ClientConfig laterDevice = join(cluster, Role.USER, "alice", directory);
        cluster.restoreMetadataForReview(backup);
        assertRefused(ErrorCode.SUSPENDED, () -> gateway.authenticate(sign(key)));
        review(cluster, device);

        assertEquals("alice", gateway.authenticate(sign(key)).user());
        assertEquals(deviceId(device), currentDevice(alice));
        assertRefused(ErrorCode.NOT_FOUND, () -> gateway.authenticate(sign(laterKey)));
        assertLinkWorks(console, link);
        try (Skerry unlisted = Skerry.connect(laterDevice)) {
          String reason =
              assertRefused(ErrorCode.UNAUTHENTICATED, () -> unlisted.files().stat("/s3/b"));
          assertTrue(reason.contains("joined after the backup"), reason);
        }
      }
    }
  }

  /// Without a store, nothing tells the restored cluster what was withdrawn after the backup.
  private void review(LocalCluster cluster, ClientConfig device) throws IOException {
    CliRun cli = CliRun.of(cluster, directory.resolve("review"), List.of("restorer"));
    try (Skerry alice = Skerry.connect(device)) {
      String reason = assertRefused(ErrorCode.SUSPENDED, () -> alice.files().stat("/s3/b"));
      assertTrue(reason.contains("skerry user review"), reason);
    }
    String unconfirmed = cli.run(List.of("user", "review")).toString();
    assertTrue(unconfirmed.contains("end the review with --yes"), unconfirmed);
    assertTrue(cli.succeed("user", "review", "--yes").contains(deviceId(device)));
  }

  /// Returns the secret of a link to a file.
  private static String newLink(ConsoleGateway console, Skerry owner) throws SkerryException {
    assertRefused(
        ErrorCode.NOT_SUPPORTED, () -> owner.files().shares().createLink("/s3/b", TIMEOUT, "", ""));
    console.register("https://console.example");
    String url = owner.files().shares().createLink("/s3/b", Duration.ZERO, "", "").url();
    return url.substring(url.lastIndexOf('/') + 1);
  }

  private static void assertLinkWorks(ConsoleGateway console, String secret) throws IOException {
    ConsoleGateway.OpenLink link = console.openLink(secret);
    try (Skerry visitor = link.client()) {
      assertEquals(300_000, Contents.read(visitor.files(), link.path()).length);
    }
  }

  /// The cluster has one storage node, so writing proves that the replica count fits it.
  private static void assertBucketNamespaceIsUsable(Skerry admin, Gateway gateway, NewS3Key key)
      throws IOException {
    try (Skerry signer = connect(gateway, key)) {
      Contents.write(signer.files(), "/s3/b", Contents.of(1, 300_000));
    }
    admin.files().setMode("/s3", 0755);
    String reason =
        assertThrows(SkerryException.class, () -> gateway.register("http://a")).toString();
    assertTrue(reason.contains("skerry chmod 1777 /s3"), reason);
    admin.files().setMode("/s3", 01777);
    gateway.register("http://a");
  }

  private void assertRevokedGatewayLosesAccessAndEndpoint(
      LocalCluster cluster, CliRun cli, NewS3Key key) throws IOException {
    ClientConfig second = join(cluster, Role.GATEWAY, "s3", directory);
    try (Skerry stolen = Skerry.connect(second)) {
      Gateway revoked = stolen.files().extension(Gateway.class);
      revoked.register("https://second.example");
      assertTrue(cli.succeed("s3", "key", "create").endsWith("url = https://second.example"));

      cli.succeed("device", "revoke", deviceId(second));

      assertTrue(
          cli.succeed("s3", "key", "create", "--json").contains("\"endpoint\":\"http://a\""));
      assertRefused(ErrorCode.UNAUTHENTICATED, () -> revoked.authenticate(sign(key)));
      assertRefused(ErrorCode.UNAUTHENTICATED, revoked::listBuckets);
    }
  }

  /// Also drops the previous master key, so that a secret that was not rewrapped is lost.
  private void rotateMasterKey(CliRun cli, Skerry admin) throws IOException {
    String file = directory.resolve("cluster/keys/master.key").toString();
    cli.succeed("key", "add", file);
    Path saved = Files.copy(Path.of(file), directory.resolve("saved.key"));
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> admin.cluster().keys().rotateMaster(saved) != null);
    await()
        .atMost(TIMEOUT)
        .until(() -> cli.run(List.of("key", "drop", "--yes", file)).exitCode() == 0);
  }

  private static void rotateMacSecret(Skerry admin) throws SkerryException {
    Keys keys = admin.cluster().keys();
    keys.rotateMac(Duration.ofHours(1));
    await().atMost(TIMEOUT).until(() -> keys.mac().retiresAt().isPresent());
    keys.awaitMacRetirement(keys.retireMac(/* force= */ true), _ -> {});
  }

  private static void rotateCa(Skerry admin, List<Skerry> clients) throws SkerryException {
    Keys keys = admin.cluster().keys();
    List<String> connected = List.of("admin", "alice", "gateway/s3", "gateway/console");
    List<String> pending = keys.rotateCa(Duration.ofHours(1)).pendingUsers();
    assertTrue(pending.containsAll(List.of("gateway/s3", "gateway/console")), pending::toString);
    await()
        .atMost(TIMEOUT)
        .until(() -> {
          for (Skerry client : clients) {
            client.cluster().whoAmI();
          }
          return connected.stream().noneMatch(keys.ca().pendingUsers()::contains);
        });
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> keys.retireCa(/* force= */ false) != null);
  }

  private static String currentDevice(Skerry client) throws SkerryException {
    return client.cluster().credentials().list(CredentialKind.DEVICE, "").stream()
        .filter(CredentialStatus::current)
        .map(CredentialStatus::id)
        .collect(Collectors.joining());
  }
}
