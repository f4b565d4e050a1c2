package io.skerry.testkit.signon;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import com.nimbusds.jwt.PlainJWT;
import io.skerry.client.ConsoleGateway;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ProviderAccount;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.auth.TokenLogin;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profiles;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.health.NoticeCode;
import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.ProviderSettings;
import io.skerry.proto.types.Role;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.syncdaemon.folder.ContinuousSync;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Accounts from an identity provider. Each test has its own provider and people.
@Tag("e2e")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class SignOnTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final String REDIRECT = "https://files.example/login/callback";

  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private Path directory;
  private LocalCluster cluster;
  private Skerry admin;
  private Skerry console;
  private ConsoleGateway gateway;
  private CliRun cli;
  private MockProvider provider;

  @BeforeAll
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    cluster = LocalCluster.start(new ClusterSpec(1, 3, 1, "256m"), directory.resolve("cluster"));
    admin = cluster.connect("admin");
    admin.files().createDirectory("/demo/open", 0777);
    cli = CliRun.of(cluster, directory.resolve("home"), List.of("admin"));
    console =
        Skerry.connect(
            GatewayIdentity.obtain(cluster.config("admin", "a"), cluster.identity("console")));
    gateway = console.files().extension(ConsoleGateway.class);
  }

  @BeforeEach
  void configure() throws IOException {
    provider = new MockProvider();
    provider.configure(admin.cluster());
  }

  @AfterEach
  void removeProvider() throws Exception {
    while (!opened.isEmpty()) {
      opened.pop().close();
    }
    provider.close();
    cli.succeed("sso", "remove", "--yes");
  }

  @AfterAll
  void stop() {
    console.close();
    admin.close();
    cluster.close();
  }

  /// Signs in again, as the refusal advises, if a stalled server has used up the provider's code.
  private String session(String subject) throws IOException {
    for (int attempt = 1; ; attempt++) {
      ConsoleGateway.Authorization start = gateway.beginSignIn(REDIRECT).orElseThrow();
      try {
        return gateway.finishSignIn(
            REDIRECT, provider.code(start.url(), subject), start.verifier(), "test");
      } catch (SkerryException e) {
        if (attempt == 3 || !e.reason().startsWith("The sign-in was interrupted")) {
          throw e;
        }
      }
    }
  }

  private ConsoleGateway.Visitor signIn(String subject) throws IOException {
    ConsoleGateway.Visitor visitor = gateway.connect(session(subject));
    opened.push(visitor.client());
    visitor.userClient().ifPresent(opened::push);
    return visitor;
  }

  private ConsoleGateway.Visitor newPerson(String name, String... groups) throws IOException {
    provider.setPerson(name, groups);
    return signIn(name);
  }

  /// Joins a device that the person invites, and returns its command line.
  private CliRun device(ConsoleGateway.Visitor visitor, Role role) throws IOException {
    String name = visitor.identity().name();
    CliRun device = new CliRun(Files.createDirectories(directory.resolve(name + '-' + role)));
    ClusterAdmin own = visitor.personalClient().cluster();
    device.succeed("join", own.createJoinToken(role, name, "", "", TIMEOUT));
    return device;
  }

  private Skerry connect(CliRun device) throws IOException {
    var user = new ProcessEnvironment(Map.of(), device.home(), device.home());
    Skerry client =
        Skerry.connect(new Profiles(user).defaultProfile().clientConfig(Optional.empty()));
    opened.push(client);
    return client;
  }

  private UserAccount user(String name) throws SkerryException {
    return admin.cluster().findUser(name).orElseThrow();
  }

  private ProviderAccount account(String name) throws SkerryException {
    return user(name).provider().orElseThrow();
  }

  /// Makes the leader ask the provider about all accounts, and waits for a result.
  private void renewUntil(Callable<Boolean> condition) throws IOException {
    provider.configure(admin.cluster());
    await().atMost(TIMEOUT).until(condition);
  }

  private void renew(String name) throws IOException {
    Optional<Instant> before = account(name).validUntil();
    renewUntil(() -> !account(name).validUntil().equals(before));
  }

  private static void assertFails(ErrorCode code, String text, Executable call) {
    SkerryException e = assertThrows(SkerryException.class, call);
    assertEquals(code, e.errorCode(), e::toString);
    assertTrue(e.reason().contains(text), e::toString);
  }

  private static void assertFails(CliRun run, String text, String... arguments) {
    CliRun.Result result = run.run(List.of(arguments));
    assertTrue(result.exitCode() != 0 && result.err().contains(text), result::toString);
  }

  @Test
  void commandTestsTheProviderAndNeverPrintsTheSecret() throws IOException {
    gateway.register("https://files.example");
    Path secret = Files.writeString(directory.resolve("secret"), "wrong\n");
    String line = "sso configure %s --client-id skerry --admit staff --group cn=a,ou=b=ldap";
    String[] keep = line.formatted(provider.issuer()).split(" ", -1);
    String[] replace = (String.join(" ", keep) + " --client-secret-file " + secret).split(" ", -1);
    assertFails(cli, "rejects the client ID or secret", replace);
    assertFails(
        cli, "first run: skerry sso remove", line.formatted("https://b.test").split(" ", -1));
    assertTrue(cli.run(List.of(keep)).err().contains("removed the mapping it to the admin role"));
    Files.writeString(secret, MockProvider.SECRET + '\n');
    String shown = cli.succeed(replace) + cli.succeed("sso", "show", "--json");
    assertTrue(shown.contains(REDIRECT) && shown.contains("cn=a,ou=b to group ldap"), shown);
    assertFalse(shown.contains(MockProvider.SECRET));
    assertFails(cli, "is in the provider's mapping", "group", "delete", "ldap", "--yes");
    try (Skerry alice = cluster.connect("alice")) {
      assertFails(ErrorCode.ROLE_REFUSED, "", () -> provider.configure(alice.cluster()));
      ConsoleGateway impostor = alice.files().extension(ConsoleGateway.class);
      assertFails(ErrorCode.ROLE_REFUSED, "", () -> impostor.beginSignIn(REDIRECT));
    }
  }

  @Test
  void accountsFollowTheSubjectAndNeverTheName() throws IOException {
    provider.setPerson("guest", "visitors");
    assertFails(ErrorCode.NOT_PERMITTED, "Only members of \"staff\"", () -> session("guest"));
    assertEquals(Optional.empty(), admin.cluster().findUser("guest"));

    provider.setClaims("s1", Map.of("preferred_username", "Admin", "groups", List.of("staff")));
    assertEquals("user/admin-2", signIn("s1").identity().principal());
    provider.setClaims("s1", Map.of("preferred_username", "renamed", "groups", List.of("staff")));
    ConsoleGateway.Visitor duplicate = signIn("s1");
    assertEquals("admin-2", duplicate.identity().name());

    assertFails(cli, "first administrator", "sso", "link", "admin", "s1");
    cli.succeed("user", "create", "erin");
    assertTrue(cli.succeed("sso", "link", "erin", "s1").contains("revoked admin-2"));
    assertEquals("erin", signIn("s1").identity().name());
    assertFails(ErrorCode.UNAUTHENTICATED, "revoked", duplicate.client().cluster()::whoAmI);
    assertTrue(cli.succeed("user", "show", "erin").contains("active until"));
    try (Skerry alice = cluster.connect("alice")) {
      assertEquals(Optional.empty(), alice.cluster().findUser("erin").orElseThrow().provider());
    }
  }

  @Test
  void replayedSignInIsRefusedEvenIfTheProviderAcceptsIt() throws IOException {
    provider.setPerson("fay", "staff");
    ConsoleGateway.Authorization start = gateway.beginSignIn(REDIRECT).orElseThrow();
    Executable finish =
        () ->
            gateway.finishSignIn(REDIRECT, provider.code(start.url(), "fay"), start.verifier(), "");
    assertDoesNotThrow(finish);
    assertFails(ErrorCode.TOKEN_REFUSED, "already used", finish);
    assertFails(
        ErrorCode.TOKEN_REFUSED,
        "incomplete",
        () -> gateway.finishSignIn(REDIRECT, "c", "short", ""));
  }

  @Test
  void groupsAndRolesFollowTheMapping() throws IOException {
    ConsoleGateway.Visitor gus = newPerson("gus", "staff", "engineering", "it", "unmapped");
    CliRun privileged = device(gus, Role.ADMIN);
    CliRun laptop = device(gus, Role.USER);
    privileged.succeed("group", "create", "manual");
    privileged.succeed("user", "groups", "gus", "manual");
    assertEquals(List.of("manual", "eng"), user("gus").groups());
    assertFails(privileged, "your own account", "sso", "remove", "--yes");
    assertFails(privileged, "local administrator", "user", "delete", "admin", "--yes");

    provider.setPerson("gus", "staff");
    renewUntil(() -> user("gus").groups().equals(List.of("manual")));
    assertFails(privileged, "no longer grants gus the admin role", "user", "list");
    assertFails(ErrorCode.SUSPENDED, "admin role", gus.client().cluster()::whoAmI);
    assertFails(cli, "does not grant the admin role", "token", "create", "admin", "gus");
    laptop.succeed("ls", "/demo");

    provider.setPerson("gus", "staff", "engineering", "it");
    assertEquals(Role.ADMIN, signIn("gus").identity().role());
    privileged.succeed("user", "list");
    var none = new ProviderSettings.Mapping("groups", "staff", List.of(), List.of(), List.of());
    admin.cluster().signOn().configure(provider.settings().withMapping(none), "");
    assertEquals(List.of("manual"), user("gus").groups());
    assertFails(privileged, "no longer grants", "user", "list");

    cli.succeed("sso", "unlink", "gus");
    assertFails(privileged, "revoked", "user", "list");
    laptop.succeed("ls", "/demo");
  }

  @Test
  void operatorAlsoHasFilesAndInvitesDevices() throws IOException {
    ConsoleGateway.Visitor hal = newPerson("hal", "staff", "noc");
    assertEquals(Role.OPERATOR, hal.identity().role());
    Contents.write(hal.personalClient().files(), "/demo/open/hal", new byte[1]);
    device(hal, Role.OPERATOR).succeed("sso", "show");
    CliRun laptop = device(hal, Role.USER);
    assertFails(laptop, "admin", "token", "create", "operator", "hal");
    assertThrows(SkerryException.class, () -> device(hal, Role.ADMIN));

    cli.succeed("user", "create", "local-operator");
    String token = cli.succeed("token", "create", "operator", "local-operator");
    ConsoleGateway.Visitor local = gateway.connect(gateway.signIn(token, ""));
    opened.push(local.client());
    assertEquals(Optional.empty(), local.userClient());
  }

  @Test
  void leavingTheAdmissionGroupSuspendsEveryCredentialUntilTheReturn() throws IOException {
    gateway.register("https://files.example");
    provider.setPerson("ida", "staff");
    String session = session("ida");
    ConsoleGateway.Visitor ida = signIn("ida");
    Contents.write(ida.client().files(), "/demo/open/ida", new byte[1]);
    String token = ida.client().cluster().createAccessToken("", "", TIMEOUT).text();
    Skerry job = Skerry.connect(ClientConfig.ofToken(TokenLogin.login(token, TIMEOUT)));
    opened.push(job);
    CliRun laptop = device(ida, Role.USER);
    String url = laptop.succeed("share", "link", "/demo/open/ida");
    String secret = url.replaceAll("(?s).*?([\\w-]{32}).*", "$1");
    ConsoleGateway.OpenLink link = gateway.openLink(secret);
    opened.push(link.client());
    List<Executable> uses =
        List.of(
            () -> ida.client().files().stat("/demo/open/ida"),
            () -> job.cluster().whoAmI(),
            () -> connect(laptop).files().stat("/demo/open/ida"));

    provider.setPerson("ida");
    renewUntil(() -> account("ida").state() == AccountState.NOT_ADMITTED);
    uses.forEach(use -> assertFails(ErrorCode.SUSPENDED, "left the admission group", use));
    assertThrows(SkerryException.class, () -> link.client().files().stat(link.path()));
    assertFails(ErrorCode.NOT_FOUND, "", () -> gateway.openLink(secret));
    assertFails(ErrorCode.TOKEN_REFUSED, "admission group", () -> gateway.connect(session));
    assertFails(ErrorCode.TOKEN_REFUSED, "no longer a member", () -> session("ida"));

    provider.setPerson("ida", "staff");
    renewUntil(() -> account("ida").state() == AccountState.ACTIVE);
    uses.forEach(Assertions::assertDoesNotThrow);
    assertEquals(1, link.client().files().stat(link.path()).size());
  }

  @Test
  void revokedAndDeletedPeopleCannotSignInAgain() throws IOException {
    var _ = newPerson("jo", "staff");
    assertTrue(cli.run(List.of("user", "revoke", "jo")).err().contains("skerry sso link jo"));
    assertFails(ErrorCode.NOT_PERMITTED, "was revoked", () -> session("jo"));
    assertFails(cli, "skerry sso link jo", "user", "invite", "jo", "--add-device");
    cli.succeed("sso", "link", "jo");
    assertEquals("jo", signIn("jo").client().cluster().whoAmI().name());

    cli.succeed("user", "delete", "jo", "--yes");
    assertFails(ErrorCode.NOT_PERMITTED, "was deleted", () -> session("jo"));
    provider.setClaims("other", Map.of("preferred_username", "jo", "groups", "staff"));
    Skerry other = signIn("other").client();
    assertEquals("jo-2", other.cluster().whoAmI().name());
    admin.cluster().fsck(finding -> fail(finding.toString()));

    cli.succeed("sso", "remove", "--yes");
    assertEquals(Optional.empty(), gateway.beginSignIn(REDIRECT));
    assertFails(ErrorCode.SUSPENDED, "was removed", other.cluster()::whoAmI);
    provider.configure(admin.cluster());
    var _ = session("other");
    assertEquals("jo-2", other.cluster().whoAmI().name());
  }

  @Test
  void renewalSurvivesRotatedTokensKeysAndMissingIdTokens() throws IOException {
    var _ = newPerson("kim", "staff");
    renew("kim");
    provider.rollOverKey();
    Path keyFile = directory.resolve("cluster/keys/master.key");
    cli.succeed("key", "add", keyFile.toString());
    cli.succeed(
        "key",
        "rotate",
        "--master",
        "--saved-key=" + Files.copy(keyFile, directory.resolve("saved.key")));
    renew("kim");

    // The rotated token of a response that cannot be verified is kept.
    provider.writeTokensWith(claims -> new PlainJWT(claims).serialize());
    Optional<Instant> before = account("kim").validUntil();
    renewUntil(() -> admin.cluster().signOn().provider().orElseThrow().problem().isPresent());
    assertEquals(before, account("kim").validUntil());

    provider.editResponses(body -> body.remove("id_token"));
    provider.setPerson("kim", "staff", "engineering");
    renewUntil(() -> user("kim").isMemberOf("eng"));
    assertTrue(account("kim").renewing());
  }

  @Test
  void outageIsReportedAndEndsOnlyWithTheLease() throws IOException {
    Skerry lee = newPerson("lee", "staff").client();
    provider.setDown(true);
    assertEquals("lee", lee.cluster().whoAmI().name());
    assertFails(ErrorCode.INVALID_ARGUMENT, "503", () -> provider.configure(admin.cluster()));
    provider.setDown(false);

    admin.cluster().signOn().configure(provider.settings().withLease(Duration.ofSeconds(2)), "");
    provider.setDown(true);
    await().atMost(TIMEOUT).until(() -> account("lee").state() == AccountState.EXPIRED && warns());
    assertFails(ErrorCode.SUSPENDED, "sign in again", lee.cluster()::whoAmI);
    provider.setDown(false);
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> lee.cluster().whoAmI().uid() > 0 && !warns());
  }

  private boolean warns() throws SkerryException {
    return admin.cluster().health().warnings().stream()
        .anyMatch(it -> it.code() == NoticeCode.PROVIDER_FAILING);
  }

  @Test
  void disabledPersonLosesAccessAndSyncResumesAfterSigningIn() throws Exception {
    provider.editResponses(body -> body.remove("refresh_token"));
    var _ = newPerson("max", "staff");
    assertFalse(account("max").renewing());
    provider.editResponses(_ -> {});
    CliRun laptop = device(signIn("max"), Role.USER);
    laptop.succeed("mkdir", "/demo/open/max");
    Path folder = Files.createDirectory(directory.resolve("folder"));
    Supplier<SyncStatus> status = startSync(laptop, folder);
    await().atMost(TIMEOUT).until(() -> status.get().state() == SyncStatus.State.IDLE);

    provider.disable("max");
    admin.cluster().signOn().configure(provider.settings().withLease(Duration.ofSeconds(1)), "");
    await()
        .atMost(TIMEOUT)
        .until(() -> !account("max").renewing() && account("max").state() == AccountState.EXPIRED);
    assertFails(ErrorCode.TOKEN_REFUSED, "invalid_grant", () -> session("max"));
    Files.writeString(folder.resolve("edit"), "offline");
    await().atMost(TIMEOUT).until(() -> status.get().message().contains("sign in again"));
    assertEquals(SyncStatus.State.OFFLINE, status.get().state());
    assertThrows(SkerryException.class, () -> admin.files().stat("/demo/open/max/edit"));

    provider.setPerson("max", "staff");
    var _ = session("max");
    provider.configure(admin.cluster());
    await()
        .atMost(TIMEOUT)
        .ignoreExceptions()
        .until(() -> admin.files().stat("/demo/open/max/edit").size() == "offline".length());
  }

  private Supplier<SyncStatus> startSync(CliRun device, Path folder) throws IOException {
    AtomicReference<SyncStatus> latest = new AtomicReference<>(SyncStatus.INITIAL);
    var target =
        new ContinuousSync.Folder(
            FolderSettings.of(folder, "/demo/open/max", "laptop"),
            Set.of(),
            new ProcessEnvironment(Map.of(), device.home(), device.home()));
    var listener =
        new ContinuousSync.Listener() {
          @Override
          public void status(SyncStatus status) {
            latest.set(status);
          }
        };
    ContinuousSync sync = new ContinuousSync(connect(device), target, Optional.empty(), listener);
    Thread thread = Thread.ofPlatform().start(sync::run);
    opened.push(() -> {
      sync.stop();
      thread.join();
      sync.close();
    });
    return () -> Objects.requireNonNull(latest.get());
  }
}
