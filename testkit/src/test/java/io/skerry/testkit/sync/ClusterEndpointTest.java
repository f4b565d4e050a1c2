package io.skerry.testkit.sync;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertThrowsExactly;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAcls;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.internal.cluster.ClusterEndpoint;
import io.skerry.sync.internal.endpoint.Attributes;
import io.skerry.sync.internal.endpoint.Endpoint;
import io.skerry.sync.internal.endpoint.Entry;
import io.skerry.sync.internal.endpoint.Layout;
import io.skerry.sync.internal.endpoint.Operation;
import io.skerry.sync.internal.endpoint.Outcome;
import io.skerry.sync.internal.endpoint.PieceIndex;
import io.skerry.sync.internal.endpoint.Sink;
import io.skerry.sync.internal.endpoint.Source;
import io.skerry.sync.internal.endpoint.TreePath;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;

/// The endpoint contract, and the cluster's permissions, history and change feed.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class ClusterEndpointTest extends EndpointContract {
  private static final List<AclEntry> SHARED_WITH_BOB =
      List.of(
          new AclEntry(AclEntry.Tag.OWNER, "", 7),
          new AclEntry(AclEntry.Tag.USER, "bob", 7),
          new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 5),
          new AclEntry(AclEntry.Tag.MASK, "", 7),
          new AclEntry(AclEntry.Tag.OTHER, "", 0));

  private static Skerry alice;
  private static Skerry bob;
  private static Skerry admin;

  private static FileSystem files;

  private final String parent = "/sync-endpoint/" + UUID.randomUUID();
  private final String root = parent + "/root";
  private ClusterEndpoint asBob;

  @BeforeAll
  static void connect(LocalCluster cluster) throws IOException {
    // The endpoint must not see what this client caches.
    alice =
        Skerry.connect(
            cluster
                .config("alice", "")
                .withMetadataCacheBytes(1 << 20)
                .withMetadataStaleness(Duration.ofSeconds(20)));
    bob = cluster.connect("bob");
    admin = cluster.connect("admin");
    files = admin.files();
    admin
        .cluster()
        .createNamespace(TestNamespaces.plain("sync-endpoint").withOwner("alice").withMode(0755));
    admin
        .cluster()
        .updateNamespace(
            "sync-endpoint",
            NamespaceSettings.of(NamespaceSetting.VERSIONS, 10)
                .with(NamespaceSetting.TRASH, Duration.ofDays(1)));
  }

  @AfterAll
  static void disconnect() {
    List.of(alice, bob, admin).forEach(Skerry::close);
  }

  @BeforeEach
  void openSecondEndpoint() {
    asBob = new ClusterEndpoint(bob, root);
  }

  @AfterEach
  void closeSecondEndpoint() {
    asBob.close();
  }

  @Override
  protected Endpoint newEndpoint() throws IOException {
    ClusterEndpoint created = new ClusterEndpoint(alice, parent + "//./root/");
    created.createRoot(0777, /* isPrivate= */ false);
    return created;
  }

  private static void assertFails(String reason, Executable call) {
    String message = assertThrowsExactly(IOException.class, call).toString();
    assertTrue(message.contains(reason), message);
  }

  private void assertHints(Set<String> expected, Executable change) throws Throwable {
    String cursor = asBob.changes("").cursor();
    change.execute();
    Endpoint.Hints hints = asBob.changes(cursor);
    assertEquals(expected, hints.paths());
    assertEquals(Set.of(), asBob.changes(hints.cursor()).paths());
  }

  @Test
  void hintsAreExact() throws Throwable {
    mkdir("d");
    assertHints(Set.of("d/f"), () -> write("d/f", OLD));
    assertHints(Set.of("g"), () -> files.createLink(root + "/g", root + "/d/f"));
    String version = files.stat(root + "/g").versionId();
    assertHints(Set.of("d/f", "g"), () -> write("g", NEW));
    assertHints(Set.of("d/f", "g"), () -> files.versions().restore(root + "/g", version));
    assertHints(Set.of("d"), () -> files.setMode(root + "/d", 0700));
    assertHints(Set.of("d"), () -> files.deleteTree(root + "/d"));
    assertHints(
        Set.of("d"), () -> files.trash().restore(files.trash().list(root).iterator().next()));
    assertHints(Set.of("g"), () -> files.rename(root + "/g", parent + "/g", false));
    assertHints(Set.of(), () -> files.delete(parent + "/g"));
  }

  @Test
  void revokedPermissionIsAnErrorAndHidesNoChange() throws Throwable {
    assertHints(
        Set.of(""),
        () -> {
          assertEquals(Map.of(), asBob.list(""));
          files.setMode(parent, 0700);
          write("f", OLD);
          assertFails("Permission denied", () -> asBob.stat("missing"));
          assertFails("Permission denied", () -> asBob.list(""));
          assertThrows(SkerryException.class, asBob::identity);
          assertThrows(SkerryException.class, asBob::exists);
          files.setMode(parent, 0755);
        });
  }

  @Test
  void pathsBeyondTheFeedAreUnknown() throws Throwable {
    List<NewEntry> directories = new ArrayList<>();
    for (int depth = 1; depth <= 510; depth++) {
      directories.add(NewEntry.directory(root + "/d".repeat(depth), EntryAttributes.ofMode(0777)));
    }
    files.createAll(directories);
    String deep = "d/".repeat(509);
    assertHints(Set.of(deep + "f"), () -> write(deep + "f", OLD));
    assertHints(
        Set.of(deep + "f"),
        () -> files.rename(root + "/" + deep + "f", root + "/" + deep + "d/f", false));
    assertEquals(
        Entry.Type.UNKNOWN, endpoint.list(deep + "d").getOrDefault("f", Entry.ABSENT).type());
    assertEquals(Entry.Type.UNKNOWN, endpoint.stat(deep + "d/f").type());
  }

  @Test
  void cursorBeyondTheFeedMeansRollback() throws IOException {
    String cursor = endpoint.position("").orElseThrow().split(",", -1)[0];
    assertTrue(endpoint.position(cursor).isPresent(), "release 0.1.0 stored only the cursor");
    assertTrue(endpoint.position(cursor + "000000").isEmpty());
  }

  @Test
  void unsupportedEntriesAreReported() throws IOException {
    files.createSpecial(root + "/fifo", FileType.FIFO, 0644, 0);
    assertEquals(Entry.Type.IGNORED, endpoint.stat("fifo").type());
    for (String name : List.of("é".repeat(128), "\ud800", "../x")) {
      assertFails("cannot store", () -> apply(endpoint, name, Entry.ABSENT, content(OLD, 0644)));
    }
    try (var top = new ClusterEndpoint(alice, "/sync-endpoint")) {
      assertTrue(top.list("").getOrDefault(TreePath.name(parent), Entry.ABSENT).isDirectory());
      assertFails("reserved", () -> apply(top, ".snapshots", Entry.ABSENT, content(OLD, 0644)));
    }
    write(".snapshots", OLD);
  }

  @Test
  void nothingIsWrittenOutsideTheRoot() throws IOException {
    mkdir("d");
    try (Sink sink = endpoint.create("d/f", Entry.ABSENT, FILE, "tag")) {
      files.rename(root + "/d", parent + "/d", false);
      files.createSymbolicLink(root + "/d", "../d");
      assertStale(sink::commit);
    }
    String identity = endpoint.identity();
    files.rename(root, parent + "/old", false);
    assertFails("moved or deleted", () -> endpoint.stat("d"));
    assertFalse(asBob.exists());
    assertEquals(Map.of(), asBob.missingAsEmpty().list(""));
    files.createSymbolicLink(root, "d");
    assertFails("moved or deleted", () -> endpoint.list(""));
    assertStale(() -> apply(endpoint, "f", Entry.ABSENT, content(OLD, 0644)));
    assertNotEquals(identity, endpoint.identity());
    assertEquals(Map.of(), endpoint.list(""));
  }

  private List<Object> permissions(String name) throws IOException {
    FileAcls acls = files.attributes().acl(root + "/" + name);
    return List.of(acls.status().mode(), acls.status().gid(), acls.access(), acls.defaults());
  }

  @Test
  void newEntriesInheritLikeOrdinaryOnes() throws IOException {
    files.setOwner(root, Optional.empty(), Optional.of("4242"));
    files.setMode(root, 02777);
    files.attributes().setDefaultAcl(root, SHARED_WITH_BOB);
    alice.files().createDirectory(root + "/dir", DIRECTORY.mode());
    alice.files().create(root + "/file", CreateOptions.defaults().withMode(FILE.mode())).close();
    mkdir("d");
    assertEquals(write("small", OLD), endpoint.stat("small").withAccess("", false));
    try (Sink sink = endpoint.create("large", Entry.ABSENT, FILE, "tag")) {
      assertEquals(sink.commit().entry(), endpoint.stat("large").withAccess("", false));
    }
    assertEquals(permissions("dir"), permissions("d"));
    assertEquals(permissions("file"), permissions("small"));
    assertEquals(permissions("file"), permissions("large"));
  }

  @Test
  void replacementKeepsTheInodeAndHistory() throws IOException {
    long inode = write("f", OLD).id();
    files.attributes().setAcl(root + "/f", SHARED_WITH_BOB);
    files.setMode(root + "/f", 0444);
    List<Object> before = permissions("f");
    assertEquals(inode, apply("f", content(NEW, 0444)).id());
    apply("f", content(new byte[30], 0444));
    assertEquals(before, permissions("f"));
    apply("f", new Operation.Delete());
    assertEquals(3, files.versions().list(root + "/f").size());
    assertEquals(30, files.trash().restore(files.trash().list(root).iterator().next()).size());
  }

  @Test
  void nonOwnerWritesContentButCannotDropARestriction() throws IOException {
    Entry old = apply("f", content(OLD, 0666));
    assertFails("only the owner", () -> apply(asBob, "f", old, content(NEW, 0600)));
    assertFails("only the owner", () -> apply(asBob, "f", old, new Operation.SetAttributes(FILE)));
    assertEquals(
        old, apply(asBob, "f", old, new Operation.SetAttributes(new Attributes(0777, 5, ""))));
    assertEquals(apply(asBob, "f", old, content(NEW, 0777)), endpoint.stat("f"));
    assertArrayEquals(NEW, read(endpoint, "f"));
    assertEquals("alice", files.stat(root + "/f").owner());
    Entry readOnly = write("g", OLD);
    assertFails("Permission denied", () -> apply(asBob, "g", readOnly, content(NEW, 0666)));
  }

  @Test
  void modeFromAUmaskStaysSharedThroughEveryChange() throws IOException {
    files.shares().add(root, "user:bob", NamespaceRole.WRITER, _ -> {});
    int umasked = Attributes.FROM_UMASK;
    apply("d", new Operation.MakeDirectory(Attributes.NONE.withMode(0700 | umasked)));
    for (int mode : List.of(0600, 0600, 0400, 0400, 0700)) {
      assertTrue(apply("d/f", content(NEW, mode | umasked)).matches(endpoint.stat("d/f")));
      assertArrayEquals(NEW, read(asBob, "d/f"));
    }
    apply("d/f", new Operation.SetAttributes(FILE.withMode(0600 | umasked)));
    apply("d/f", new Operation.Duplicate("d/g"));
    assertArrayEquals(NEW, read(asBob, "d/g"));

    apply("d/f", new Operation.SetAttributes(FILE.withMode(0600)));
    assertEquals(Entry.HIDDEN, asBob.list("d").get("f"));
  }

  @Test
  void openWriterFailsInsteadOfLosingItsData() throws IOException {
    for (Operation.Action action :
        List.of(
            content(NEW, 0644), new Operation.Delete(), new Operation.Link("x", Attributes.NONE))) {
      write("f", OLD);
      FileWriter writer = files.create(root + "/f", CreateOptions.defaults().appending());
      writer.write(NEW);
      apply("f", action);
      assertEquals(
          ErrorCode.VERSION_CONFLICT,
          assertThrows(SkerryException.class, writer::close).errorCode());
    }
  }

  @Test
  void duplicateKeepsOrNarrowsPermissions() throws IOException {
    write("f", OLD);
    files.attributes().setAcl(root + "/f", SHARED_WITH_BOB);
    apply("f", new Operation.Duplicate("same"));
    assertEquals(permissions("f"), permissions("same"));
    apply("g", content(OLD, 0674));
    files.setOwner(root + "/g", Optional.empty(), Optional.of("4242"));
    apply("g", new Operation.Duplicate("narrow"));
    assertEquals(0644, endpoint.stat("narrow").attributes().mode());
  }

  private boolean canReuse(String basis, String target, int mode) throws IOException {
    Entry entry = endpoint.stat(basis);
    try (Sink sink = endpoint.create(target, Entry.ABSENT, new Attributes(mode, 0, ""), "")) {
      return sink.reuse(basis, entry, PieceIndex.EMPTY, 0, entry.size());
    }
  }

  @Test
  void overwrittenBytesAreNotSharedWithNewReaders() throws IOException {
    mkdir("d");
    apply("d/f", content(Contents.of(1, 50_000), 0640));
    assertTrue(canReuse("d/f", "g", 0644));
    files.truncate(root + "/d/f", 40_000);
    assertFalse(canReuse("d/f", "g", 0644));
    assertTrue(canReuse("d/f", "g", 0640));
    files.setMode(root + "/d", 0700);
    assertFalse(canReuse("d/f", "g", 0640));
    assertTrue(canReuse("d/f", "g", 0600));
    assertTrue(canReuse("d/f", "d/g", 0640));
  }

  @Test
  void layoutIsIndependentOfExtentBoundaries() throws IOException {
    var write = new Operation("f", Entry.ABSENT, content(Contents.of(1, 50_000), 0644));
    Layout written = ((Outcome.Applied) endpoint.apply(List.of(write)).getFirst()).layout();
    files.cloneFile(root + "/f", root + "/g", 0644);
    files.cloneRange(root + "/f", 100, 200, root + "/g", 100);
    files.extend(root + "/g", 60_000);
    try (Source clone = endpoint.open("g", endpoint.stat("g"))) {
      assertEquals(
          List.of(written.segments().getFirst(), new Layout.Segment(Layout.ZEROS, 0, 10_000)),
          clone.layout().orElseThrow().segments());
    }
  }

  @Test
  void watcherSignalsChanges() throws Exception {
    Semaphore signals = new Semaphore(0);
    endpoint.watch(signals::release);
    assertTrue(signals.tryAcquire(1, TimeUnit.MINUTES), "connected");
    write("f", OLD);
    assertTrue(signals.tryAcquire(1, TimeUnit.MINUTES), "changed");
  }
}
