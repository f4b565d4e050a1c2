package io.skerry.testkit.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.mirror.MirrorPairing;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.testkit.console.Invitations;
import io.skerry.testkit.mirror.TwoSites.Site;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Synchronized folders, jobs and offline replicas follow the primary of a mirror.
@Tag("e2e")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SyncFailoverTest {
  private static TwoSites sites;

  private final Path temp;

  SyncFailoverTest(@TempDir Path temp) {
    this.temp = temp;
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws IOException {
    sites = new TwoSites(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    sites.close();
  }

  /// A joined device with one folder.
  private record Device(CliRun cli, String path) {
    Path file(String name) {
      return cli.home().resolve("folder").resolve(name);
    }

    void write(String name, String content) throws IOException {
      Files.createDirectories(file(name).resolve("..").normalize());
      Files.writeString(file(name), content);
    }

    JsonNode sync(String... options) throws IOException {
      var command = Stream.concat(Stream.of("sync", "--json", "folder", path), Stream.of(options));
      return new ObjectMapper().readTree(cli.succeed(command.toArray(String[]::new)));
    }

    Map<String, String> contents() throws IOException {
      Map<String, String> contents = new TreeMap<>();
      try (Stream<Path> files = Files.walk(file(""))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (!file.startsWith(file(".skerry-sync"))) {
            contents.put(file("").relativize(file).toString(), Files.readString(file));
          }
        }
      }
      return contents;
    }
  }

  private Device join(String name, String user, String path) throws IOException {
    CliRun cli = new CliRun(Files.createDirectories(temp.resolve(name)));
    cli.succeed("join", Invitations.of(sites.a().admin().cluster(), user).token());
    return new Device(cli, path);
  }

  private Path mirror(String namespace) throws IOException {
    Path link = sites.mirror(namespace);
    CliRun.of(sites.a().cluster(), temp.resolve("admin"), List.of("admin"))
        .succeed("namespace", "grant", namespace, "everybody", "writer");
    return link;
  }

  private static long transferred(JsonNode report) {
    return report.get("bytesUploaded").asLong() + report.get("bytesDownloaded").asLong();
  }

  private static void eventually(Callable<Boolean> condition) {
    await().atMost(TwoSites.TIMEOUT).until(condition);
  }

  private static String read(Site site, String path) throws IOException {
    try (var file = site.admin().files().open(path)) {
      return new String(file.stream().readAllBytes(), UTF_8);
    }
  }

  private static Device share(Device owner) {
    owner.cli().succeed("mkdir", owner.path());
    owner
        .cli()
        .succeed("setfacl", "-m", "u:alice:rwx,u:bob:rwx,d:u:alice:rwx,d:u:bob:rwx", owner.path());
    return owner;
  }

  @Test
  @Order(1)
  void foldersFollowAFailoverAndAFailback() throws Exception {
    Path link = mirror("team");
    Device alice = share(join("alice", "alice", "/team/shared"));
    Device bob = join("bob", "bob", "/team/shared");
    Device away = join("away", "bob", "/team/shared");
    for (String name : List.of("kept", "edited", "deleted", "dir/moved", "contested", "withheld")) {
      alice.write(name, "old " + name);
    }
    alice.sync();
    TwoSites.runOnce(link);
    alice.write("edited", "lost");
    alice.write("created", "lost too");
    alice.write("contested", "mine");
    alice.write("secret", "for alice");
    Files.delete(alice.file("deleted"));
    Files.move(alice.file("dir"), alice.file("renamed"));
    alice.sync();
    bob.sync();
    away.sync();
    alice.cli().succeed("chmod", "600", "/team/shared/secret", "/team/shared/withheld");
    alice.sync();

    TwoSites.at(sites.b(), link).failover(false);
    Files.writeString(temp.resolve("bob/theirs"), "theirs");
    sites.startService(link);
    eventually(() -> !sites.a().link("team").role().isWritable());
    bob.cli().succeed("put", "-f", "theirs", "/team/shared/contested");
    assertEquals(1, alice.sync("--dry-run").get("conflicts").asInt());
    JsonNode report = alice.sync();

    assertEquals(1, report.get("conflicts").asInt(), report::toString);
    assertEquals(1, report.at("/uploaded/moved").asInt(), report::toString);
    assertEquals(1, report.at("/downloaded/files").asInt(), report::toString);
    assertEquals("lost", read(sites.b(), "/team/shared/edited"));
    assertFalse(sites.b().admin().files().exists("/team/shared/deleted"));
    for (String name : List.of("secret", "withheld")) {
      assertEquals(0, sites.b().admin().files().stat("/team/shared/" + name).mode() & 077);
      Files.delete(alice.file(name));
    }
    Files.delete(alice.file("created"));
    alice.write("edited", "newer");
    alice.sync();
    assertEquals(0, bob.sync().get("conflicts").asInt());
    assertEquals(alice.contents(), bob.contents());
    assertEquals(
        List.of("theirs", "mine", "newer", "old kept", "old dir/moved"),
        List.copyOf(bob.contents().values()));

    failBack(link, alice, bob, away);
  }

  private static void failBack(Path link, Device alice, Device bob, Device away) throws Exception {
    TwoSites.at(sites.a(), link).failback();
    assertTrue(TwoSites.at(sites.b(), link).failback().complete());
    sites.stopService(link);
    Map<String, String> expected = bob.contents();
    expected.put("back", "at a");
    bob.write("back", "at a");
    bob.sync();
    alice.sync();
    away.sync();
    assertEquals("at a", read(sites.a(), "/team/shared/back"));
    assertEquals(alice.contents(), away.contents());
    assertEquals(expected, away.contents());
  }

  private static Site switchOverToNewSite() throws IOException {
    Site rebuilt = sites.addEmptySite("a2");
    sites.b().admin().cluster().mirrors().delete("work", sites.b().link("work").id());
    Path onward =
        sites.pair(sites.b(), rebuilt, "work", MirrorPairing.Mode.PUSH).directory().path();
    TwoSites.at(sites.b(), onward).switchover();
    return rebuilt;
  }

  @Test
  @Order(2)
  void jobsReplicasAndAbsentDevicesReachARebuiltSite() throws Exception {
    Path link = mirror("work");
    Device job = join("job", "alice", "/work/job");
    Device away = join("away", "bob", "/work/away");
    Device late = join("late", "bob", "/work/late");
    job.write("kept", "old");
    away.write("kept", "old");
    away.write("deleted", "old");
    away.write("tree/archived", "the only copy");
    away.write("tree/trashed", "old");
    job.sync();
    away.sync();
    job.cli().succeed("sync", "add", "folder", job.path());
    Thread daemon = Thread.ofPlatform().start(() -> job.cli().run(List.of("sync", "daemon")));
    try (Skerry client = sites.a().cluster().connect("alice");
        var replica =
            OfflineReplica.open(
                temp.resolve("replica"), client, "/work/app", OfflineReplica.generateKey())) {
      replica.write("note", "old".getBytes(UTF_8));
      replica.awaitSynced(TwoSites.TIMEOUT);
      TwoSites.runOnce(link);
      replica.write("note", "lost".getBytes(UTF_8));
      replica.awaitSynced(TwoSites.TIMEOUT);
      job.write("created", "lost");
      eventually(() -> sites.a().admin().files().exists("/work/job/created"));
      Files.delete(away.file("deleted"));
      away.write("created", "lost");
      away.cli().succeed("mv", "/work/away/tree/archived", "/work/archived");
      away.cli().succeed("rm", "-r", "/work/away/tree");
      away.sync();
      late.write("created", "in a lost directory");
      late.sync();

      sites.a().cluster().killAll();
      TwoSites.at(sites.b(), link).failover(false);
      eventually(() -> sites.b().admin().files().exists("/work/job/created"));
      eventually(() -> read(sites.b(), "/work/app/note").equals("lost"));
      eventually(() -> sites.b().admin().cluster().syncJobs().list().size() == 1);
      late.sync();
      assertEquals("in a lost directory", read(sites.b(), "/work/late/created"));

      Site rebuilt = switchOverToNewSite();
      job.write("later", "new");
      eventually(() -> rebuilt.admin().files().exists("/work/job/later"));
      assertEquals(0, transferred(late.sync()));
      assertAbsentDeviceRecovers(away, rebuilt);
      assertEquals(Map.of("kept", "old", "created", "lost", "later", "new"), job.contents());
    } finally {
      daemon.interrupt();
      daemon.join();
    }
  }

  private static void assertAbsentDeviceRecovers(Device away, Site rebuilt) throws Exception {
    assertEquals("lost".length() + "the only copy".length(), transferred(away.sync()));
    assertEquals(
        Map.of("kept", "old", "created", "lost", "tree/archived", "the only copy"),
        away.contents());
    assertEquals("lost", read(rebuilt, "/work/away/created"));
    assertFalse(rebuilt.admin().files().exists("/work/away/deleted"));
  }
}
