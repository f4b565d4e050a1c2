package io.skerry.testkit.semantics;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileReader;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.SnapshotStatus;
import io.skerry.client.StagedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.transfer.cluster.ClusterStore;
import io.skerry.transfer.restore.RestoreListener;
import io.skerry.transfer.restore.SnapshotRestore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/// Tests `skerry snapshot diff` and `skerry snapshot restore`, each in a namespace of its own.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SnapshotRestoreTest {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();

  private final String namespace = "rollback" + NAMESPACES.incrementAndGet();
  private final String root = "/" + namespace;
  private Skerry alice;
  private FileSystem files;
  private CliRun cli;

  @BeforeEach
  void connect(LocalCluster cluster, @TempDir Path home) throws IOException {
    try (Skerry admin = cluster.connect("admin")) {
      admin.cluster().createNamespace(TestNamespaces.plain(namespace).withOwner("alice"));
    }
    alice = cluster.connect("alice");
    files = alice.files();
    cli = CliRun.of(cluster, home, List.of("alice", "admin"));
  }

  @AfterEach
  void disconnect() {
    alice.close();
  }

  @Test
  void restoresEveryKindOfChangeAndCanBeUndone() throws IOException {
    populate();
    files.snapshots().create(namespace, "s");
    Map<String, Object> original = describe();
    damage();
    Map<String, Object> damaged = describe();
    FileStatus untouched = files.stat(at("untouched"));

    assertTrue(cli.run(List.of("snapshot", "restore", namespace, "s")).err().contains("--yes"));
    String plan = restore("s", "--dry-run").out();
    assertTrue(plan.contains("replace " + at("forged")), plan);
    assertEquals(damaged, describe());
    assertEquals(1, files.snapshots().list(namespace).size());

    CliRun.Result result = restore("s");
    assertEquals("", result.err());
    assertEquals(original, describe());
    assertEquals(untouched, files.stat(at("untouched")));
    assertEquals(
        plan.substring(plan.lastIndexOf(':')),
        result.out().substring(result.out().lastIndexOf(':')));
    assertTrue(
        files
            .snapshots()
            .sharesData(files.stat(at("large")), files.stat(at(".snapshots/s/large"))));
    String again = restore("s", "--dry-run", "--json").out();
    assertTrue(again.startsWith("{\"entries\":[],"), again);

    String safety = files.snapshots().list(namespace).get(1).name();
    assertTrue(result.out().contains(safety));
    assertEquals("", restore(safety).err());
    assertEquals(damaged, describe());
  }

  private void populate() throws IOException {
    for (String name :
        List.of(
            "untouched",
            "forged",
            "x",
            "y",
            "file",
            "dir/f",
            "moved/a/f",
            "locked/f",
            "h1",
            "k1",
            "tagged")) {
      write(name, name);
    }
    write("large", "data".repeat(100_000));
    files.punchHole(at("large"), 65_536, 131_072);
    files.createLink(at("h2"), at("h1"));
    files.createLink(at("k2"), at("k1"));
    files.createLink(at("dir/g"), at("dir/f"));
    files.createSymbolicLink(at("link"), "x");
    files.createSpecial(at("dir/fifo"), FileType.FIFO, 0640, 0);
    for (String name : List.of("tagged", "dir", "dir/f")) {
      files.attributes().set(at(name), "user.a", new byte[] {1}, FileAttributes.SetMode.ANY);
    }
    cli.succeed("setfacl", "-m", "u:bob:r", at("dir"), at("tagged"));
    files.setMode(at("locked/f"), 0444);
    files.setMode(at("locked"), 0555);
  }

  private void damage() throws IOException {
    Instant mtime = files.stat(at("forged")).mtime();
    write("forged", "FORGED");
    files.setTimes(at("forged"), Optional.empty(), Optional.of(mtime));
    files.exchange(at("x"), at("y"));
    files.delete(at("file"));
    write("file/below/f", "new");
    files.deleteTree(at("dir"));
    files.createSymbolicLink(at("dir"), "locked");
    files.rename(at("moved"), at("elsewhere"), false);
    files.setMode(at("locked"), 0755);
    files.setMode(at("locked/f"), 0666);
    write("locked/f", "new");
    write("locked/extra", "new");
    files.setMode(at("locked"), 0555);
    write("h1", "new");
    files.createLink(at("h3"), at("h1"));
    files.delete(at("k1"));
    files.delete(at("link"));
    write("link", "new");
    files.truncate(at("large"), 5);
    files.attributes().set(at("tagged"), "user.b", new byte[0], FileAttributes.SetMode.ANY);
    files.attributes().setAcl(at("tagged"), List.of());
  }

  @Test
  void restoresOnlyThePathAndItsMissingAncestors() throws IOException {
    write("a/b/wanted", "old");
    write("a/b/other", "old");
    files.snapshots().create(namespace, "s");
    files.deleteTree(at("a"));
    write("new", "new");
    for (String path : List.of("new", "", "/demo/a", "a/..", ".snapshots/s")) {
      assertEquals(1, restore("s", path).errorLines().size(), path);
    }
    assertEquals(1, files.snapshots().list(namespace).size());
    assertEquals("", restore("s", "a/b/wanted").err());
    assertEquals(
        Set.of(root, at("a"), at("a/b"), at("a/b/wanted"), at("new")), describe().keySet());
    assertEquals("", restore("s", at("a/")).err());
    assertEquals("old", read(at("a/b/other")));
  }

  @Test
  void keepsWritesMadeAfterTheSafetySnapshot() throws IOException {
    write("edited", "old");
    write("restored", "old");
    files.snapshots().create(namespace, "s");
    write("restored", "new");
    write("extra/f", "new");
    List<String> late = List.of("created", "edited", "extra/f");
    Recorder recorder =
        new Recorder() {
          @Override
          public void started(SnapshotStatus safety) {
            late.forEach(name -> assertDoesNotThrow(() -> write(name, "late")));
          }
        };
    SnapshotRestore.of(alice, namespace, "s", List.of()).run(recorder);
    for (String name : late) {
      assertEquals("late", read(at(name)));
      assertTrue(recorder.problems.contains("conflict " + at(name)), recorder.problems::toString);
    }
    assertEquals("old", read(at("restored")));
  }

  @Test
  void repeatingAnInterruptedRestoreKeepsWhatIsDone() throws IOException {
    for (int i = 0; i < 100; i++) {
      write("d/f" + i, "old");
    }
    files.snapshots().create(namespace, "s");
    Map<String, Object> original = describe();
    files.deleteTree(at("d"));
    Thread caller = Thread.currentThread();
    Recorder interrupting =
        new Recorder() {
          @Override
          public void completed(Action action, String path) {
            caller.interrupt();
          }
        };
    SnapshotRestore restore = SnapshotRestore.of(alice, namespace, "s", List.of());
    assertThrows(InterruptedIOException.class, () -> restore.run(interrupting));
    assertTrue(Thread.interrupted());
    List<FileStatus> done = files.list(at("d")).toList();
    assertTrue(!done.isEmpty() && done.size() < 100);
    assertEquals("", restore("s").err());
    assertEquals(original, describe());
    assertTrue(files.list(at("d")).toList().containsAll(done));
    assertEquals(3, files.snapshots().list(namespace).size());
  }

  @Test
  void entriesThatWereMadePrivateStayPrivateUnlessReopened() throws IOException {
    List<String> withheld = List.of("edited", "acl", "moved", "deleted", "dir", "gone");
    for (String name : List.of("edited", "acl", "moved", "deleted", "dir/f", "gone/f", "open")) {
      write(name, "old");
    }
    cli.succeed("setfacl", "-m", "user:bob:r", at("acl"));
    files.snapshots().create(namespace, "s");
    Map<String, Object> original = describe();
    write("edited", "new");
    for (String name : withheld) {
      cli.succeed("chmod", "go=", at(name));
    }
    files.rename(at("moved"), at("away"), false);
    cli.succeed("rm", "-r", at("deleted"), at("gone"), at("open"));

    cli.succeed("cp", at(".snapshots/s/deleted"), at("copy"));
    assertTrue(files.stat(at("copy")).isPrivate());

    CliRun.Result result = restore("s", "--as", "admin");
    assertEquals(0, result.exitCode(), result::err);
    assertTrue(result.err().contains("snapshot: 6; --reopen"), result::err);
    for (String name : withheld) {
      assertTrue(files.stat(at(name)).isPrivate(), name);
    }
    assertEquals("old", read(at("edited")));
    assertFalse(files.stat(at("open")).isPrivate());
    assertTrue(restore("s", "--dry-run", "--json").out().startsWith("{\"entries\":[],"));

    assertEquals("", restore("s", "--reopen").err());
    assertEquals(original, describe());
  }

  @Test
  void leavesWhatOnlyAnAdministratorCanRestore() throws IOException {
    write("private/f", "old");
    write("theirs", "old");
    files.setMode(at("private"), 0700);
    cli.succeed("--as", "admin", "chown", "bob", at("private"), at("theirs"));
    files.snapshots().create(namespace, "s");
    cli.succeed("--as", "admin", "chmod", "777", at("private"));
    files.rename(at("theirs"), at("renamed"), false);

    CliRun.Result result = restore("s");
    assertEquals(1, result.exitCode());
    assertTrue(result.err().contains("private: Permission denied"), result::err);
    assertEquals(Set.of(root, at("private"), at("private/f"), at("renamed")), describe().keySet());
    assertEquals("", restore("s", "--as", "admin").err());
    assertEquals("bob", files.stat(at("theirs")).owner());
    assertEquals(0700, files.stat(at("private")).mode());
  }

  @Test
  void diffSpansPagesAndShowsAStagedFileOnceItIsPublished() throws IOException {
    write("a", "old");
    try (StagedFile staged = files.stage(at("staged"), "", false)) {
      files.snapshots().create(namespace, "s");
      staged.skip(1);
      staged.checkpoint();
      assertEquals("[]", cli.succeed("snapshot", "diff", namespace, "s", "--json"));
      staged.publish(EntryAttributes.ofMode(0644), false);
    }
    files.rename(at("a"), at("b"), false);
    files.snapshots().create(namespace, "t");
    files.createAll(
        IntStream.range(0, 4_000)
            .mapToObj(i -> NewEntry.directory(at("d" + i), EntryAttributes.ofMode(0755)))
            .toList());
    assertEquals(
        List.of(
            "created  " + at("staged"),
            "modified " + root,
            "renamed  " + at("a") + " -> " + at("b")),
        cli.succeed("snapshot", "diff", namespace, "s", "t").lines().sorted().toList());
    assertEquals(4_001, cli.succeed("snapshot", "diff", namespace, "t").lines().count());
    assertTrue(
        cli.run(List.of("snapshot", "diff", namespace, "s", "u"))
            .err()
            .contains("No such snapshot: \"u\""));
  }

  private static class Recorder implements RestoreListener {
    final List<String> problems = new CopyOnWriteArrayList<>();

    @Override
    public void started(SnapshotStatus safety) {}

    @Override
    public void completed(Action action, String path) {}

    @Override
    public void conflict(String path) {
      problems.add("conflict " + path);
    }

    @Override
    public void failed(String path, SkerryException cause) {
      problems.add(cause.toString());
    }
  }

  private CliRun.Result restore(String... arguments) {
    List<String> command = new ArrayList<>(List.of("snapshot", "restore", "--yes", namespace));
    command.addAll(List.of(arguments));
    return cli.run(command);
  }

  private String at(String name) {
    return root + "/" + name;
  }

  private void write(String name, String text) throws IOException {
    String path = at(name);
    files.createDirectories(path.substring(0, path.lastIndexOf('/')), 0755);
    try (FileWriter writer = files.create(path, CreateOptions.defaults().overwriting())) {
      writer.write(text.getBytes(StandardCharsets.UTF_8), 0, text.length());
    }
  }

  private String read(String path) throws IOException {
    try (FileReader reader = files.open(path)) {
      return new String(reader.stream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /// Returns everything that a restore must reproduce, by path.
  private Map<String, Object> describe() throws IOException {
    Map<String, Object> tree = new TreeMap<>();
    Map<Long, String> firstLinks = new HashMap<>();
    Deque<FileStatus> pending = new ArrayDeque<>(List.of(files.stat(root)));
    while (!pending.isEmpty()) {
      FileStatus entry = pending.remove();
      String path = entry.path();
      EntryAttributes attributes = ClusterStore.attributes(files, path, entry);
      Map<String, String> xattrs = new TreeMap<>();
      attributes.xattrs().forEach((name, value) -> xattrs.put(name, Arrays.toString(value)));
      tree.put(
          path,
          List.of(
              entry.type(),
              attributes.withXattrs(Map.of()),
              xattrs,
              entry.links(),
              entry.holeBytes(),
              entry.linkTarget(),
              firstLinks.computeIfAbsent(entry.inode(), _ -> path),
              entry.isRegular() ? read(path).hashCode() : 0));
      if (entry.isDirectory()) {
        pending.addAll(files.list(path).toList());
      }
    }
    return tree;
  }
}
