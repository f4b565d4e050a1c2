package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.Direction;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import io.skerry.testkit.sync.SyncedFolder;
import io.skerry.transfer.tree.EntryMover;
import java.io.IOException;
import java.net.URI;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// P5: in the CLI, the library, `java.nio.file` and the console, a copy withholds what its source
/// does, and a link publishes no other file. Bob is a member of `team` and has no other access.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@ResourceLock(TestSharedConsole.LOCK)
class P5DerivedPrivacyTest {
  private static TestSharedConsole console;
  private static TestConsole alice;
  private static TestConsole bob;
  private static FileSystem files;
  private static TestNamespace space;
  private static TestNamespace other;
  private static java.nio.file.FileSystem nio;
  private static java.nio.file.FileSystem bobsNio;

  @TempDir Path home;
  private String team;
  private CliRun cli;

  /// Copies a file or tree to a path that may exist.
  private interface Copier {
    void copy(String source, String target) throws Exception;
  }

  @BeforeAll
  static void start(LocalCluster cluster, @TempDir Path profiles) throws IOException {
    console = new TestSharedConsole(cluster);
    alice = new TestConsole(cluster, "alice");
    bob = new TestConsole(cluster, "bob");
    files = alice.skerry().files();
    space = TestNamespace.create(cluster, "derived", alice);
    other = TestNamespace.create(cluster, "derived-other", alice);
    CliRun owner = CliRun.of(cluster, profiles, List.of("alice"));
    for (TestNamespace each : List.of(space, other)) {
      owner.succeed("namespace", "grant", each.name(), "everybody", "none");
    }
    nio = open(cluster, "alice");
    bobsNio = open(cluster, "bob");
  }

  private static java.nio.file.FileSystem open(LocalCluster cluster, String user)
      throws IOException {
    return FileSystems.newFileSystem(
        URI.create("skerry://derived-" + user + "/"), Map.of("client", cluster.config(user, "a")));
  }

  @AfterAll
  static void stop() throws IOException {
    bobsNio.close();
    nio.close();
    bob.close();
    alice.close();
    console.close();
  }

  @BeforeEach
  void share(LocalCluster cluster) throws IOException {
    team = files.createDirectory(space.path(UUID.randomUUID().toString()), 0755).path();
    files.shares().add(team, "user:bob", NamespaceRole.WRITER, _ -> {});
    cli = CliRun.of(cluster, home, List.of("alice", "bob"));
  }

  private static String write(String path, String text, int mode, int umask) throws IOException {
    try (FileWriter out =
        files.create(
            path, CreateOptions.defaults().overwriting().withMode(mode).withUmask(umask))) {
      out.write(text.getBytes(UTF_8), 0, text.length());
    }
    return path;
  }

  private static String write(String path, String text) throws IOException {
    return write(path, text, 0644, 0);
  }

  private static String seenByBob(String path) throws IOException {
    try {
      return new String(Contents.read(bob.skerry().files(), path), UTF_8);
    } catch (SkerryException e) {
      assertTrue(
          Set.of(ErrorCode.PERMISSION_DENIED, ErrorCode.ROLE_REFUSED).contains(e.errorCode()),
          e::toString);
      return "denied";
    }
  }

  private String local(String name, String text, String permissions) throws IOException {
    Path file = Files.writeString(home.resolve(name), text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(permissions))
        .toString();
  }

  private Map<String, Copier> copiers() {
    Map<String, Copier> all = new TreeMap<>();
    all.put("cp", (from, to) -> cli.succeed("cp", "-f", from, to));
    all.put("nio", (from, to) -> Files.copy(nio.getPath(from), nio.getPath(to), REPLACE_EXISTING));
    all.put(
        "nio-attributes",
        (from, to) ->
            Files.copy(nio.getPath(from), nio.getPath(to), REPLACE_EXISTING, COPY_ATTRIBUTES));
    all.put("console", P5DerivedPrivacyTest::copyAsConsole);
    return all;
  }

  private static void copyAsConsole(String from, String to) throws IOException {
    Optional<FileStatus> replaced =
        files.exists(to) ? Optional.of(files.stat(to)) : Optional.empty();
    List<Throwable> failures = new CopyOnWriteArrayList<>();
    new EntryMover(alice.skerry(), failures::add)
        .copy(files.stat(from), new EntryMover.Target(to, replaced));
    assertEquals(List.of(), failures);
  }

  /// Returns sources by what bob must read in their copies: their content, or "denied".
  private Map<String, String> sources(String directory) throws IOException {
    files.createDirectory(directory, 0755);
    String excluding = write(directory + "/excluding", "x");
    cli.succeed("setfacl", "-m", "u:bob:-", excluding);
    return Map.of(
        write(directory + "/plain", "x"),
        "x",
        write(directory + "/umasked", "x", 0666, 077),
        "x",
        write(directory + "/private", "x", 0600, 022),
        "denied",
        excluding,
        "denied");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCopyWithholdsWhatItsSourceDoes(boolean acrossNamespaces) throws Exception {
    String directory = acrossNamespaces ? other.path("sources") : team + "/sources";
    for (Map.Entry<String, String> source : sources(directory).entrySet()) {
      for (Map.Entry<String, Copier> copier : copiers().entrySet()) {
        String name = team + "/" + copier.getKey() + "-" + files.stat(source.getKey()).name();
        for (String target : List.of(name, write(name + "-existing", "old"))) {
          copier.getValue().copy(source.getKey(), target);
          assertEquals(source.getValue(), seenByBob(target), target);
          assertEquals(name.endsWith("private"), files.stat(target).isPrivate(), target);
        }
      }
    }
  }

  @Test
  void aCopyOutOfAPrivateDirectoryOfAShareIsPrivate() throws Exception {
    files.createDirectory(team + "/closed", 0700);
    files.createDirectory(team + "/closed/sub", 0755);
    String secret = write(team + "/closed/sub/f", "x");
    List<String> copies =
        new ArrayList<>(List.of("tree/f", "cloned/f", "clone", "range", "joined"));
    for (Map.Entry<String, Copier> copier : copiers().entrySet()) {
      String name = copier.getKey();
      copier.getValue().copy(secret, team + "/" + name);
      copier.getValue().copy(secret, write(team + "/existing-" + name, "old"));
      copies.addAll(List.of(name, "existing-" + name));
    }
    cli.succeed("cp", "-r", team + "/closed/sub", team + "/tree");
    files.cloneTree(team + "/closed/sub", team + "/cloned", /* exact= */ false);
    files.cloneFile(secret, team + "/clone", 0644);
    files.cloneRange(secret, 0, 1, write(team + "/range", ""), 0);
    files.concatenate(write(team + "/joined", ""), List.of(write(team + "/closed/part", "x")));
    for (String copy : copies) {
      assertEquals("denied", seenByBob(team + "/" + copy), copy);
    }

    cli.succeed("cp", secret, team + "/closed/inside");
    assertFalse(files.stat(team + "/closed/inside").isPrivate());
    String unshared = files.createDirectory(team + "-home", 0700).path();
    cli.succeed("cp", write(unshared + "/f", "x"), team + "/published");
    assertEquals("x", seenByBob(team + "/published"));
  }

  @Test
  void clonesAndConcatenationsWithholdWhatTheirSourcesDo() throws Exception {
    Map<String, String> sources = sources(team + "/d");
    cli.succeed("cp", "-r", "--reflink", team + "/d", team + "/reflink");
    files.cloneTree(team + "/d", team + "/tree", /* exact= */ false);
    for (Map.Entry<String, String> source : sources.entrySet()) {
      String path = source.getKey();
      files.cloneFile(path, path + ".clone", 0644);
      files.cloneRange(path, 0, 1, write(path + ".range", ""), 0);
      files.concatenate(write(path + ".joined", ""), List.of(path));
      for (String copy :
          List.of(
              path + ".clone",
              path + ".range",
              path + ".joined",
              path.replace("/d/", "/reflink/"),
              path.replace("/d/", "/tree/"))) {
        assertEquals(source.getValue(), seenByBob(copy), copy);
      }
    }
  }

  @Test
  void theCopyOfADirectoryWithholdsItsEntriesAlsoWhenItIsMerged() throws Exception {
    files.createDirectory(team + "/private", 0700);
    files.createDirectory(team + "/umasked", 0777, 077);
    cli.succeed(
        "setfacl", "-m", "u:bob:-", files.createDirectory(team + "/excluding", 0755).path());
    for (String name : List.of("private", "umasked", "excluding")) {
      String source = team + "/" + name;
      write(source + "/f", "x");
      files.createDirectory(source + "-merged", 0755);
      write(source + "-merged/earlier", "x");
      cli.succeed("cp", "-r", source, source + "-cp");
      cli.succeed("cp", "-rT", source, source + "-merged");
      copyAsConsole(source, source + "-console");
      Files.copy(nio.getPath(source), nio.getPath(source + "-nio"));
      write(source + "-nio/f", "x");
      for (String copy : List.of("-cp", "-merged", "-console", "-nio")) {
        assertEquals(
            name.equals("umasked") ? "x" : "denied", seenByBob(source + copy + "/f"), name + copy);
      }
      assertEquals("x", seenByBob(source + "-merged/earlier"));
    }
  }

  @Test
  void aPrivateLocalFileStaysPrivateInBothDirections() throws Exception {
    String secret = local("secret", "x", "rw-------");
    String version = files.stat(write(team + "/versioned", "old")).versionId();
    cli.succeed("put", secret, team + "/new");
    cli.succeed("put", "-f", secret, write(team + "/existing", "old"));
    cli.succeed("put", "--if-version", version, secret, team + "/versioned");
    Files.move(Path.of(local("moved", "x", "rw-------")), nio.getPath(team + "/moved"));
    Files.move(Path.of(local("open", "x", "rw-r--r--")), nio.getPath(team + "/open"));
    for (String name : List.of("/new", "/existing", "/versioned", "/moved")) {
      assertEquals("denied", seenByBob(team + name), name);
    }
    assertEquals("x", seenByBob(team + "/open"));
    assertTrue(cli.succeed("stat", team + "/new").contains("private"));
    cli.succeed("get", team + "/existing", "back");
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(home.resolve("back")));

    CliRun.Result refused =
        cli.run(List.of("--as", "bob", "put", "-f", secret, write(team + "/alices", "old")));
    assertTrue(refused.exitCode() == 1 && refused.err().contains("is private"), refused::toString);
    assertEquals("old", seenByBob(team + "/alices"));
  }

  @Test
  void aUmaskAloneMakesNoUploadPrivate() throws Exception {
    String script =
        """
        umask 077; mkdir -p t/d; echo -n x >t/d/f
        "$@" put -r t %1$s; "$@" put -r t %1$s
        echo -n x | "$@" put /dev/stdin %1$s/piped
        """
            .formatted(team);
    List<String> command = new ArrayList<>(List.of("bash", "-ec", script, "-"));
    command.addAll(cli.processCommand());
    Process put =
        new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true).start();
    String output = new String(put.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, put.waitFor(), output);
    assertEquals("x", seenByBob(team + "/t/d/f"));
    assertEquals("x", seenByBob(team + "/piped"));
  }

  @Test
  void restoresWithholdWhatTheirSourcesDid() throws Exception {
    String file = write(team + "/f", "secret", 0600, 0);
    String secret = files.stat(file).versionId();
    write(file, "clean");
    files.setMode(file, 0644);
    assertEquals("clean", seenByBob(file));
    files.versions().restore(file, secret);
    assertEquals("denied", seenByBob(file));

    String shared = write(team + "/shared", "x", 0666, 077);
    String id = files.stat(shared).versionId();
    files.delete(shared);
    bob.skerry().files().versions().restore(shared, id);
    assertEquals("x", new String(Contents.read(files, shared), UTF_8));

    Map<String, String> sources = sources(team + "/d");
    files.snapshots().create(space.name(), "before");
    files.deleteTree(team + "/d");
    cli.succeed(
        "snapshot", "restore", "--yes", space.name(), "before", files.stat(team).name() + "/d");
    for (Map.Entry<String, String> source : sources.entrySet()) {
      String path = source.getKey();
      assertEquals(source.getValue(), seenByBob(path), path);
      files.delete(path);
      files.trash().restore(files.trash().list(path).iterator().next(), path + ".restored");
      assertEquals(source.getValue(), seenByBob(path + ".restored"), path);
    }
  }

  @Test
  void aWatchedFolderEndsTheLinkOfAFileThatIsDeletedAndCreatedAgain(@TempDir Path temp)
      throws Exception {
    Path folder = temp.resolve("folder");
    var settings =
        new FolderSettings(
            Files.createDirectory(folder), team, Direction.BOTH, List.of(), List.of(), 0, "test");
    var user = new ProcessEnvironment(Map.of(), folder, temp.resolve("home"));
    TestConsole saved = link(write(team + "/saved", "old"));
    TestConsole recreated = link(write(team + "/recreated", "old"));
    try (FolderSync sync =
        FolderSync.open(alice.skerry(), settings, Set.of(), SyncListener.NONE, user)) {
      sync.watch(() -> {});
      sync.sync(Scan.RETRY);
      Files.move(
          Files.writeString(folder.resolve("draft"), "new"), folder.resolve("saved"), ATOMIC_MOVE);
      Files.delete(folder.resolve("recreated"));
      Files.writeString(folder.resolve("recreated"), "other");
      SyncedFolder.awaitClosed(folder);
      assertEquals(List.of(), sync.sync(Scan.RETRY).problems());
    }
    assertEquals("new", published(saved));
    assertEquals("other", seenByBob(team + "/recreated"));
    assertEquals("ended", published(recreated));
  }

  private static TestConsole link(String path) throws IOException {
    String url = files.shares().createLink(path, Duration.ZERO, "", "").url();
    return console.with("link." + url.substring(url.lastIndexOf('/') + 1));
  }

  private static String published(TestConsole visitor) throws IOException {
    TestConsole.Reply visit = visitor.get("/api/visit");
    return visit.status() != 200
        ? "ended"
        : visitor.download("/api/files/download", "path", visit.ok().get("root").asString()).text();
  }

  private static void upload(TestConsole user, String path, String... more) throws IOException {
    String[] query =
        Stream.concat(
                Stream.of("path", path, "replace", files.stat(path).versionId()), Stream.of(more))
            .toArray(String[]::new);
    user.upload("/api/files/upload", "new".getBytes(UTF_8), query).ok();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anotherFileEndsALinkAndASaveKeepsIt(boolean inShare) throws Exception {
    String directory = inShare ? team : other.fill("links", List.of());
    String source = write(directory + "/source", "new");
    String upload = local("upload", "new", "rw-r--r--");
    Map<String, Copier> ending = copiers();
    ending.put(
        "put",
        (_, to) ->
            assertTrue(
                cli.run(List.of("put", "-f", upload, to)).err().contains("share link has ended")));
    ending.put(
        "upload",
        (_, to) -> {
          var plan = Map.of("files", List.of(Map.of("path", to, "size", 3, "offset", 0)));
          assertEquals(
              to, alice.post("/api/files/upload-plan", plan).ok().at("/linked/0").asString());
          upload(alice, to);
        });
    Map<String, Copier> keeping =
        Map.of(
            "put-keeping", (_, to) -> cli.succeed("put", "-f", "--keep-share-links", upload, to),
            "upload-keeping", (_, to) -> upload(alice, to, "keepLinks", "true"),
            "write", (_, to) -> write(to, "new"),
            "draft",
                (_, to) -> {
                  Path draft = Files.createTempFile(nio.getPath(directory), "draft", ".json");
                  Files.move(Files.writeString(draft, "new"), nio.getPath(to), ATOMIC_MOVE);
                });
    for (Map<String, Copier> group : List.of(ending, keeping)) {
      for (Map.Entry<String, Copier> copier : group.entrySet()) {
        String file = write(directory + "/" + copier.getKey(), "old");
        TestConsole visitor = link(file);
        assertEquals("old", published(visitor));
        copier.getValue().copy(source, file);
        assertEquals(
            keeping.containsKey(copier.getKey()) ? "new" : "ended", published(visitor), file);
        assertEquals(inShare ? "new" : "denied", seenByBob(file), file);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0644, 0600})
  void theGranteeOfOneFileEditsIt(int mode) throws Exception {
    String file = write(other.fill("alone-" + mode, List.of()) + "/f", "old", mode, 0);
    files.shares().add(file, "user:bob", NamespaceRole.WRITER, _ -> {});
    assertTrue(files.stat(file).hasShares());

    cli.succeed("--as", "bob", "get", file, "copy");
    Files.writeString(home.resolve("copy"), "put");
    cli.succeed("--as", "bob", "put", "-f", "copy", file);
    assertEquals("put", seenByBob(file));

    assertTrue(Files.isWritable(bobsNio.getPath(file)));
    assertFalse(Files.isWritable(bobsNio.getPath(file).getParent()));
    Files.writeString(bobsNio.getPath(file), "nio");
    assertEquals("nio", seenByBob(file));

    assertTrue(
        bob.get("/api/files/places").ok().get("shared").findValuesAsString("path").contains(file));
    assertTrue(bob.get("/api/files/access", "path", file).ok().get("write").asBoolean());
    bob.post(
            "/api/files/upload-plan",
            Map.of("files", List.of(Map.of("path", file, "size", 3, "offset", 0))))
        .ok();
    bob.upload(
            "/api/files/upload",
            new byte[0],
            "path",
            file,
            "size",
            "3",
            "replace",
            files.stat(file).versionId())
        .ok();
    upload(bob, file);
    assertEquals("new", seenByBob(file));

    cli.succeed("put", "-f", local("again", "own", "rw-r--r--"), file);
    assertEquals("own", seenByBob(file));
  }
}
