package io.skerry.testkit.csi;

import static io.skerry.testkit.csi.TestDriver.SIZE;
import static io.skerry.testkit.csi.TestDriver.TIMEOUT;
import static io.skerry.testkit.csi.TestDriver.assertFails;
import static io.skerry.testkit.csi.TestDriver.attachment;
import static io.skerry.testkit.csi.TestDriver.capability;
import static io.skerry.testkit.csi.TestDriver.data;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.grpc.Status.Code;
import io.skerry.client.FileAttributes.SetMode;
import io.skerry.client.FileSystem;
import io.skerry.client.PosixUser;
import io.skerry.client.Skerry;
import io.skerry.client.admin.Clients;
import io.skerry.client.admin.ClusterLoad;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.WorkloadTrust;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.Scopes;
import io.skerry.csi.DriverCredential;
import io.skerry.csi.v1.CreateSnapshotRequest;
import io.skerry.csi.v1.VolumeCapability;
import io.skerry.csi.v1.VolumeCapability.AccessMode.Mode;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.Sha256;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.types.TokenScope.Privilege;
import io.skerry.proto.types.WorkloadClaims;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.WorkloadAddress;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: a hostile node reaches only the volumes that are attached to it, and a controller only its
/// namespace. `P5DirectoryScopeTest` and `P5ScopedCallsTest` cover access by inode ID.
@ExtendWith(SharedCluster.class)
class P5VolumeCredentialTest {
  private static final PosixUser ROOT = new PosixUser(0, 0, List.of());
  private static final byte[] CONTENT = Contents.of(1, 10);

  @TempDir Path directory;

  private record Node(String name, ECKey key) {
    static Node create() throws JOSEException {
      return named(UUID.randomUUID().toString());
    }

    static Node named(String name) throws JOSEException {
      return new Node(name, new ECKeyGenerator(Curve.P_256).generate());
    }

    String id() {
      return name + '/' + key.getX() + '.' + key.getY();
    }

    Skerry connect(String volume, Map<String, String> context) throws Exception {
      String address = Objects.requireNonNull(context.get("address"));
      var claims =
          new JWTClaimsSet.Builder()
              .issuer("skerry-csi")
              .subject(id())
              .audience(Sha256.hex(WorkloadAddress.parse(address).cluster() + ' ' + volume))
              .expirationTime(Date.from(Instant.now().plus(Duration.ofHours(1))));
      var token = new SignedJWT(new JWSHeader(JWSAlgorithm.ES256), claims.build());
      token.sign(new ECDSASigner(key));
      return Skerry.connect(
          ClientConfig.ofToken(WorkloadLogin.login(address, token.serialize(), TIMEOUT)));
    }
  }

  private static void assertRefused(Executable... calls) {
    Set<ErrorCode> refusals =
        Set.of(
            ErrorCode.PERMISSION_DENIED,
            ErrorCode.NOT_PERMITTED,
            ErrorCode.ROLE_REFUSED,
            ErrorCode.TOKEN_REFUSED);
    for (int i = 0; i < calls.length; i++) {
      SkerryException e = assertThrows(SkerryException.class, calls[i], "call " + i);
      assertTrue(refusals.contains(e.errorCode()), "call " + i + ": " + e.errorCode() + " " + e);
    }
  }

  private static CredentialStatus bind(Skerry client, String user, TokenScope scope, String jwks)
      throws SkerryException {
    var claims = new WorkloadClaims("https://127.0.0.1:1", "", UUID.randomUUID().toString());
    return client
        .cluster()
        .credentials()
        .bindWorkload(user, "", scope, new WorkloadTrust(claims, jwks, ""));
  }

  private static String jwks() throws JOSEException {
    return "{\"keys\":[" + Node.create().key().toPublicJWK() + "]}";
  }

  @Test
  void rootInAVolumeReachesNothingElse(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-node"), directory)) {
      Node node = Node.create();
      String id = driver.create("own");
      String otherId = driver.create("other");
      String secret = data(otherId) + "/secret";
      Contents.write(driver.files, secret, CONTENT);
      Contents.overwrite(driver.files, secret, new byte[1]);
      Contents.write(driver.files, secret + "-deleted", CONTENT);
      driver.files.snapshots().create("csi-node", "s");
      driver.files.delete(secret + "-deleted");
      Map<String, String> context = driver.attach(attachment(id, node.id()));
      assertEquals(context, driver.attach(attachment(id, node.id())));
      assertRefused(() -> node.connect(otherId, context), () -> Node.create().connect(id, context));

      try (Skerry client = node.connect(id, context)) {
        FileSystem root = client.files().impersonate(ROOT);
        String own = data(id);
        Contents.write(
            client.files().impersonate(new PosixUser(7, 8, List.of())), own + "/f", CONTENT);
        assertEquals(8, root.setOwner(own + "/f", Optional.of("9"), Optional.empty()).gid());
        root.createSymbolicLink(own + "/escape", secret);
        assertConfined(root, id, secret);
        TokenScope scope = new TokenScope(false, "csi-node", root.stat(own).inode());
        assertRefused(
            () -> client.files().watch(data(otherId)),
            () -> bind(client, "", scope.with(Privilege.ROOT), jwks()),
            () -> client.cluster().createAccessToken("", "", TIMEOUT, scope));
        assertEquals(1, client.cluster().credentials().list(CredentialKind.WORKLOAD, "").size());

        driver.detach(id, node.id());
        driver.detach(id, node.id());
        assertRefused(() -> node.connect(id, context));
        await()
            .atMost(TIMEOUT)
            .untilAsserted(() -> assertThrows(SkerryException.class, () -> root.stat(own)));
      }
    }
  }

  private static void assertConfined(FileSystem root, String id, String secret) throws IOException {
    String own = data(id);
    assertRefused(
        () -> root.open(secret),
        () -> root.open(own + "/escape"),
        () -> root.open(secret.replace("/volumes", "/.snapshots/s/volumes")),
        () -> root.open("/csi-node/.snapshots/@1"),
        () -> root.versions().list(secret),
        () -> root.createLink(own + "/link", secret),
        () -> root.cloneFile(secret, own + "/clone", 0644),
        () -> root.rename(own, own + "2", /* replace= */ false),
        () -> root.deleteTree(own),
        () -> root.setMode('/' + id, 0777),
        () -> root.attributes().remove('/' + id, "user.csi.source"),
        () -> root.quotas().set(own, 0, 0),
        () -> root.snapshots().create("csi-node", "mine"),
        () -> root.snapshots().delete("csi-node", "s"),
        () -> root.shares().add(own, "user:bob", NamespaceRole.READER, _ -> {}),
        () -> root.createSpecial(own + "/disk", FileType.BLOCK_DEVICE, 0666, 8L << 32),
        () -> root.list("/demo"));
    assertEquals(1, root.list("/csi-node/volumes").toList().size());
    assertFalse(root.trash().list("/csi-node").iterator().hasNext());
    assertEquals(
        ErrorCode.QUOTA_EXCEEDED,
        assertThrows(
                SkerryException.class,
                () -> Contents.write(root, own + "/large", Contents.of(1, (int) SIZE)))
            .errorCode());
  }

  @Test
  void controllerPassesOnOnlyItsOwnScope(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-own"), directory);
        Skerry alice = cluster.connect("alice");
        Skerry controller =
            Skerry.connect(
                ClientConfig.ofToken(
                    WorkloadLogin.login(
                        driver.credential.address(), driver.credential.token(), TIMEOUT)))) {
      TokenScope own = new TokenScope(false, "csi-own");
      TokenScope root = own.with(Privilege.ROOT);
      String foreign = bind(driver.admin, "csi-own", new TokenScope(false, "demo"), jwks()).id();
      assertRefused(
          () -> controller.files().impersonate(ROOT).list("/demo"),
          () -> bind(controller, "", new TokenScope(false, "demo").with(Privilege.ROOT), jwks()),
          () -> bind(controller, "", own.with(Privilege.PROVISIONER), jwks()),
          () -> bind(controller, "", own, jwks()),
          () -> bind(controller, "", root, ""),
          () -> bind(controller, "admin", root, jwks()),
          () -> controller.cluster().grantRole("csi-own", "user:alice", NamespaceRole.OWNER),
          () -> bind(alice, "", root, jwks()));
      for (Executable call :
          List.<Executable>of(
              () -> controller.cluster().credentials().revoke(CredentialKind.WORKLOAD, foreign),
              () -> alice.cluster().createAccessToken("", "", TIMEOUT, root),
              () -> alice.cluster().credentials().createS3Key("", "", TIMEOUT, root),
              () -> alice.cluster().createDeviceToken(Role.USER, "alice", "", TIMEOUT, root))) {
        assertThrows(SkerryException.class, call);
      }

      String id = driver.create("a");
      Node node = Node.create();
      Map<String, String> context = driver.attach(attachment(id, node.id()));
      var exclusive =
          attachment(id, Node.create().id())
              .setVolumeCapability(capability(Mode.SINGLE_NODE_WRITER));
      assertFails(Code.FAILED_PRECONDITION, () -> driver.attach(exclusive));
      driver.delete(id);
      driver.create("a");
      assertRefused(() -> node.connect(id, context));
      driver.attach(attachment(id, node.id()));
      driver.admin.cluster().revokeUser("csi-own");
      assertRefused(() -> node.connect(id, context));
      assertFails(Code.UNAUTHENTICATED, () -> driver.create("b"));
    }
  }

  @Test
  void reinstalledNodeReplacesItsEarlierKey(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-rekeyed"), directory)) {
      String id = driver.create("a");
      Node first = Node.named("worker");
      Node second = Node.named("worker");
      VolumeCapability once = capability(Mode.SINGLE_NODE_WRITER);
      Map<String, String> context =
          driver.attach(attachment(id, first.id()).setVolumeCapability(once));
      driver.attach(attachment(id, second.id()).setVolumeCapability(once));
      assertRefused(() -> first.connect(id, context));
      driver.detach(id, Node.named("worker").id());
      assertRefused(() -> second.connect(id, context));
      driver.attach(attachment(id, Node.create().id()).setVolumeCapability(once));

      // Two Kubernetes clusters with equal node names share a static volume.
      String path = data(id);
      driver.attach(attachment(path, first.id()));
      driver.attach(attachment(path, second.id()));
      driver.detach(path, second.id());
      first.connect(path, context).close();
    }
  }

  @Test
  void userOfTheNamespaceCannotSubstituteDirectories(LocalCluster cluster) throws Exception {
    NamespaceSpec open =
        TestNamespaces.withoutSnapshots("csi-open")
            .withMode(0777)
            .withDefaultRole(NamespaceRole.WRITER);
    try (TestDriver driver = new TestDriver(cluster, open, directory);
        Skerry alice = cluster.connect("alice")) {
      String id = driver.create("a");
      Contents.write(driver.files, data(driver.create("victim")) + "/secret", CONTENT);
      FileSystem files = alice.files();
      files.rename("/csi-open/volumes", "/csi-open/moved", /* replace= */ false);
      files.createDirectories(data(id), 0777);
      files.attributes().set('/' + id, "user.csi.source", new byte[0], SetMode.ANY);
      assertFails(Code.PERMISSION_DENIED, () -> driver.attach(attachment(id, Node.create().id())));
      assertFails(Code.PERMISSION_DENIED, () -> driver.create("b"));

      files.deleteTree(data(id));
      files.createSymbolicLink(data(id), "../../moved/victim/data");
      var copy = CreateSnapshotRequest.newBuilder().setName("s").setSourceVolumeId(id).build();
      assertFails(Code.PERMISSION_DENIED, () -> driver.controller.createSnapshot(copy));
      assertEquals(List.of(), driver.files.snapshots().list("csi-open"));
    }
  }

  @Test
  void eachVolumeCountsAsAUser(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-fair"), directory)) {
      Node node = Node.create();
      String id = driver.create("a");
      String user = "csi-fair (volume csi-fair:" + driver.files.stat(data(id)).inode() + ')';
      Clients clients = driver.admin.cluster().clients();
      try (Skerry client = node.connect(id, driver.attach(attachment(id, node.id())))) {
        FileSystem root = client.files().impersonate(ROOT);
        await()
            .atMost(TIMEOUT)
            .until(() -> {
              Contents.write(root, data(id) + "/f", Contents.of(1, 100_000));
              root.delete(data(id) + "/f");
              return clients.load(1_000).users().stream()
                  .filter(it -> it.name().equals(user))
                  .map(ClusterLoad.Named::rates)
                  .anyMatch(it -> it.operationsPerSecond() > 0 && it.writtenBytesPerSecond() > 0);
            });
        assertTrue(clients.list().stream().anyMatch(it -> it.client().user().equals(user)));
      }
    }
  }

  @Test
  void staticVolumeNeedsACredentialForItsDirectory(LocalCluster cluster) throws Exception {
    try (TestDriver driver = new TestDriver(cluster, NamespaceSpec.of("csi-static"), directory)) {
      Node node = Node.create();
      driver.admin.cluster().createNamespace(NamespaceSpec.of("csi-team"));
      String path = "/csi-team/private/models";
      driver.files.createDirectories(path, 0700);
      Contents.write(driver.files, path + "/model", CONTENT);
      assertFails(Code.PERMISSION_DENIED, () -> driver.attach(attachment(path, node.id())));

      TokenScope scope = Scopes.of(driver.files, path, /* readOnly= */ true);
      var secrets =
          Map.of(
              "credential",
              DriverCredential.create(driver.admin.cluster(), "csi-static", scope).text());
      assertFails(
          Code.PERMISSION_DENIED,
          () -> driver.attach(attachment("/csi-team", node.id()).putAllSecrets(secrets)));
      Map<String, String> context =
          driver.attach(attachment(path, node.id()).putAllSecrets(secrets));
      try (Skerry client = node.connect(path, context)) {
        FileSystem root = client.files().impersonate(ROOT);
        assertArrayEquals(CONTENT, Contents.read(root, path + "/model"));
        assertRefused(() -> root.delete(path + "/model"));
      }

      String link = data(driver.create("a")) + "/link";
      driver.files.createSymbolicLink(link, "../..");
      for (String redirected : List.of(link, link + "/a")) {
        assertFails(Code.INVALID_ARGUMENT, () -> driver.attach(attachment(redirected, node.id())));
      }
    }
  }
}
