package io.skerry.testkit.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.sync.Conflict;
import io.skerry.sync.Direction;
import io.skerry.sync.Scan;
import io.skerry.sync.SyncListener;
import io.skerry.sync.SyncReport;
import io.skerry.sync.folder.FolderSettings;
import io.skerry.sync.folder.FolderSync;
import io.skerry.sync.replica.OfflineReplica;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Two users with different rights synchronize one directory.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class SharedFolderSyncTest {
  private final String root = "/demo/shared-" + UUID.randomUUID();
  private Device alice;
  private Device bob;
  private FileSystem files;

  private final class Device implements SyncListener {
    final Skerry client;
    final Path folder;
    final List<String> notices = new CopyOnWriteArrayList<>();
    List<String> conflicts = List.of();

    Device(Skerry client, Path folder) throws IOException {
      this.client = client;
      this.folder = Files.createDirectory(folder);
    }

    @Override
    public void notice(String message) {
      notices.add(message);
    }

    ProcessEnvironment user() {
      return new ProcessEnvironment(Map.of(), folder, Path.of(folder + "-home"));
    }

    FolderSync open(FolderSync.Flag... flags) throws IOException {
      var settings =
          new FolderSettings(folder, root, Direction.BOTH, conflicts, List.of(), 0, "test");
      return FolderSync.open(client, settings, Set.of(flags), this, user());
    }

    SyncReport attempt() throws IOException {
      SyncedFolder.awaitClosed(folder);
      try (FolderSync sync = open()) {
        return sync.sync(Scan.RETRY);
      }
    }

    /// Runs a pass that must leave no problem, and returns the number of its changes.
    long sync() throws IOException {
      SyncReport report = attempt();
      assertEquals(List.of(), report.problems());
      return report.uploaded().changes() + report.downloaded().changes();
    }

    /// Saves by rename, as an editor does.
    void save(String path, String text, int mode) throws IOException {
      Files.writeString(folder.resolve("~"), text);
      chmod("~", mode);
      move("~", path);
    }

    void mkdir(String path, int mode) throws IOException {
      Files.createDirectory(folder.resolve(path));
      chmod(path, mode);
    }

    void move(String from, String to) throws IOException {
      Files.move(folder.resolve(from), folder.resolve(to), StandardCopyOption.ATOMIC_MOVE);
    }

    void chmod(String path, int mode) throws IOException {
      Files.setAttribute(folder.resolve(path), "unix:mode", mode);
    }

    int mode(String path) throws IOException {
      return (Integer) Files.getAttribute(folder.resolve(path), "unix:mode") & 0777;
    }

    String read(String path) throws IOException {
      return Files.readString(folder.resolve(path));
    }

    List<String> paths() throws IOException {
      try (Stream<Path> all = Files.walk(folder)) {
        return all.skip(1)
            .map(it -> folder.relativize(it).toString())
            .filter(it -> !it.startsWith("."))
            .sorted()
            .toList();
      }
    }

    void assertWarned(String path) {
      assertTrue(notices.stream().anyMatch(it -> it.startsWith(path + ": ")), notices.toString());
    }
  }

  @BeforeEach
  void connect(LocalCluster cluster, @TempDir Path directory) throws IOException {
    alice = new Device(cluster.connect("alice"), directory.resolve("alice"));
    bob = new Device(cluster.connect("bob"), directory.resolve("bob"));
    files = alice.client.files();
    files.createDirectory(root, 0777);
  }

  @AfterEach
  void close() {
    alice.client.close();
    bob.client.close();
  }

  private static List<AclEntry> acl(int bob, int others) {
    return List.of(
        new AclEntry(AclEntry.Tag.OWNER, "", 7),
        new AclEntry(AclEntry.Tag.USER, "alice", 7),
        new AclEntry(AclEntry.Tag.USER, "bob", bob),
        new AclEntry(AclEntry.Tag.OWNING_GROUP, "", others),
        new AclEntry(AclEntry.Tag.MASK, "", 7),
        new AclEntry(AclEntry.Tag.OTHER, "", others));
  }

  private void setDefaultAcl(String path, int bob, int others) throws IOException {
    files.attributes().setAcl(path, acl(bob, others));
    files.attributes().setDefaultAcl(path, acl(bob, others));
  }

  private void share() throws IOException {
    files.setMode(root, 0750);
    files.shares().add(root, "user:bob", NamespaceRole.WRITER, _ -> {});
  }

  private int clusterMode(String path) throws IOException {
    return files.stat(root + "/" + path).mode();
  }

  private void assertHiddenFromBob(String path) throws IOException {
    assertTrue(files.exists(root + "/" + path), path);
    assertThrows(SkerryException.class, () -> bob.client.files().open(root + "/" + path).close());
  }

  private void converge() throws IOException {
    bob.sync();
    alice.sync();
    bob.sync();
    assertEquals(0, alice.sync() + bob.sync());
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 6})
  void damagedPagesOfTheStateLeadToAUnion(int firstPage) throws IOException {
    alice.save("doc", "alice", 0644);
    alice.sync();
    Path state =
        FolderSync.keptDirectory(alice.folder, alice.user())
            .orElseThrow()
            .resolveSibling("state.db");
    byte[] bytes = Files.readAllBytes(state);
    Arrays.fill(bytes, firstPage * 4096, bytes.length, (byte) 0x5a);
    Files.write(state, bytes);
    alice.save("new", "alice", 0644);

    converge();

    assertEquals("alice", bob.read("new"));
    assertTrue(alice.notices.toString().contains("damaged"), alice.notices::toString);
  }

  @Test
  void membersEditEachOthersFilesAlthoughTheyCannotChmodThem() throws IOException {
    share();
    alice.chmod("", 0700);
    alice.mkdir("sub", 0755);
    alice.save("doc", "alice", 0644);
    alice.save("large", "x".repeat(300_000), 0644);
    alice.save("tool", "alice", 0755);
    converge();
    assertFalse(alice.notices.toString().contains("chmod"), alice.notices.toString());

    bob.save("sub/new", "bob", 0644);
    bob.save("doc", "bob", 0664);
    bob.save("large", "y".repeat(300_000), 0600);
    bob.chmod("tool", 0750);
    Files.setLastModifiedTime(bob.folder.resolve("tool"), FileTime.fromMillis(1000));
    converge();
    assertEquals(
        List.of("bob", "y".repeat(300_000)), List.of(alice.read("doc"), alice.read("large")));
    alice.save("sub/new", "again", 0600);
    converge();
    assertEquals("again", bob.read("sub/new"));
    assertEquals(
        List.of(0644, 0644, 0755),
        List.of(clusterMode("doc"), bob.mode("large"), clusterMode("tool")));

    bob.chmod("doc", 0600);
    String message = bob.attempt().problems().getFirst().message();
    assertTrue(message.startsWith("only the owner, alice"), message);
  }

  @Test
  void privateEntriesComeAndGoWithoutDisturbingAMember() throws IOException {
    share();
    alice.mkdir("d", 0755);
    alice.mkdir("vault", 0700);
    List<String> open = List.of("plan", "excluded", "a", "b", "c");
    for (String name : open) {
      alice.save(name, name, 0644);
    }
    alice.save("d/open", "open", 0644);
    alice.save("d/key", "key", 0600);
    alice.save("vault/pay", "pay", 0644);
    alice.sync();
    assertHiddenFromBob("d/key");
    assertHiddenFromBob("vault/pay");
    converge();
    assertEquals(List.of("a", "b", "c", "d", "d/open", "excluded", "plan"), bob.paths());

    alice.chmod("plan", 0600);
    alice.chmod("d", 0700);
    alice.chmod("vault", 0755);
    denyBob("excluded");
    alice.sync();
    converge();
    assertEquals(List.of("a", "b", "c", "vault", "vault/pay"), bob.paths());
    alice.chmod("plan", 0644);
    alice.chmod("d", 0755);
    alice.save("excluded", "saved", 0644);
    alice.move("excluded", "renamed");
    alice.sync();
    converge();
    assertEquals(List.of("a", "b", "c", "d", "d/open", "plan", "vault", "vault/pay"), bob.paths());
    assertEquals(List.of(), bob.notices);

    Files.delete(bob.folder.resolve("d/open"));
    Files.delete(bob.folder.resolve("d"));
    bob.save("plan", "bob", 0644);
    alice.chmod("plan", 0600);
    alice.sync();
    converge();
    assertEquals(List.of("key", "plan"), List.of(alice.read("d/key"), alice.read("plan")));
    try (FolderSync sync = bob.open()) {
      String copy = sync.conflicts().getFirst().copy().orElseThrow();
      assertEquals("bob", bob.read(copy));
      assertTrue(files.stat(root + "/" + copy).isPrivate());
    }
  }

  /// Shares and links belong to the inode.
  @Test
  void saveKeepsTheInodeAndAnotherFileDoesNot() throws IOException {
    alice.save("other", "other", 0644);
    alice.save("offer", "offer", 0644);
    alice.sync();
    files.setMode(root, 0711);
    files.setMode(root + "/offer", 0640);
    files.shares().add(root + "/offer", "user:bob", NamespaceRole.READER, _ -> {});
    alice.sync();
    long inode = files.stat(root + "/offer").inode();

    alice.save("offer", "second", 0600);
    alice.sync();
    alice.save("offer.tmp", "third", 0644);
    alice.sync();
    alice.move("offer.tmp", "offer");
    alice.sync();
    assertEquals(
        List.of(inode, 0640), List.of(files.stat(root + "/offer").inode(), clusterMode("offer")));
    assertEquals("third", new String(Contents.read(bob.client.files(), root + "/offer"), UTF_8));

    alice.move("other", "offer");
    alice.sync();
    assertNotEquals(inode, files.stat(root + "/offer").inode());
  }

  @Test
  void maskIsNeitherALocalGrantNorExecutableAndAChmodInTheClusterStays() throws IOException {
    setDefaultAcl(root, 7, 5);
    alice.save("doc", "alice", 0644);
    alice.sync();
    files.setMode(root + "/doc", 0674);
    converge();
    assertEquals(0644, alice.mode("doc"));
    assertEquals(0600, bob.mode("doc") & ~044);

    files.setMode(root + "/doc", 0640);
    alice.save("doc", "edited", 0666);
    converge();
    assertEquals(0640, clusterMode("doc"));
  }

  @Test
  void memberResolvesAConflictAndBothCanEditTheCopy() throws IOException {
    setDefaultAcl(root, 7, 0);
    alice.save("doc", "base", 0644);
    converge();
    alice.save("doc", "alice", 0644);
    bob.save("doc", "bob", 0600);
    alice.sync();
    converge();
    try (FolderSync sync = bob.open()) {
      String copy = sync.conflicts().getFirst().copy().orElseThrow();
      assertEquals("bob", alice.read(copy));
      assertEquals(0660, clusterMode(copy));
      sync.resolve("doc", Conflict.Choice.LOCAL);
    }
    converge();
    assertEquals("bob", alice.read("doc"));
    assertEquals(0660, clusterMode("doc"));
  }

  @Test
  void filesMovedIntoASharedDirectoryInheritItsAcl() throws IOException {
    alice.mkdir("team", 0755);
    alice.mkdir("drafts", 0755);
    alice.save("drafts/doc", "alice", 0644);
    alice.sync();
    setDefaultAcl(root + "/team", 7, 0);
    alice.move("drafts", "team/drafts");
    alice.sync();
    bob.sync();
    bob.save("team/drafts/doc", "bob", 0644);
    converge();
    assertEquals("bob", alice.read("team/drafts/doc"));
    assertFalse(files.exists(root + "/drafts"));
  }

  @Test
  void readOnlyMembersEditIsReportedAndKept() throws IOException {
    setDefaultAcl(root, 5, 0);
    alice.save("doc", "base", 0644);
    converge();
    bob.chmod("doc", 0700);
    bob.sync();
    bob.save("doc", "bob", 0600);
    String message = bob.attempt().problems().getFirst().message();
    assertTrue(message.startsWith("cluster: Permission denied"), message);

    alice.save("doc", "alice", 0644);
    alice.sync();
    String copy = bob.attempt().problems().getFirst().path();
    assertEquals(List.of("alice", "bob"), List.of(bob.read("doc"), bob.read(copy)));
  }

  @Test
  void conflictCopyAndBackupKeepTheAclOfTheOriginal() throws IOException {
    alice.save("pay", "base", 0644);
    alice.sync();
    files.attributes().setAcl(root + "/pay", acl(0, 4));
    files.setMode(root + "/pay", 0644);
    files.truncate(root + "/pay", 1);
    alice.save("pay", "local", 0644);
    alice.sync();
    alice.move("pay", "pay~");
    alice.save("pay", "saved", 0644);
    alice.sync();
    var names = files.list(root).toList();
    assertEquals(3, names.size());
    for (var status : names) {
      assertHiddenFromBob(status.name());
    }
  }

  @Test
  void editThatBeatsADeletionDoesNotLiftAnAcl() throws IOException {
    alice.mkdir("hr", 0755);
    alice.save("hr/pay", "base", 0644);
    alice.sync();
    files.attributes().setAcl(root + "/hr", acl(0, 5));
    alice.sync();
    files.delete(root + "/hr/pay");
    files.removeDirectory(root + "/hr");
    alice.save("hr/pay", "edited", 0644);
    alice.sync();
    assertHiddenFromBob("hr/pay");
    alice.assertWarned("hr");
  }

  private void denyBob(String path) throws IOException {
    files.attributes().setAcl(root + "/" + path, acl(0, 0));
    files.setMode(root + "/" + path, 0660);
  }

  private void bobWrites(String path) throws IOException {
    bobWrites(path, "bob");
  }

  private void bobWrites(String path, String text) throws IOException {
    var content = ByteBuffer.wrap(text.getBytes(UTF_8));
    var usual = EntryAttributes.ofMode(0666).inheriting();
    bob.client.files().createAll(List.of(NewEntry.file(root + "/" + path, content, usual)));
    assertEquals("bob", files.stat(root + "/" + path).owner());
  }

  private void assertOnlyWithheld(String paths) {
    assertEquals(
        paths,
        alice.notices.stream()
            .map(it -> it.replaceFirst(": is private in the cluster.*", ""))
            .sorted()
            .collect(Collectors.joining(", ")));
    alice.notices.clear();
  }

  @Test
  void memberGainsNothingByDeletingOrReplacingWithheldEntries() throws IOException {
    share();
    alice.mkdir("priv", 0755);
    List<String> names = List.of("a", "b", "c", "open", "priv/s");
    for (String name : names) {
      alice.save(name, "base", 0644);
    }
    converge();
    files.setMode(root + "/a", 0600);
    files.setMode(root + "/b", 0600);
    files.setMode(root + "/priv", 0700);
    denyBob("c");
    alice.sync();
    for (String name : names) {
      alice.save(name, "secret " + name, 0644);
    }
    alice.save("priv/new", "secret", 0644);
    FileSystem hostile = bob.client.files();
    for (String name : List.of("a", "b", "c", "open")) {
      hostile.delete(root + "/" + name);
    }
    bobWrites("a");
    bobWrites("c");
    hostile.rename(root + "/priv", root + "/old", false);
    hostile.createDirectory(root + "/priv", 0777);
    bobWrites("priv/s");
    alice.notices.clear();
    alice.sync();

    List<String> hidden = new ArrayList<>(List.of("b", "priv/new"));
    try (FolderSync sync = alice.open()) {
      sync.conflicts().forEach(conflict -> hidden.add(conflict.copy().orElseThrow()));
    }
    assertEquals(5, hidden.size());
    for (String path : hidden) {
      assertHiddenFromBob(path);
    }
    assertOnlyWithheld(String.join(", ", hidden.stream().sorted().toList()));
    assertEquals(0644, clusterMode("open"));

    try (FolderSync sync = alice.open()) {
      sync.resolve("a", Conflict.Choice.LOCAL);
    }
    alice.save("priv/later", "secret", 0644);
    alice.save("b", "again", 0644);
    alice.sync();
    for (String path : List.of("a", "b", "priv/later")) {
      assertHiddenFromBob(path);
    }
    assertOnlyWithheld("priv/later");
    assertEquals(0, alice.sync());
  }

  /// Unlike above, a pass removes the local entries before they are replaced.
  @Test
  void restrictionOutlastsThePassThatRemovesItsEntry() throws IOException {
    share();
    alice.mkdir("parent", 0755);
    List<String> names = List.of("deleted", "moved", "own", "parent/nested", "saved");
    for (String name : names) {
      alice.save(name, "base " + name, 0644);
    }
    alice.sync();
    for (String name : names) {
      files.setMode(root + "/" + name, 0600);
    }
    alice.sync();
    FileSystem hostile = bob.client.files();
    hostile.delete(root + "/deleted");
    hostile.delete(root + "/saved");
    hostile.rename(root + "/moved", root + "/moved.old", false);
    hostile.rename(root + "/parent", root + "/parent.old", false);
    Files.delete(alice.folder.resolve("own"));
    alice.sync();
    hostile.createDirectory(root + "/parent", 0777);
    for (String name : List.of("deleted", "moved", "parent/nested")) {
      bobWrites(name);
    }
    alice.sync();
    for (String name : names) {
      alice.save(name, "secret " + name, 0644);
    }
    alice.sync();

    for (String name : List.of("deleted", "moved", "parent/nested", "saved")) {
      assertHiddenFromBob(name);
    }
    assertEquals(0644, clusterMode("own"));
  }

  @Test
  void resetDoesNotPublishWithheldFiles() throws IOException {
    share();
    alice.save("private", "secret", 0644);
    alice.sync();
    files.setMode(root + "/private", 0600);
    alice.sync();
    bob.client.files().delete(root + "/private");
    try (FolderSync sync = alice.open(FolderSync.Flag.RESET)) {
      sync.sync(Scan.RETRY);
    }
    assertHiddenFromBob("private");
  }

  @Test
  void withheldContentEntersNoReplacementWhateverThePolicy() throws IOException {
    setDefaultAcl(root, 7, 0);
    alice.conflicts = List.of("local", "merged=merge");
    String large = "x".repeat(300_000);
    alice.save("merged", "", 0644);
    alice.save("small", "base", 0644);
    alice.save("large", large, 0644);
    alice.save("readme", "public", 0644);
    alice.sync();
    alice.save("merged", "1\n2\n3\n4\nbob\n", 0644);
    alice.sync();
    for (String name : List.of("merged", "small", "large")) {
      denyBob(name);
    }
    alice.sync();
    alice.save("merged", "secret\n1\n2\n3\n4\nbob\n", 0644);
    alice.save("small", "secret", 0644);
    alice.save("large", large + "secret", 0644);
    FileSystem hostile = bob.client.files();
    hostile.delete(root + "/merged");
    bobWrites("merged", "1\n2\n3\n4\nbob\nmore\n");
    hostile.delete(root + "/large");
    bobWrites("large");
    hostile.rename(root + "/readme", root + "/small", true);
    alice.sync();
    assertHiddenFromBob("small");
    assertHiddenFromBob("large");
    assertFalse(alice.read("merged").contains("secret"));
    assertEquals("secret", alice.read("small"));
    assertEquals(0, alice.sync());
  }

  @Test
  void restoredFilesAreSharedUnlessTheyWereWithheld() throws IOException {
    setDefaultAcl(root, 7, 0);
    alice.mkdir("d", 0755);
    List<String> names = List.of("f1", "f2", "reopened", "plain", "d/s");
    for (String name : names) {
      alice.save(name, name, 0644);
    }
    bobWrites("bobs");
    alice.sync();
    denyBob("f1");
    denyBob("reopened");
    files.setMode(root + "/f2", 0600);
    files.setMode(root + "/d", 0700);
    alice.sync();
    files.attributes().setAcl(root + "/reopened", acl(7, 0));
    alice.sync();
    for (String name : names) {
      files.delete(root + "/" + name);
    }
    files.delete(root + "/bobs");
    files.removeDirectory(root + "/d");
    assertFalse(alice.attempt().problems().isEmpty());
    alice.notices.clear();
    try (FolderSync sync = alice.open()) {
      assertEquals(List.of(), sync.restoreDeletions().problems());
    }
    assertOnlyWithheld("f1"); // The others are owner-only on the device.
    for (String name : List.of("f1", "f2", "d/s")) {
      assertHiddenFromBob(name);
    }
    for (String name : List.of("reopened", "plain", "bobs")) {
      bob.client.files().open(root + "/" + name).close();
    }

    setDefaultAcl(root + "/d", 7, 0);
    alice.save("d/new", "shared", 0644);
    alice.sync();
    bob.client.files().open(root + "/d/new").close();
    assertEquals(List.of(), alice.notices);
  }

  @Test
  void anOwnerOnlyFileThatNoSaveExplainsIsPrivate() throws Exception {
    share();
    Instant now = Instant.now();
    for (String name : List.of("saved", "moved-over", "closed-later")) {
      alice.save(name, "open", 0644);
      Files.setLastModifiedTime(alice.folder.resolve(name), FileTime.from(now.minusSeconds(60)));
    }
    alice.sync();

    alice.save("saved", "edited", 0600);
    alice.save("../pay", "secret", 0600);
    Files.setLastModifiedTime(alice.folder.resolve("../pay"), FileTime.from(now.minusSeconds(5)));
    alice.move("../pay", "moved-over");
    alice.save("closed-later", "secret", 0644);
    Thread.sleep(50); // the kernel's clock must tick
    alice.chmod("closed-later", 0600);
    converge();

    assertEquals("edited", bob.read("saved"));
    for (String name : List.of("moved-over", "closed-later")) {
      assertHiddenFromBob(name);
      assertEquals(0600, alice.mode(name));
    }
  }

  @Test
  void aWatchTellsAChmodOrADeletionBeforeASaveFromTheSaveAlone() throws Exception {
    share();
    for (String name : List.of("saved", "touched", "closed", "recreated")) {
      alice.save(name, "open", 0644);
    }
    try (FolderSync sync = alice.open()) {
      sync.watch(() -> {});
      sync.sync(Scan.RETRY);
      alice.chmod("touched", 0644);
      sync.sync(Scan.RETRY);

      alice.chmod("closed", 0600);
      Files.delete(alice.folder.resolve("recreated"));
      for (String name : List.of("saved", "touched", "closed", "recreated")) {
        alice.save(name, "edited", 0600);
      }
      assertEquals(List.of(), sync.sync(Scan.RETRY).problems());
    }
    converge();

    assertEquals("edited", bob.read("saved"));
    assertEquals("edited", bob.read("touched"));
    assertHiddenFromBob("closed");
    assertHiddenFromBob("recreated");
  }

  @Test
  void privateDirectoryThatMeetsAnOpenOneStaysPrivate() throws IOException {
    bob.client.files().createDirectory(root + "/private", 0777);
    bob.client.files().createDirectory(root + "/private/sub", 0777);
    alice.mkdir("private", 0700);
    alice.mkdir("private/sub", 0755);
    alice.save("private/diary", "secret", 0644);
    alice.sync();

    alice.save("private/sub/later", "secret", 0644);
    alice.save("private/diary", "edited", 0664);
    alice.sync();
    assertHiddenFromBob("private/diary");
    assertHiddenFromBob("private/sub/later");
    assertEquals(0700, alice.mode("private"));
  }

  @Test
  void refusedMoveDeletesNothing() throws IOException {
    alice.mkdir("inbox", 0777);
    alice.mkdir("final", 0755);
    alice.save("inbox/report", "report", 0644);
    alice.sync();
    bob.sync();
    bob.move("inbox/report", "final/report");
    assertEquals(2, bob.attempt().problems().size());
    bob.save("final/report", "rewritten", 0644);
    assertEquals(2, bob.attempt().problems().size());
    alice.sync();
    assertEquals("report", alice.read("inbox/report"));

    alice.chmod("final", 0777);
    alice.sync();
    converge();
    assertEquals("rewritten", alice.read("final/report"));
    assertFalse(files.exists(root + "/inbox/report"));
  }

  @Test
  void movedAndEditedFileDoesNotEscapeItsAcl() throws IOException {
    alice.save("pay", "one\ntwo\n", 0644);
    alice.save("notes", "notes", 0644);
    alice.sync();
    files.attributes().setAcl(root + "/pay", acl(0, 4));
    files.attributes().setAcl(root + "/notes", acl(0, 4));
    alice.sync();
    alice.move("pay", "salaries");
    alice.save("salaries", "one\ntwo\nthree\n", 0644);
    alice.move("notes", "minutes");
    Files.writeString(alice.folder.resolve("minutes"), "rewritten in place");
    alice.sync();
    assertHiddenFromBob("salaries");
    assertHiddenFromBob("minutes");
    alice.assertWarned("salaries");
  }

  @Test
  void directoryIsReplacedByAFileInBothDirections() throws IOException {
    share();
    alice.mkdir("d", 0755);
    alice.sync();
    bob.sync();
    Files.delete(bob.folder.resolve("d"));
    bob.save("d", "x".repeat(300_000), 0644);
    converge();
    assertEquals(bob.read("d"), alice.read("d"));
    assertEquals(1, files.list(root).toList().size());
  }

  @Test
  void replicaWritesFilesThatMembersCanEdit(@TempDir Path store) throws Exception {
    share();
    try (OfflineReplica replica =
        OfflineReplica.open(
            store.resolve("replica"), bob.client, root + "/app", OfflineReplica.generateKey())) {
      replica.write("doc", new byte[1]);
      replica.awaitSynced(Duration.ofMinutes(1));
    }
    alice.sync();
    alice.save("app/doc", "alice", 0644);
    converge();
    assertEquals("alice", bob.read("app/doc"));
  }
}
