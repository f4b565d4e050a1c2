package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ChangeFeed;
import io.skerry.client.CreateOptions;
import io.skerry.client.CreateOutcome;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileEditor;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.auth.IdentityFiles;
import io.skerry.client.config.ClientConfig;
import io.skerry.client.config.Identity;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.NamespaceSite;
import io.skerry.metadata.security.CertificateAuthority;
import io.skerry.mirror.MirrorPairing;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.Requires.Feature;
import io.skerry.testkit.console.Invitations;
import io.skerry.testkit.mirror.TwoSites.Site;
import io.skerry.testkit.mount.MountProcess;
import io.skerry.testkit.support.CliRun;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import io.skerry.transport.security.Pem;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// Users' clients reach the new primary of a mirror by themselves (ADR 0053).
@Tag("e2e")
@Requires({Feature.FUSE, Feature.ROOT})
class FollowTest {
  private static TwoSites sites;

  @TempDir Path home = Path.of("");

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory, new ClusterSpec(3, 1, 1, "256m"));
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  @Test
  void writesContinueThroughASwitchoverAndBackButOpenHandlesFail() throws Exception {
    Path link = mirror("busy");
    TwoSites.runOnce(link);
    try (Skerry alice = Skerry.connect(config("alice").withMetadataCacheBytes(1 << 20));
        Skerry bob = Skerry.connect(config("bob"));
        Skerry staying = Skerry.connect(config("bob").withoutFollowingMirrors());
        ChangeFeed feed = alice.files().watch("/busy")) {
      FileEditor editor = alice.files().edit("/busy/open", CreateOptions.defaults());
      String conditional = alice.files().ifUnchanged(alice.files().stat("/busy/open"));
      NamespaceSite before = NamespaceSite.of(alice.files(), "/busy");
      AtomicBoolean done = new AtomicBoolean();
      Future<Integer> written = inBackground(() -> writeUntil(done, alice.files()));

      TwoSites.at(sites.a(), link).switchover();
      done.set(true);
      int count = written.get(1, TimeUnit.MINUTES);
      alice.files().createDirectory("/busy/later", 0755);

      assertEquals(count + 2, atB().list("/busy").toList().size());
      assertTrue(bob.files().exists("/busy/later"), "the first response must not be stale");
      assertFalse(staying.files().exists("/busy/later"));
      assertFails(ErrorCode.READ_ONLY, () -> staying.files().createDirectory("/busy/x", 0755));
      assertFails(ErrorCode.MOVED, () -> feed.next(Duration.ZERO));
      assertFails(ErrorCode.MOVED, () -> writeAndSync(editor));
      assertFails(ErrorCode.VERSION_CONFLICT, () -> alice.files().delete(conditional));
      assertTrue(names(alice.files()).containsAll(List.of("busy", "demo")));
      editor.abort();

      TwoSites.at(sites.b(), link).switchover();
      bob.files().createDirectory("/busy/back", 0755);
      assertTrue(atA().exists("/busy/back"));
      // An idle client may serve cached metadata until its next ping.
      await().atMost(Duration.ofMinutes(1)).until(() -> alice.files().exists("/busy/back"));
      assertFails(ErrorCode.MOVED, () -> before.files().stat("/busy"));
      assertEquals(2, NamespaceSite.of(alice.files(), "/busy").handovers().size());
    }
  }

  private static int writeUntil(AtomicBoolean done, FileSystem files) throws SkerryException {
    int count = 0;
    while (!done.get()) {
      files.createDirectory("/busy/" + count++, 0755);
      var file =
          NewEntry.file("/busy/" + count++, ByteBuffer.allocate(9), EntryAttributes.ofMode(0644));
      CreateOutcome outcome = files.createAll(List.of(file)).getFirst();
      assertInstanceOf(CreateOutcome.Created.class, outcome, outcome::toString);
    }
    return count;
  }

  @Test
  void userWhomThePartnerDoesNotAcceptStaysWithTheReplica() throws Exception {
    Path link = mirror("late");
    TwoSites.at(sites.a(), link).switchover();
    CliRun carol = join("carol");
    carol.succeed("ls", "/late");
    String error = carol.run(List.of("mkdir", "/late/x")).err();
    assertTrue(
        error.contains("Read-only") && error.contains(FailoverClients.refusal("late")), error);
  }

  @Test
  void clientsSurviveTheLossOfTheirClusterAndNeverGoBack() throws Exception {
    Path link = mirror("lost");
    CliRun bob = join("bob");
    IdentityFiles off = IdentityFiles.in(sites.a().cluster().identity("alice"));
    Path offLocations = home.resolve("certificate.pem.locations");
    create(config("alice").withLocationFile(offLocations), "/lost/by-device");
    try (var clients = new FailoverClients(sites, "lost", home);
        Skerry hard = Skerry.connect(config("alice").withHardRetries(_ -> {}));
        Skerry soft = Skerry.connect(config("bob").withCallTimeout(Duration.ofSeconds(3)))) {
      clients.prepare();
      TwoSites.runOnce(link);
      assertTrue(hard.files().exists("/lost") && soft.files().exists("/lost"));
      sites.a().cluster().killAll();
      try {
        Future<?> waiting = inBackground(() -> hard.files().createDirectory("/lost/waited", 0755));
        Future<?> timeout = inBackground(clients::assertRefusalDoesNotEndTheWait);
        assertFails(ErrorCode.UNAVAILABLE, () -> soft.files().stat("/lost"));
        timeout.get(1, TimeUnit.MINUTES);
        sites.b().cluster().kill(sites.b().cluster().awaitLeader(0));
        TwoSites.at(sites.b(), link).failover(false);
        waiting.get(25, TimeUnit.SECONDS); // below the 30 s between periodic checks
        bob.succeed("mkdir", "/lost/by-command");
        assertTrue(bob.succeed("user", "show", "bob").contains("bob"));
        assertTrue(bob.succeed("ls", "/").contains("lost"));
        clients.checkAfterFailover();
        assertTrue(atB().exists("/lost/waited") && atB().exists("/lost/by-command"));
      } finally {
        restart(sites.a().cluster());
      }
    }
    bob.succeed("mkdir", "/lost/a-is-back");
    assertTrue(atB().exists("/lost/a-is-back"));
    followTwoHops(expired(off), "lost");
  }

  private CliRun join(String user) throws SkerryException {
    CliRun cli = new CliRun(home.resolve(user));
    cli.succeed("join", Invitations.of(sites.a().admin().cluster(), user).token());
    return cli;
  }

  /// @param off knows only the sites a and b, and a knows of no handover
  private static void followTwoHops(ClientConfig off, String namespace) throws IOException {
    Site third = sites.addEmptySite("a2");
    sites.b().admin().cluster().mirrors().delete(namespace, sites.b().link(namespace).id());
    var onward = sites.pair(sites.b(), third, namespace, MirrorPairing.Mode.PUSH);
    TwoSites.at(sites.b(), onward.directory().path()).switchover();
    create(off, "/" + namespace + "/two-hops");
    assertTrue(third.admin().files().exists("/" + namespace + "/two-hops"));
  }

  /// Returns the configuration of a device with a certificate that its cluster rejects.
  private ClientConfig expired(IdentityFiles device) throws Exception {
    X509Certificate valid = device.read().chain().getFirst();
    PeerIdentity name = PeerIdentity.of(valid).orElseThrow();
    Instant issued = Instant.now().minus(Duration.ofDays(100));
    var issuance = CertificateAuthority.Issuance.renewable(issued, PeerIdentity.credential(valid));
    X509Certificate expired =
        CertificateAuthority.create(name.cluster(), issued)
            .issue(name, valid.getPublicKey(), List.of(), issuance);
    Path file = Files.writeString(home.resolve("certificate.pem"), Pem.encode(List.of(expired)));
    MutualTls tls = new Identity(file, device.key(), device.ca()).load();
    return ClientConfig.of(name.cluster(), sites.a().cluster().metadataServers(), tls)
        .withIdentityFiles(new IdentityFiles(file, device.key(), device.ca()));
  }

  @Test
  void mountKeepsItsWorkingDirectoryAndReportsOpenFiles() throws Exception {
    Path link = mirror("mounted");
    CliRun alice = CliRun.of(sites.a().cluster(), home, List.of("alice"));
    String script =
        """
        mkdir -p d/e gone; cd d/e; echo old >f; exec 3>>f; sync f
        echo ready; read line
        echo lost 2>/dev/null >&3 || echo stale
        cat f; echo new >g; mv g ../h; ls ..; /bin/pwd | grep -o 'd/e$'
        """;
    try (MountProcess mount =
        MountProcess.start(alice, home.resolve("mnt"), "-o", "writeback", "/mounted")) {
      var builder = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true);
      Process shell = builder.directory(mount.dir().toFile()).start();
      try (BufferedReader output = shell.inputReader()) {
        assertEquals("ready", output.readLine());
        TwoSites.at(sites.a(), link).switchover();
        await().atMost(TwoSites.TIMEOUT).until(() -> hasMoved(mount));
        shell.getOutputStream().close();
        assertEquals(List.of("stale", "old", "e", "h", "d/e"), output.lines().toList());
      } finally {
        shell.destroy();
      }
      try (var reader = atB().open("/mounted/d/h")) {
        assertEquals("new\n", new String(reader.stream().readAllBytes(), UTF_8));
      }
    }
  }

  private static boolean hasMoved(MountProcess mount) {
    return mount.dir().resolve("d").toFile().exists()
        && mount.log().contains("continuing at site b");
  }

  private static Path mirror(String namespace) throws IOException {
    MirrorPairing.createNamespaceIfMissing(sites.a().admin().cluster(), namespace);
    sites.a().admin().cluster().grantRole(namespace, "everybody", NamespaceRole.WRITER);
    return sites.mirror(namespace);
  }

  private static void restart(LocalCluster cluster) {
    cluster.servers().forEach(it -> cluster.restart(it.name()));
    cluster.awaitAllUp();
  }

  private static ClientConfig config(String user) {
    return sites.a().cluster().config(user, "");
  }

  /// Creates a directory as a command would, with a new client.
  private static void create(ClientConfig config, String path) throws SkerryException {
    try (Skerry client = Skerry.connect(config)) {
      client.files().createDirectory(path, 0755);
    }
  }

  private static void writeAndSync(FileEditor editor) throws SkerryException {
    editor.write(0, new byte[1], 0, 1);
    editor.sync();
  }

  private static List<String> names(FileSystem files) throws SkerryException {
    return files.list("/").toList().stream().map(it -> it.name()).toList();
  }

  private static FileSystem atA() {
    return sites.a().admin().files();
  }

  private static FileSystem atB() {
    return sites.b().admin().files();
  }

  private static <T> Future<T> inBackground(Callable<T> call) {
    FutureTask<T> task = new FutureTask<>(call);
    Thread.ofPlatform().daemon().start(task);
    return task;
  }

  private static void assertFails(ErrorCode code, Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(code, failure.errorCode(), failure.getMessage());
  }
}
