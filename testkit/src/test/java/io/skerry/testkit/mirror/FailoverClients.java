package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ConsoleGateway;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.ConfigurationException;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.TokenAccess;
import io.skerry.client.spi.Scopes;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.join.GatewayIdentity;
import io.skerry.sync.Direction;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.syncdaemon.folder.ContinuousSync;
import io.skerry.testkit.console.Invitations;
import io.skerry.testkit.console.TestConsole;
import io.skerry.testkit.console.TestSharedConsole;
import io.skerry.testkit.mount.MountProcess;
import io.skerry.testkit.security.TestIssuer;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Every kind of client, so that all can share the loss of site a. Each method prepares one and
/// returns its check for after the failover.
final class FailoverClients implements AutoCloseable {
  private static final Duration TTL = Duration.ofHours(1);
  private static final int NOBODY = 65_534;

  private final TwoSites sites;
  private final String namespace;
  private final String root;
  private final Path home;
  private final ClusterAdmin admin;
  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final List<Check> checks = new ArrayList<>();

  /// A device that was revoked after it had learned the partner.
  private final CliRun revoked;

  private interface Check {
    void run() throws Exception;
  }

  FailoverClients(TwoSites sites, String namespace, Path home) throws IOException {
    this.sites = sites;
    this.namespace = namespace;
    this.root = "/" + namespace;
    this.home = home;
    this.admin = sites.a().admin().cluster();
    this.revoked = new CliRun(home.resolve("dave"));
  }

  /// Call it before the link's last round.
  void prepare() throws Exception {
    checks.addAll(List.of(token(), workload(), nio(), personalConsole(), sharedConsole()));
    checks.addAll(List.of(multiUserMount(), revokedDevice(), revokedToken(), userWithoutRole()));
  }

  /// Runs the checks in parallel, because most wait a few seconds for the lost site.
  void checkAfterFailover() throws Exception {
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      List<Future<?>> results = new ArrayList<>();
      for (Check check : checks) {
        results.add(
            threads.submit(() -> {
              check.run();
              return true;
            }));
      }
      assertAll(results.stream().map(it -> it::get));
    }
  }

  static String refusal(String namespace) {
    return "namespace " + namespace + " has moved to site b, which does not accept this client: ";
  }

  private Check token() throws IOException {
    String token = admin.createAccessToken("bob", "", TTL).text();
    return login("token", Map.of(TokenAccess.VARIABLE, token));
  }

  private Check workload() throws Exception {
    TestIssuer issuer = new TestIssuer();
    String address = issuer.bind(admin, "bob", TokenScope.FULL).workload().orElseThrow().address();
    String file = Files.writeString(home.resolve("jwt"), issuer.token()).toString();
    return login(
        "workload",
        Map.of(TokenAccess.WORKLOAD_VARIABLE, address, TokenAccess.WORKLOAD_FILE_VARIABLE, file));
  }

  /// Both a running process and a new one follow.
  private Check login(String name, Map<String, String> variables) throws IOException {
    Skerry running = own(Skerry.connect(config(variables)));
    running.files().createDirectory(root + '/' + name, 0755);
    return () -> {
      try (Skerry started = Skerry.connect(config(variables))) {
        started.files().createDirectory(root + '/' + name + "/started", 0755);
      }
      running.files().createDirectory(root + '/' + name + "/running", 0755);
      assertEquals(2, atB().list(root + '/' + name).toList().size());
    };
  }

  private ClientConfig config(Map<String, String> variables) {
    var environment = new ProcessEnvironment(variables, home, home);
    return TokenAccess.of(environment, Optional.empty(), Optional.empty()).orElseThrow();
  }

  @SuppressWarnings("StreamResourceLeak") // closed with its file system
  private Check nio() throws IOException {
    Map<String, ?> settings = Map.of("client", sites.a().cluster().config("alice", ""));
    var files = own(FileSystems.newFileSystem(URI.create("skerry://failover/"), settings));
    Path directory = Files.createDirectory(files.getPath(root, "nio"));
    Path file = Files.writeString(directory.resolve("file"), "old");
    FileChannel open = FileChannel.open(file, StandardOpenOption.WRITE);
    var listing = (SecureDirectoryStream<Path>) Files.newDirectoryStream(directory);
    WatchKey watch =
        directory.register(files.newWatchService(), StandardWatchEventKinds.ENTRY_CREATE);
    return () -> {
      assertEquals("old", Files.readString(file));
      Files.move(Files.writeString(directory.resolve("temp"), "new"), directory.resolve("new"));
      assertEquals(3, atB().stat(root + "/nio/new").size());
      assertContains("is now site b", assertThrows(IOException.class, () -> writeAndClose(open)));
      assertThrows(IOException.class, () -> listing.deleteFile(file.getFileName()));
      await().atMost(TwoSites.TIMEOUT).until(() -> !watch.isValid());
    };
  }

  private static void writeAndClose(FileChannel channel) throws IOException {
    try (channel) {
      channel.write(ByteBuffer.allocate(1));
    }
  }

  private Check personalConsole() throws IOException {
    TestConsole console = own(new TestConsole(sites.a().cluster(), "alice"));
    console.get("/api/files/list", "path", root).ok();
    return () -> {
      console.get("/api/files/list", "path", root).ok();
      createDirectory(console, "personal");
    };
  }

  /// A session, a public link and a new sign-in work at the partner's console.
  private Check sharedConsole() throws IOException {
    var cluster = sites.a().cluster();
    String session;
    String url;
    try (Skerry gateway =
        Skerry.connect(
            GatewayIdentity.obtain(cluster.config("admin", "a"), cluster.identity("console")))) {
      ConsoleGateway console = gateway.files().extension(ConsoleGateway.class);
      console.register("https://files.example");
      session = console.signIn(Invitations.of(admin, "alice").token(), "");
      try (Skerry alice = console.connect(session).client()) {
        alice.files().createDirectory(root + "/public", 0755);
        alice.files().createDirectory(root + "/public/photos", 0755);
        url = alice.files().shares().createLink(root + "/public", TTL, "", "").url();
      }
    }
    return () -> {
      try (var console = new TestSharedConsole(sites.b().cluster())) {
        createDirectory(console.with(session), "by-session");
        createDirectory(console.signIn(console.invite("alice")), "by-sign-in");
        TestConsole visitor = console.with("link." + url.substring(url.lastIndexOf('/') + 1));
        String shared = visitor.get("/api/visit").ok().get("root").asString();
        assertContains("photos", visitor.get("/api/visit/list", "path", shared).ok());
      }
    };
  }

  private void createDirectory(TestConsole console, String name) throws IOException {
    console.post("/api/files/mkdir", Map.of("parent", root, "name", name)).ok();
    assertEquals("alice", atB().stat(root + '/' + name).owner());
  }

  /// Root is squashed, so this process acts through impersonation.
  private Check multiUserMount() throws IOException {
    CliRun gateway = new CliRun(home.resolve("gateway"));
    gateway.succeed("join", Invitations.of(admin, "gateway").token());
    admin.setImpersonation("gateway", List.of(new IdRange(NOBODY, NOBODY)));
    Path mount =
        own(MountProcess.start(gateway, home.resolve("shared"), "-o", "allow_other", root)).dir();
    Files.createDirectory(mount.resolve("mounted"));
    return () -> {
      Files.writeString(mount.resolve("mounted/new"), "new");
      assertEquals(NOBODY, atB().stat(root + "/mounted/new").uid());
      assertThrows(AccessDeniedException.class, () -> Files.delete(mount.resolve("nio/file")));
    };
  }

  private Check revokedDevice() throws IOException {
    revoked.succeed("join", Invitations.of(admin, "dave").token());
    MountProcess mount = own(MountProcess.start(revoked, home.resolve("hard"), "-o", "hard", root));
    String device = admin.credentials().list(CredentialKind.DEVICE, "dave").getFirst().id();
    admin.credentials().revoke(CredentialKind.DEVICE, device);
    return () -> {
      String error = revoked.run(List.of("ls", root)).err();
      assertContains(refusal(namespace) + "this device was revoked", error);
      assertThrows(
          AccessDeniedException.class, () -> Files.createDirectory(mount.dir().resolve("x")));
      assertContains(refusal(namespace), mount.log());
    };
  }

  /// While site b is not the primary, site a may merely be restarting.
  boolean assertRefusalDoesNotEndTheWait() {
    await()
        .atMost(TwoSites.TIMEOUT)
        .pollDelay(Duration.ZERO)
        .until(() -> {
          String error = revoked.run(List.of("--timeout", "3", "ls", root)).err();
          assertContains("no metadata server responded within 3 s", error);
          return error.contains("the mirror partner, site b, does not accept this client");
        });
    return true;
  }

  private Check revokedToken() throws IOException {
    TokenScope scope = Scopes.of(sites.a().admin().files(), root, false);
    NewAccessToken token = admin.createAccessToken("bob", "", TTL, scope);
    Map<String, String> variables = Map.of(TokenAccess.VARIABLE, token.text());
    try (Skerry client = Skerry.connect(config(variables))) {
      assertTrue(client.files().exists(root));
    }
    admin.credentials().revoke(CredentialKind.TOKEN, token.status().id());
    return () -> {
      var failure = assertThrows(ConfigurationException.class, () -> config(variables));
      assertTrue(
          String.valueOf(failure.getMessage()).startsWith("SKERRY_TOKEN: " + refusal(namespace)),
          failure::toString);
    };
  }

  /// The partner accepts bob, but not for this namespace. A sync job must say so.
  private Check userWithoutRole() throws IOException {
    Path link = sites.mirror("closed");
    Skerry bob = own(Skerry.connect(sites.a().cluster().config("bob", "").withoutCaches()));
    assertTrue(bob.files().exists(root));
    TwoSites.runOnce(link);
    return () -> {
      TwoSites.at(sites.b(), link).failover(false);
      assertContains(refusal("closed"), statusOfFailedSync(bob, "/closed"));
    };
  }

  private String statusOfFailedSync(Skerry client, String path) throws Exception {
    CompletableFuture<String> failure = new CompletableFuture<>();
    var listener =
        new ContinuousSync.Listener() {
          @Override
          public void status(SyncStatus status) {
            if (status.state() == SyncStatus.State.FAILED) {
              failure.complete(status.message());
            }
          }
        };
    Path local = Files.createDirectory(home.resolve("folder"));
    var settings = new FolderSettings(local, path, Direction.BOTH, List.of(), List.of(), 0, "test");
    var folder =
        new ContinuousSync.Folder(settings, Set.of(), new ProcessEnvironment(Map.of(), home, home));
    try (var sync = new ContinuousSync(client, folder, Optional.empty(), listener)) {
      Thread thread = Thread.ofPlatform().daemon().start(sync::run);
      try {
        return failure.get(1, TimeUnit.MINUTES);
      } finally {
        sync.stop();
        assertTrue(thread.join(TwoSites.TIMEOUT));
      }
    }
  }

  private FileSystem atB() {
    return sites.b().admin().files();
  }

  private static void assertContains(String expected, Object actual) {
    assertTrue(actual.toString().contains(expected), actual::toString);
  }

  private <T extends AutoCloseable> T own(T resource) {
    resources.push(resource);
    return resource;
  }

  @Override
  public void close() {
    assertAll(resources.stream().map(it -> it::close));
  }
}
