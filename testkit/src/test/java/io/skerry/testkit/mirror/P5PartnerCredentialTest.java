package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.CredentialStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.NewS3Key;
import io.skerry.client.auth.DeviceLogin;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.auth.JoinKey;
import io.skerry.client.auth.JoinedIdentity;
import io.skerry.client.auth.Login;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.auth.WorkloadLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.transport.JoinCall;
import io.skerry.client.internal.transport.PartnerCall;
import io.skerry.client.spi.Scopes;
import io.skerry.csi.DriverCredential;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PartnerSite;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.testkit.mirror.TwoSites.Site;
import io.skerry.testkit.s3.TestGateway;
import io.skerry.testkit.security.TestIssuer;
import io.skerry.testkit.signon.MockProvider;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import io.skerry.transport.security.TrustBundle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;

/// P5: a mirror partner accepts credentials for the mirrored namespaces only, until they are
/// revoked.
@Tag("e2e")
class P5PartnerCredentialTest {
  private static final Duration TIMEOUT = TwoSites.TIMEOUT;

  private static TwoSites sites;

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory);
    openNamespace(sites.b(), "own");
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  @Test
  void deviceIsAnOrdinaryUserInTheMirroredNamespacesOnly() throws Exception {
    MutualTls laptop = join(sites.a().admin(), Role.ADMIN, "admin");
    MutualTls monitor = join(sites.a().admin(), Role.OPERATOR, "bob");
    TwoSites.runOnce(mirror("plans"));
    NewAccessToken local = admin(sites.b()).createAccessToken("admin", "", TIMEOUT);

    try (Skerry guest = connect(login(laptop, sites.b()))) {
      assertTrue(guest.files().stat("/plans").isDirectory());
      assertConfined(guest);
      assertFails(ErrorCode.ROLE_REFUSED, () -> guest.cluster().createUser("eve", 0, List.of()));
      assertFails(
          ErrorCode.PERMISSION_DENIED,
          () -> guest.cluster().grantRole("own", "everybody", NamespaceRole.NONE));
      assertFails(
          ErrorCode.NOT_FOUND,
          () -> guest.cluster().credentials().revoke(CredentialKind.TOKEN, local.status().id()));

      String token = guest.cluster().createAccessToken("", "", TIMEOUT).text();
      try (Skerry job = connect(TokenLogin.login(token, TIMEOUT));
          Skerry phone = connect(sites.b(), join(guest, Role.USER, "admin"))) {
        assertConfined(job);
        assertConfined(phone);
      }
    }
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login(monitor, sites.b()));
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login(laptop, sites.a()));
    var thief = new MutualTls(JoinKey.create().pair().getPrivate(), laptop.chain(), laptop.trust());
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login(thief, sites.b()));
    JoinToken address = PartnerCall.address(site(sites.b()), id(laptop));
    var otherKey = JoinCall.forDevice(address, JoinKey.create().pair(), TIMEOUT.toMillis());
    assertFails(ErrorCode.TOKEN_REFUSED, otherKey::execute);
  }

  private static void assertConfined(Skerry client) throws IOException {
    assertFails(ErrorCode.PERMISSION_DENIED, () -> client.files().stat("/own"));
    List<String> names = client.cluster().namespaces().stream().map(it -> it.name()).toList();
    assertTrue(names.contains("plans") && !names.contains("own"), names::toString);
  }

  @Test
  void tokenKeepsItsDirectoryUnderAnotherUserNameUntilItIsRevoked() throws Exception {
    admin(sites.a()).createUser("carol", 0, List.of());
    admin(sites.b()).createUser("carol", 0, List.of());
    Path link = mirror("jobs");
    var files = sites.a().admin().files();
    files.createDirectory("/jobs/before", 0755);
    files.createDirectory("/jobs/input", 0755);
    TokenScope scope = Scopes.of(files, "/jobs/input", true);
    NewAccessToken token =
        admin(sites.a()).createAccessToken("carol", "", Duration.ofHours(1), scope);
    TwoSites.runOnce(link);

    try (Skerry job = connect(TokenLogin.login(token.text(), site(sites.b()), TIMEOUT))) {
      assertEquals("carol.a", job.cluster().whoAmI().name());
      assertTrue(job.files().stat("/jobs/input").isDirectory());
      assertThrows(SkerryException.class, () -> job.files().stat("/jobs/before"));

      admin(sites.a()).credentials().revoke(CredentialKind.TOKEN, token.status().id());
      TwoSites.runOnce(link);
      assertFails(ErrorCode.UNAUTHENTICATED, () -> job.cluster().whoAmI());
    }
  }

  @Test
  void volumesAreMirroredButTheDriversCredentialIsNot() throws Exception {
    Path link = mirror("claims");
    var files = sites.a().admin().files();
    files.createDirectories("/claims/volumes/a/data", 0777);
    files.quotas().set("/claims/volumes/a/data", 1 << 20, 0);
    var driver = DriverCredential.create(admin(sites.a()), "csi", new TokenScope(false, "claims"));
    TwoSites.runOnce(link);

    assertEquals(1 << 20, sites.b().admin().files().space("/claims/volumes/a/data").quotaBytes());
    WorkloadLogin login = WorkloadLogin.login(driver.address(), driver.token(), TIMEOUT);
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login.at(site(sites.b()), TIMEOUT));
  }

  @Test
  void s3KeyReadsAtTheReplicaAndWritesOnceItIsPromoted() throws Exception {
    try (TestGateway atA = TestGateway.http(sites.a().cluster());
        TestGateway atB = TestGateway.http(sites.b().cluster())) {
      NewS3Key key = atA.newKey("alice");
      String bucket = TestGateway.newBucket(atA.client(key));
      put(atA.client(key), bucket, "old");
      Path link =
          sites.pair(sites.a(), sites.b(), "s3", MirrorPairing.Mode.PUSH).directory().path();
      TwoSites.runOnce(link);

      S3Client s3 = atB.client(key);
      assertEquals("old", s3.getObjectAsBytes(it -> it.bucket(bucket).key("old")).asUtf8String());
      String refusal =
          TestGateway.assertError("AccessDenied", () -> put(s3, bucket, "new")).getMessage();
      assertTrue(String.valueOf(refusal).contains(atA.endpoint().toString()), refusal);

      TwoSites.at(sites.b(), link).failover(false);
      put(s3, bucket, "new");
      put(s3, TestGateway.newBucket(s3), "new");
    }
  }

  @Test
  void linksFollowSavesAndRecreatedDirectoriesAtThePartner() throws Exception {
    try (Skerry consoleA = console(sites.a());
        Skerry consoleB = console(sites.b());
        Skerry alice = sites.a().cluster().connect("alice")) {
      consoleA.files().extension(ConsoleGateway.class).register("https://a.example");
      Path link = mirror("press");
      FileSystem files = alice.files();
      files.createDirectory("/press/kit", 0755);
      files.createDirectory("/press/drafts", 0755);
      for (String name : List.of("kit/logo", "kit/private", "drafts/note")) {
        Contents.write(files, "/press/" + name, new byte[1]);
      }
      files.setMode("/press/kit/private", 0600);
      Duration ttl = TIMEOUT.multipliedBy(10);
      String folder = files.shares().createLink("/press/kit", ttl, "", "").url();
      String file = files.shares().createLink("/press/drafts/note", ttl, "", "").url();
      TwoSites.runOnce(link);
      files.rename("/press/drafts/note", "/press/note", false);
      files.removeDirectory("/press/drafts");
      Contents.write(files, "/press/note.tmp", new byte[2]);
      files.rename("/press/note.tmp", "/press/note", true);
      TwoSites.runOnce(link);
      // The failover must create this directory again.
      admin(sites.b()).mirrors().acquire("press", sites.b().link("press").id());
      sites.b().admin().files().rename("/press/kit", "/press/held", false);
      TwoSites.at(sites.b(), link).failover(false);

      ConsoleGateway atB = consoleB.files().extension(ConsoleGateway.class);
      ConsoleGateway.OpenLink kit = atB.openLink(folder.substring(folder.lastIndexOf('/') + 1));
      ConsoleGateway.OpenLink note = atB.openLink(file.substring(file.lastIndexOf('/') + 1));
      try (Skerry visitor = kit.client();
          Skerry reader = note.client()) {
        assertEquals(
            List.of("logo"),
            visitor.files().list(kit.path()).toList().stream().map(FileStatus::name).toList());
        assertEquals(2, Contents.read(reader.files(), note.path()).length);
      }
    }
  }

  @Test
  void providerAccountKeepsItsSessionLinkAndBindingAndSignsInAtThePartner(@TempDir Path pod)
      throws Exception {
    try (MockProvider provider = new MockProvider();
        Skerry consoleA = console(sites.a());
        Skerry consoleB = console(sites.b())) {
      ConsoleGateway atA = consoleA.files().extension(ConsoleGateway.class);
      ConsoleGateway atB = consoleB.files().extension(ConsoleGateway.class);
      atA.register("https://a.example");
      provider.configure(admin(sites.a()));
      provider.setPerson("erin", "staff");
      String session = signIn(provider, atA, "erin");
      Path link = mirror("photos");
      String url;
      try (Skerry erin = atA.connect(session).client()) {
        erin.files().createDirectory("/photos/trip", 0755);
        url =
            erin.files()
                .shares()
                .createLink("/photos/trip", TIMEOUT.multipliedBy(10), "", "")
                .url();
      }
      TestIssuer issuer = new TestIssuer();
      String address =
          issuer.bind(admin(sites.a()), "erin", TokenScope.FULL).workload().orElseThrow().address();
      Path token = Files.writeString(pod.resolve("token"), issuer.token());
      TwoSites.runOnce(link);
      assertFalse(warnsAboutProvider(sites.b()));
      TwoSites.at(sites.b(), link).failover(false);
      assertTrue(warnsAboutProvider(sites.b()));

      ConsoleGateway.OpenLink shared = atB.openLink(url.substring(url.lastIndexOf('/') + 1));
      try (Skerry visitor = shared.client();
          Skerry erin = atB.connect(session).client();
          Skerry job = connect(WorkloadLogin.login(address, token, site(sites.b()), TIMEOUT))) {
        erin.files().createDirectory("/photos/trip/monday", 0755);
        job.files().createDirectory("/photos/trip/tuesday", 0755);
        assertTrue(visitor.files().stat(shared.path() + "/tuesday").isDirectory());
      }
      provider.configure(admin(sites.b()));
      try (Skerry erin = atB.connect(signIn(provider, atB, "erin")).client()) {
        assertEquals("erin", erin.cluster().whoAmI().name());
        assertTrue(erin.files().stat("/photos/trip").isDirectory());
        assertFails(ErrorCode.PERMISSION_DENIED, () -> erin.files().stat("/own"));
      }
      assertFalse(warnsAboutProvider(sites.b()));
      admin(sites.a()).deleteUser("erin");
      admin(sites.b()).deleteUser("erin");
    }
  }

  private static boolean warnsAboutProvider(Site site) throws IOException {
    return admin(site).health().warnings().stream()
        .anyMatch(it -> it.code() == NoticeCode.PROVIDER_ACCOUNTS_UNCONFIRMED);
  }

  private static Skerry console(Site site) throws IOException {
    return Skerry.connect(
        GatewayIdentity.obtain(
            site.cluster().config("admin", "a"), site.cluster().identity("console")));
  }

  private static String signIn(MockProvider provider, ConsoleGateway console, String person)
      throws IOException {
    String redirect = "https://files.example/login/callback";
    ConsoleGateway.Authorization start = console.beginSignIn(redirect).orElseThrow();
    return console.finishSignIn(
        redirect, provider.code(start.url(), person), start.verifier(), "test");
  }

  private static void put(S3Client s3, String bucket, String name) {
    s3.putObject(it -> it.bucket(bucket).key(name), RequestBody.fromString(name));
  }

  @Test
  void revocationsOfBothSitesSurviveAFailback() throws Exception {
    MutualTls lostAtA = join(sites.a().admin(), Role.USER, "bob");
    MutualTls lostAtB = join(sites.a().admin(), Role.USER, "bob");
    Path link = mirror("ledger");
    TwoSites.runOnce(link);
    assertEquals(
        List.of(),
        admin(sites.b()).credentials().revoke(CredentialKind.DEVICE, id(lostAtB)).mirrorWarnings());
    TwoSites.runOnce(link);
    assertFails(
        ErrorCode.NOT_FOUND,
        () -> admin(sites.a()).credentials().previewRevocation(CredentialKind.DEVICE, id(lostAtB)));
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login(lostAtB, sites.b()));

    TwoSites.at(sites.b(), link).failover(false);
    admin(sites.a()).credentials().revoke(CredentialKind.DEVICE, id(lostAtA));
    assertEquals("bob", login(lostAtA, sites.b()).user());
    TwoSites.at(sites.a(), link).failback();
    TwoSites.at(sites.b(), link).failback();
    TwoSites.runOnce(link);

    List<String> devices =
        admin(sites.a()).credentials().list(CredentialKind.DEVICE, "bob").stream()
            .map(CredentialStatus::id)
            .toList();
    assertFalse(devices.contains(id(lostAtA)) || devices.contains(id(lostAtB)), devices::toString);
    assertFails(ErrorCode.TOKEN_REFUSED, () -> login(lostAtA, sites.b()));
  }

  @Test
  void newHomeGetsTheDevicesThroughThePartnerAndAdoptsThem() throws Exception {
    MutualTls laptop = join(sites.a().admin(), Role.USER, "alice");
    Path lost = mirror("data");
    TwoSites.runOnce(lost);
    TwoSites.at(sites.b(), lost).failover(false);
    assertFails(
        ErrorCode.NOT_PERMITTED, () -> admin(sites.b()).mirroredAccess().adoptAccounts("a"));
    admin(sites.b()).mirrors().delete("data", sites.b().link("data").id());
    Site home = sites.addEmptySite("a2");
    openNamespace(home, "own");
    Path link = sites.pair(sites.b(), home, "data", MirrorPairing.Mode.PUSH).directory().path();
    TwoSites.runOnce(link);
    assertFails(ErrorCode.NOT_PERMITTED, () -> admin(home).mirroredAccess().adoptAccounts("a"));
    TwoSites.at(sites.b(), link).switchover();

    admin(home).createUser("dave", 0, List.of());
    try (Skerry alice = connect(login(laptop, home));
        Skerry dave = connect(home, join(home.admin(), Role.USER, "dave"))) {
      alice.files().createDirectory("/data/alice", 0755);
      assertFails(ErrorCode.PERMISSION_DENIED, () -> alice.files().stat("/own"));
      assertFails(
          ErrorCode.PERMISSION_DENIED, () -> dave.files().createDirectory("/data/dave", 0755));

      assertTrue(admin(home).mirroredAccess().adoptAccounts("a").contains("alice"));
      TwoSites.runOnce(link);
      alice.files().createDirectory("/own/alice", 0755);
      await()
          .atMost(TIMEOUT)
          .ignoreExceptions()
          .untilAsserted(() -> dave.files().createDirectory("/data/dave", 0755));
    }
    assertEquals("alice", login(laptop, home).user());
    assertEquals("alice", login(laptop, sites.b()).user());
  }

  private static void openNamespace(Site site, String name) throws IOException {
    MirrorPairing.createNamespaceIfMissing(admin(site), name);
    site.admin().files().setMode("/" + name, 0777);
    admin(site).grantRole(name, "everybody", NamespaceRole.WRITER);
  }

  private static Path mirror(String namespace) throws IOException {
    openNamespace(sites.a(), namespace);
    return sites.mirror(namespace);
  }

  private static MutualTls join(Skerry inviter, Role role, String user)
      throws IOException, GeneralSecurityException {
    String token = inviter.cluster().createDeviceToken(role, user, "", TIMEOUT, TokenScope.FULL);
    JoinedIdentity it = JoinClient.join(token, List.of(), TIMEOUT);
    return new MutualTls(
        Pem.privateKey(it.privateKey()),
        Pem.certificates(it.certificateChain()),
        TrustBundle.parse(it.ca()));
  }

  private static String id(MutualTls device) {
    return PeerIdentity.credential(device.chain().getFirst()).orElseThrow().id();
  }

  private static DeviceLogin login(MutualTls device, Site at) throws IOException {
    return DeviceLogin.login(device, site(at), TIMEOUT);
  }

  private static Skerry connect(Login login) {
    return Skerry.connect(ClientConfig.ofToken(login).withoutCaches().withoutFollowingMirrors());
  }

  private static Skerry connect(Site site, MutualTls device) throws IOException {
    return Skerry.connect(
        ClientConfig.of(site(site).cluster(), site.cluster().metadataServers(), device)
            .withoutCaches()
            .withoutFollowingMirrors());
  }

  private static ClusterAdmin admin(Site site) {
    return site.admin().cluster();
  }

  private static PartnerSite site(Site site) throws IOException {
    return admin(site).partners().locateNamespaces().site();
  }

  private static void assertFails(ErrorCode code, Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(code, failure.errorCode(), failure::getMessage);
  }
}
