package io.skerry.testkit.sync;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.localcluster.proxy.Partitions;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.Commands;
import io.skerry.testkit.cluster.FreePorts;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.transport.net.HostPort;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// `skerry sync` and its commands for one folder.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SyncCommandTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private String remote = "/demo/sync-" + UUID.randomUUID();
  @TempDir Path home;
  private CliRun cli;

  @BeforeEach
  void configure(LocalCluster cluster) throws IOException {
    cli = CliRun.of(cluster, home, List.of("alice", "admin"));
  }

  /// Splits a command line at spaces and replaces `@` with this test's cluster path.
  private String[] words(String line) {
    return line.replace("@", remote).split(" ");
  }

  private String run(String line) {
    return cli.succeed(words(line));
  }

  private CliRun.Result fails(int exitCode, String line, String message) {
    CliRun.Result result = cli.run(List.of(words(line)));
    assertEquals(exitCode, result.exitCode(), line + ": " + result);
    assertContains(message, result.err() + result.out());
    return result;
  }

  private Path state(String folder) {
    return Path.of(run("sync kept " + folder)).resolveSibling(".").normalize();
  }

  private static void assertContains(String part, String text) {
    assertTrue(text.contains(part), text);
  }

  private void write(String path, String text) throws IOException {
    Files.createDirectories(home.resolve(path).resolveSibling(".").normalize());
    Files.writeString(home.resolve(path), text);
  }

  private String read(String path) throws IOException {
    return Files.readString(home.resolve(path));
  }

  private boolean exists(String path) {
    return Files.exists(home.resolve(path));
  }

  private Map<Path, FileTime> times(String folder) throws IOException {
    Map<Path, FileTime> times = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(home.resolve(folder))) {
      for (Path path : paths.toList()) {
        times.put(path, Files.getLastModifiedTime(path));
      }
    }
    return times;
  }

  @Test
  void firstUseCreatesEitherSideWithoutWideningAccess() throws IOException {
    write("a/d/f", "hello");
    var ownerOnly = PosixFilePermissions.fromString("rwx------");
    Files.setPosixFilePermissions(home.resolve("a"), ownerOnly);
    assertContains(
        "\"bytesUploaded\":5,\"bytesDownloaded\":0,\"conflicts\":0",
        run("sync --json --bwlimit 1M a @"));
    assertContains("down create     d/f", run("sync -v new/b @"));
    assertEquals("hello", read("new/b/d/f"));
    assertEquals(ownerOnly, Files.getPosixFilePermissions(home.resolve("new/b")));
    assertEquals("up to date", run("sync a/ @/"));
  }

  @Test
  void aColleagueWithThePortableBackendSharesAFolder(LocalCluster cluster) throws IOException {
    Path other = CliRun.of(cluster, home.resolve("bob"), List.of("bob")).home();
    CliRun bob = new CliRun(other, Map.of("SKERRY_PORTABLE", "1"));
    write("a/d/plan", "alice");
    Files.createSymbolicLink(home.resolve("a/latest"), Path.of("d"));
    run("sync a @");
    run("share add @ user:bob --write");
    bob.succeed(words("sync b @"));
    write("bob/b/latest/plan", "bob");
    write("bob/b/.DS_Store", "view");
    bob.succeed(words("sync b @"));
    write("bob/photos/Thumbs.db", "view");
    write("bob/photos/one", "1");
    bob.succeed(words("put -r photos @"));
    bob.succeed(words("get -r @ copy"));
    assertEquals(2, bob.run(List.of(words("get -r --owners @ owned"))).exitCode());
    run("sync a @");
    for (String folder : List.of("a", "bob/copy")) {
      assertEquals("bob1", read(folder + "/latest/plan") + read(folder + "/photos/one"));
      assertFalse(exists(folder + "/.DS_Store") || exists(folder + "/photos/Thumbs.db"));
    }
    bob.succeed(words("sync ignore b !.DS_Store"));
    bob.succeed(words("sync b @"));
    assertEquals("view", run("cat @/.DS_Store"));
  }

  @Test
  void aFailedFirstUseLeavesNothingBehind() throws IOException {
    write("a/f", "1");
    fails(1, "sync typo/b @", "neither");
    fails(1, "sync a /typo/x", "/typo");
    fails(1, "sync --watch a /typo/x", "/typo");
    fails(1, "sync --direction down a @", "No such file");
    fails(1, "sync --direction up typo /demo", "No such file");
    fails(1, "sync a/f @", "Not a directory");
    fails(1, "sync conflicts a", "not in a synchronized folder");
    fails(1, "ls @", "No such file");
    assertFalse(exists("typo") || exists("a/.skerry-sync"));
    run("sync a @");
    fails(1, "sync a/x/y @", "nested");
    assertFalse(exists("a/x"));
  }

  @Test
  void rejectsInvalidArguments() {
    fails(2, "sync a", "expected LOCAL_DIR");
    fails(2, "sync a /", "expected /NAMESPACE");
    fails(2, "sync a /demo/.snapshots/s", "snapshot");
    fails(2, "sync --watch --dry-run a @", "only one");
    fails(2, "sync --every 0s a @", "--every");
    fails(2, "sync --only ../x a @", "inside the folder");
    fails(2, "sync --conflict *.md=newest a @", "keep-both");
    fails(2, "sync --direction left a @", "both, up, down");
    fails(2, "sync --dry-run confirm", "must follow 'confirm'");
  }

  @Test
  void aDryRunChangesNothing() throws IOException {
    write("a/f", "1");
    write("a/g", "2");
    assertContains("up   create     f", run("sync --dry-run a @"));
    fails(1, "ls @", "No such file");
    assertFalse(exists("a/.skerry-sync"));
    run("sync a @");
    assertContains("down create     f", run("sync --dry-run b @"));
    assertFalse(exists("b"));
    run("rm @/f");
    var before = times("a");
    assertContains("down delete     f", run("sync --dry-run a @"));
    assertContains("up   create     f", run("sync --dry-run --reset a @"));
    assertEquals(before, times("a"));
  }

  @Test
  void anotherOrVanishedTargetNeedsAReset() throws IOException {
    write("a/f", "1");
    run("sync a @/one");
    fails(1, "sync a @/two", "--reset");
    fails(1, "sync --reset a /typo/x", "/typo");
    run("rm -r @/one");
    fails(1, "sync a @/one", "no longer exists; restore it, or use --reset");
    run("sync --reset a @/two");
    assertEquals("1", run("cat @/two/f"));
    String settings = state("a").resolve("settings").toString();
    write(settings, read(settings).replace("clusterId=", "clusterId=x"));
    fails(1, "sync a @/two", "another cluster");
    write(settings, "corrupt");
    run("rm @/two/f");
    run("sync a @/two");
    assertEquals("1", run("cat @/two/f"));
  }

  @Test
  void verifyUsesTheLastSelection() throws IOException {
    write("a/in/f", "1");
    write("a/out/f", "2");
    run("sync --only ./in/ a @");
    assertEquals("in", run("ls @"));
    assertContains(
        "typo matches nothing", cli.run(List.of(words("sync --only in --only typo a @"))).err());
    assertContains("0 differences", run("sync --as alice verify a/in"));
    write("a/in/f", "3");
    fails(1, "sync verify --json a @", "\"path\":\"in/f\"");
    assertContains("1 path not synchronized", run("sync --direction down --only in a @"));
    write("b/in/f", "1");
    run("sync verify b @");
    assertFalse(exists("b/.skerry-sync"));
  }

  @Test
  void conflictsFollowTheirPatternsAndAreResolvedOffline() throws IOException {
    String sync =
        "sync --device pc --conflict *.md=merge --conflict d/=manual --conflict keep-both b @";
    String namespace = "merge-" + UUID.randomUUID(); // Unlike /demo, it keeps versions.
    run("--as admin namespace create " + namespace + " --owner alice");
    remote = "/" + namespace + "/folder";
    List<String> names = List.of("f", "f.md", "d/f.md");
    for (String name : names) {
      write("a/" + name, "1\n2\n3\n");
    }
    run("sync a @");
    run("sync b @"); // Retains no text, so the merge needs the file's history.
    for (String name : names) {
      write("a/" + name, "a\n2\n3\n");
      write("b/" + name, "1\n2\nb\n");
    }
    run("sync a @");
    fails(1, sync, "skerry sync resolve " + home.resolve("b/d/f.md"));
    assertEquals("a\n2\nb\n", read("b/f.md"));
    assertContains("f.conflict-pc-", run("sync conflicts -C unknown b/d"));
    run("sync resolve -C unknown b/f --keep local");
    run("sync resolve -C unknown b/d/f.md --keep remote");
    fails(1, "sync resolve b/f.md --keep both", "sync conflicts");
    run(sync);
    assertEquals("1\n2\nb", run("cat @/f"));
    assertEquals("a\n2\n3\n", read("b/d/f.md"));
    assertEquals("[]", run("sync conflicts --json b"));
  }

  @Test
  void aMassDeletionIsHeldRestoredAndConfirmed() throws IOException {
    for (int i = 0; i < 30; i++) {
      write("a/d/" + i, "file " + i);
    }
    run("sync a @");
    run("sync b @");
    for (String restore : List.of("sync confirm --restore a", "sync --restore-deleted a @")) {
      Files.move(home.resolve("a/d"), Files.createTempDirectory(home, "away").resolve("d"));
      assertEquals(1, fails(1, "sync a @", "skerry sync confirm").errorLines().size());
      run(restore);
      assertEquals("file 7", read("a/d/7"));
    }
    Files.move(home.resolve("a/d"), home.resolve("away"));
    run("sync --confirm-deletions a @");
    fails(1, "sync b @", "skerry sync confirm");
    run("sync confirm b");
    assertFalse(exists("b/d"));
  }

  /// The files are too few for the alert, which would degrade the shared cluster.
  @Test
  void aMassRewriteIsHeldOnEachDeviceAndUndoneByThePrintedCommand(LocalCluster cluster)
      throws IOException {
    String namespace = "sync-" + UUID.randomUUID();
    try (Skerry admin = cluster.connect("admin")) {
      admin
          .cluster()
          .createNamespace(NamespaceSpec.of(namespace).withDefaultRole(NamespaceRole.WRITER));
    }
    remote = "/" + namespace + "/team";
    for (int i = 0; i < 6; i++) {
      write("a/" + i, "file " + i);
    }
    run("sync a @");
    run("sync b @");
    for (int i = 0; i < 6; i++) {
      Files.write(home.resolve("a/" + i), Contents.of(i, 1_000));
    }
    assertFalse(fails(1, "sync a @", "encrypted locally").err().contains("skerry undo"));
    for (int i = 0; i < 3; i++) {
      Files.move(home.resolve("a/" + i), home.resolve("a/" + i + ".locked"));
    }
    assertEquals(1, fails(1, "sync a @", "skerry sync confirm").errorLines().size());
    assertEquals("file 0", run("cat @/0"));
    run("sync confirm a");

    String held = fails(1, "sync b @", "encrypted remotely").err();
    assertEquals("file 5", read("b/5"));
    run(held.replaceFirst("(?s).*skerry (undo [^)]*)\\).*", "$1") + " --yes");
    for (String folder : List.of("a", "b")) {
      run("sync " + folder + " @");
      for (int i = 0; i < 6; i++) {
        assertEquals("file " + i, read(folder + "/" + i));
        assertFalse(exists(folder + "/" + i + ".locked"));
      }
    }
  }

  @Test
  void aReplacedClusterDirectoryStopsTheSync() throws IOException {
    write("a/f", "1");
    run("sync a @/one");
    run("mv @/one @/original");
    run("mkdir @/one");
    fails(1, "sync a @/one", "was replaced by another directory");
    assertEquals("", run("ls @/one"));
    run("mv @/one @/other");
    run("mv @/original @/one");
    assertEquals("up to date", run("sync a @/one"));
    Files.delete(state("a").resolve("state.db"));
    fails(0, "sync a @/one", "files that only one side has deleted return");
  }

  @Test
  void aBackupRestoredOverTheFolderIsNoticed() throws IOException {
    write("a/f", "1");
    run("sync a @");
    Commands.run("cp", "-a", home + "/a", home + "/backup");
    write("a/later", "1");
    run("sync a @");
    run("rm @/later");
    Commands.run("cp", "-a", home + "/backup/.", home + "/a");

    fails(0, "sync a @", "restored from a backup");
    assertEquals("", cli.run(List.of(words("sync a @"))).err());
  }

  @Test
  void ignoredFilesStayPrivateWhateverOthersDo() throws IOException {
    write("a/.env", "secret");
    write("a/d/key", "secret");
    write("a/d/.skerryignore", "key");
    fails(2, "sync ignore a [", "not a gitignore pattern");
    assertEquals(".env", run("sync ignore a .env"));
    assertContains("(1 path ignored)", run("sync a @"));
    fails(2, "sync ignore a/d x", "is inside");
    run("sync b @");
    write("b/.skerryignore", "!.env");
    write("b/d/.skerryignore", "#");
    run("sync b @");
    assertFalse(fails(1, "sync a @", "d/key: no longer ignored").err().contains(".env"));
    run("sync confirm a");
    assertEquals("secret", run("cat @/d/key"));
    fails(1, "cat @/.env", "No such file");
    assertEquals("[]", run("sync ignore --json --remove a .env"));
    run("sync a @");
    assertEquals("secret", run("cat @/.env"));
  }

  @Test
  void commandsReachARunningSyncInADeepFolder() throws Exception {
    String deep = "x".repeat(120);
    write("a/f", "first");
    write(deep + "/f", "second");
    run("sync a @");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Thread sync =
        Thread.ofPlatform()
            .start(() -> cli.run(List.of(words("sync --json --every 1h " + deep + " @")), out));
    try {
      await()
          .atMost(TIMEOUT)
          .until(() -> out.toString(StandardCharsets.UTF_8).contains("\"conflicts\":1"));
      fails(1, "sync " + deep + " @", deep);
      assertEquals("up to date (dry run)", run("sync --dry-run " + deep + " @"));
      assertContains("f.conflict-", run("sync conflicts " + deep));
      fails(1, "sync resolve --keep local " + deep + "/g", "sync conflicts");
      run("sync resolve --keep local " + deep + "/f");
      await().atMost(TIMEOUT).untilAsserted(() -> assertEquals("second", run("cat @/f")));
      run("sync confirm " + deep);
      run("sync verify " + deep);
    } finally {
      sync.interrupt();
      assertTrue(sync.join(TIMEOUT));
    }
    assertEquals("up to date", run("sync " + deep + " @"));
  }

  @Test
  void aWatchStartsOfflineReconnectsAndStopsOnSigterm(LocalCluster cluster) throws Exception {
    write("a/f", "offline");
    try (FreePorts ports = new FreePorts(1)) {
      int port = ports.next();
      Process watch = start("sync --watch --as alice --timeout 600 -C 127.0.0.1:" + port + " a @");
      try {
        awaitText("log", "skerry: offline");
        int server = HostPort.parse(cluster.metadataServers().getFirst()).port();
        try (var _ = new Partitions().proxy("m1", port, server, Map::of)) {
          awaitText("log", "up: 1 file");
          assertContains("back online", read("log"));
          run("cp @/f @/g");
          awaitText("a/g", "offline");
          write("a/f", "online");
          await().atMost(TIMEOUT).until(() -> run("cat @/f"), "online"::equals);
          watch.destroy();
          assertTrue(watch.waitFor(TIMEOUT));
        }
      } finally {
        watch.destroyForcibly();
      }
    }
    try (var sockets = Files.list(home.resolve(".local/state/skerry/control"))) {
      assertEquals(List.of(), sockets.toList());
    }
    assertFalse(read("log").contains("internal error"), read("log"));
  }

  private Process start(String line) throws IOException {
    List<String> command = new CliRun(home).processCommand("-Xmx128m");
    command.addAll(List.of(words(line)));
    ProcessBuilder builder = new ProcessBuilder(command).directory(home.toFile());
    builder.environment().put("HOME", home.toString());
    return builder.redirectErrorStream(true).redirectOutput(home.resolve("log").toFile()).start();
  }

  private void awaitText(String path, String text) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertContains(text, exists(path) ? read(path) : ""));
  }
}
