package io.skerry.testkit.security;

import static io.skerry.proto.types.NamespaceRole.READER;
import static io.skerry.proto.types.NamespaceRole.WRITER;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.ChangeFeed;
import io.skerry.client.CreateOptions;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.client.LinkPolicy;
import io.skerry.client.ShareStatus;
import io.skerry.client.ShareUpdate;
import io.skerry.client.Skerry;
import io.skerry.client.TrashedFile;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.InodePath;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// P5: a share gives access to one directory tree and to nothing else. In each test alice owns a
/// namespace in which nobody else has a role, and shares `team` below a private directory.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class P5SharingTest {
  private static final AtomicInteger NAMESPACES = new AtomicInteger();
  private static final int WRITE = 2;

  private final LocalCluster cluster;
  private final List<Skerry> clients = new ArrayList<>();
  private final Skerry administrator;
  private final FileSystem admin;
  private final FileSystem alice;
  private final FileSystem bob;
  private final String namespace = "sharing-" + NAMESPACES.incrementAndGet();
  private final String root = "/" + namespace;
  private final String parent = root + "/private/open";
  private final String team = parent + "/team";
  private final CliRun cli;

  P5SharingTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    this.cluster = cluster;
    administrator = connect("admin");
    admin = administrator.files();
    alice = connect("alice").files();
    bob = connect("bob").files();
    cli = CliRun.of(cluster, home, List.of("alice", "bob", "admin"));
    cli.succeed(
        "--as",
        "admin",
        "namespace",
        "create",
        namespace,
        "--owner",
        "alice",
        "--snapshots-daily=0");
    cli.succeed("--as", "admin", "namespace", "set", namespace, "versions=5", "trash=1d");
    cli.succeed("namespace", "grant", namespace, "everybody", "none");
    alice.createDirectory(root + "/private", 0700);
    alice.createDirectories(team, 0755);
    write(alice, team + "/plan", 0644);
    for (String directory : List.of(root, root + "/private", parent)) {
      write(alice, directory + "/sibling", 0666);
    }
  }

  private Skerry connect(String user) {
    clients.add(cluster.connect(user));
    return clients.getLast();
  }

  @AfterEach
  void close() {
    clients.forEach(Skerry::close);
  }

  private static void write(FileSystem files, String path, int mode) throws IOException {
    try (FileWriter out =
        files.create(path, CreateOptions.defaults().withMode(mode).overwriting())) {
      out.write(path.getBytes(UTF_8));
    }
  }

  private static void edit(FileSystem files, String path) throws IOException {
    Contents.overwrite(files, path, "edited".getBytes(UTF_8));
  }

  private static String read(FileSystem files, String path) throws IOException {
    return new String(Contents.read(files, path), UTF_8);
  }

  private static List<String> names(FileSystem files, String path) throws IOException {
    List<String> names = new ArrayList<>();
    files.list(path).forEach(it -> names.add(it.name()));
    return names;
  }

  private ShareUpdate share(String path, NamespaceRole role) throws IOException {
    return alice.shares().add(path, "user:bob", role, _ -> {});
  }

  private static String denied(Executable call) {
    SkerryException failure = assertThrows(SkerryException.class, call);
    assertEquals(ErrorCode.PERMISSION_DENIED, failure.errorCode(), failure::toString);
    return String.valueOf(failure.getMessage());
  }

  /// Runs the command that a denial suggests, as the owner.
  private void followAdvice(Executable call) throws Throwable {
    String message = denied(call);
    cli.succeed(message.substring(message.indexOf("can run: skerry ") + 16).split(" ", -1));
    call.execute();
  }

  @Test
  void membersEditEachOthersFilesWhateverTheirUmaskButNotPrivateOnes() throws IOException {
    write(alice, team + "/before", 0600);
    share(team, WRITER);

    for (int umask : new int[] {077, 022}) {
      for (List<FileSystem> users : List.of(List.of(alice, bob), List.of(bob, alice))) {
        String directory = team + "/" + umask + "-" + users.indexOf(alice);
        users.getFirst().createDirectory(directory, 0777, umask);
        users
            .getFirst()
            .create(directory + "/file", CreateOptions.defaults().withMode(0666).withUmask(umask))
            .close();
        edit(users.getLast(), directory + "/file");
        FileStatus status = alice.stat(directory + "/file");
        assertEquals(
            List.of((0666 & ~umask) | 040, false), List.of(status.mode(), status.isPrivate()));
        users.getLast().rename(directory + "/file", directory + "/moved", false);
        users.getLast().deleteTree(directory);
      }
    }
    assertTrue(bob.stat(team + "/before").isPrivate());
    denied(() -> read(bob, team + "/before"));
    edit(bob, team + "/plan");
  }

  @Test
  void aVersionIsPrivateOnceItsFileIs() throws IOException {
    edit(alice, team + "/plan");
    String version = alice.versions().list(team + "/plan").get(1).status().path();
    assertFalse(alice.stat(version).isPrivate());
    alice.setMode(team + "/plan", 0600);
    assertTrue(alice.stat(version).isPrivate());
  }

  @Test
  void shareExposesNothingElse() throws IOException {
    alice.createDirectory(parent + "/other", 0777);
    share(team, WRITER);
    bob.createSymbolicLink(team + "/up", "../sibling");
    bob.createSymbolicLink(team + "/absolute", root + "/sibling");
    bob.createSymbolicLink(team + "/around", "../team/plan");
    alice.setMode(parent, 0777);
    alice.attributes().set(parent, "user.note", new byte[1], FileAttributes.SetMode.ANY);

    assertEquals(List.of("private"), names(bob, root));
    assertEquals(List.of("open"), names(bob, root + "/private"));
    assertEquals(List.of("team"), names(bob, parent));
    assertEquals(team + "/plan", read(bob, team + "/around"));
    bob.createDirectories(team + "/a/b", 0755);
    for (String directory : List.of(root, root + "/private", parent)) {
      assertEquals(
          denied(() -> bob.stat(directory + "/missing")).replace("missing", "sibling"),
          denied(() -> bob.stat(directory + "/sibling")));
      denied(() -> read(bob, directory + "/sibling"));
      denied(() -> write(bob, directory + "/new", 0644));
      denied(() -> bob.usage(directory, LinkPolicy.FOLLOW));
      denied(
          () -> bob.cloneTree(directory.equals(root) ? parent : directory, team + "/clone", false));
      denied(() -> bob.createLink(team + "/link", directory + "/sibling"));
      denied(() -> bob.rename(team + "/plan", directory + "/plan", false));
      denied(() -> bob.versions().list(directory + "/sibling"));
      denied(() -> bob.versions().listDirectory(directory));
    }
    denied(() -> read(bob, team + "/up"));
    denied(() -> read(bob, team + "/absolute"));
    denied(() -> bob.attributes().get(parent, "user.note"));
    denied(() -> bob.watch(parent));
    denied(() -> bob.deleteTree(team));
    denied(() -> bob.snapshots().list(namespace));
    String other = InodePath.of(team, alice.stat(parent + "/other").inode());
    assertFalse(denied(() -> names(bob, other)).contains("other"));
    denied(() -> write(bob, other + "/new", 0644));
  }

  @Test
  void readShareAllowsNoChangeEvenBesideWriteShare() throws IOException {
    alice.createDirectory(root + "/inbox", 0755);
    share(root + "/inbox", WRITER);
    share(team, WRITER);
    write(bob, team + "/own", 0644);
    bob.createDirectory(team + "/directory", 0777);
    FileWriter open = bob.create(team + "/own", CreateOptions.defaults().appending());
    open.write(new byte[1]);

    share(team, READER);

    denied(open::close);
    denied(() -> edit(bob, team + "/own"));
    denied(() -> bob.access(team + "/own", WRITE));
    denied(() -> bob.setMode(team + "/own", 0777));
    denied(() -> bob.truncate(InodePath.of(team, bob.stat(team + "/own").inode()), 0));
    denied(() -> write(bob, team + "/directory/new", 0644));
    denied(() -> bob.rename(team + "/own", root + "/inbox/own", false));
    bob.cloneFile(team + "/plan", root + "/inbox/copy", 0644);
    assertEquals(team + "/plan", read(alice, root + "/inbox/copy"));
  }

  @Test
  void removalEndsAccessToOwnFilesHistoryAndTrash() throws IOException {
    alice.createDirectory(root + "/inbox", 0755);
    share(root + "/inbox", WRITER);
    share(team, WRITER);
    write(bob, team + "/own", 0644);
    edit(bob, team + "/own");
    write(bob, team + "/deleted", 0644);
    bob.delete(team + "/deleted");
    alice.snapshots().create(namespace, "s");
    String version = bob.versions().list(team + "/own").getLast().status().path();
    String byInode = InodePath.of(team, bob.stat(team + "/own").inode());
    TrashedFile trashed = bob.trash().list(root).iterator().next();
    assertEquals(team + "/own", read(bob, version));

    cli.succeed("share", "remove", team, "user:bob");

    assertEquals(List.of("inbox"), names(bob, root));
    for (String path : List.of(team + "/own", byInode, version, inSnapshot(team + "/own"))) {
      denied(() -> read(bob, path));
    }
    assertFalse(bob.trash().list(root).iterator().hasNext());
    assertThrows(SkerryException.class, () -> bob.trash().restore(trashed, root + "/inbox/back"));
    edit(alice, team + "/own");
    assertFalse(alice.stat(team).hasAcl() || alice.stat(team + "/plan").hasAcl());
    assertEquals(
        List.of(0755, 0644), List.of(alice.stat(team).mode(), alice.stat(team + "/plan").mode()));
    assertEquals(
        List.of(Optional.of(root + "/inbox")),
        alice.shares().list(root).stream().map(ShareStatus::path).toList());
  }

  private String inSnapshot(String path) {
    return root + "/.snapshots/s" + path.substring(root.length());
  }

  @Test
  void membersSeeHistoryTrashAndChangesOfTheShareOnly() throws Exception {
    share(team, WRITER);
    edit(alice, parent + "/sibling");
    String hidden = alice.versions().list(parent + "/sibling").getLast().status().path();
    alice.snapshots().create(namespace, "s");
    try (ChangeFeed all = bob.watch(root);
        ChangeFeed shared = bob.watch(team)) {
      alice.delete(root + "/sibling");
      alice.rename(parent + "/sibling", team + "/moved", false);
      assertEquals(
          "moved", shared.next(Duration.ofSeconds(30)).getFirst().path().replace(team + "/", ""));
      assertTrue(
          all.next(Duration.ofSeconds(30)).stream()
              .noneMatch(it -> it.toString().contains("sibling")));
    }
    edit(alice, team + "/plan");
    alice.delete(team + "/plan");

    assertEquals(List.of("s"), names(bob, root + "/.snapshots"));
    assertEquals(List.of("team"), names(bob, inSnapshot(parent)));
    assertEquals(team + "/plan", read(bob, inSnapshot(team + "/plan")));
    String denial = denied(() -> read(bob, inSnapshot(parent + "/sibling")));
    assertTrue(denial.endsWith("share add " + parent + " user:bob --read"), denial);
    denied(() -> read(bob, hidden));
    List<TrashedFile> trash = new ArrayList<>();
    bob.trash().list(root).forEach(trash::add);
    assertEquals(List.of(team + "/plan"), trash.stream().map(TrashedFile::path).toList());
    bob.trash().restore(trash.getFirst());
    bob.versions().restore(team + "/plan", bob.versions().list(team + "/plan").getLast().id());
    assertEquals(team + "/plan", read(alice, team + "/plan"));
  }

  @Test
  void movesFollowTheShareAndTheShareFollowsItsDirectory() throws IOException {
    share(team, WRITER);
    alice.createDirectory(root + "/draft", 0777, 077);
    write(alice, root + "/draft/text", 0644);
    write(alice, root + "/draft/key", 0600);

    cli.succeed("mv", root + "/draft", team);
    edit(bob, team + "/draft/text");
    denied(() -> read(bob, team + "/draft/key"));
    write(bob, team + "/draft/new", 0644);
    alice.rename(team + "/draft", root + "/draft", false);
    assertEquals(0700, alice.stat(root + "/draft").mode());
    denied(() -> read(bob, root + "/draft/text"));
    edit(alice, root + "/draft/new");

    alice.rename(team, root + "/renamed", false);
    edit(bob, root + "/renamed/plan");
    assertEquals(List.of("renamed"), names(bob, root));
  }

  @Test
  void oneFileIsSharedAndEditedAndKeepsItsHistory() throws IOException {
    cli.succeed("share", "add", team + "/plan", "user:bob", "--write");
    write(alice, team + "/other", 0644);

    assertEquals(List.of("plan"), names(bob, team));
    edit(bob, team + "/plan");
    assertEquals(
        team + "/plan", read(bob, bob.versions().list(team + "/plan").getLast().status().path()));
    denied(() -> bob.delete(team + "/plan"));
    denied(() -> read(bob, team + "/other"));
    assertEquals(
        List.of(true),
        bob.shares().received().stream()
            .filter(it -> it.namespace().equals(namespace))
            .map(ShareStatus::file)
            .toList());
    cli.succeed("share", "remove", team + "/plan", "user:bob");
    denied(() -> read(bob, team + "/plan"));
  }

  @Test
  void writerOfANewNamespaceAddsToItButRemovesOnlyOwnEntries() throws IOException {
    cli.succeed("namespace", "grant", namespace, "group:bob", "writer");

    write(bob, root + "/own", 0644);
    denied(() -> bob.delete(root + "/sibling"));
    bob.delete(root + "/own");
    alice.setMode(root, 0755);
    denied(() -> write(bob, root + "/own", 0644));
  }

  @Test
  void openFileTakesNoWritesOnceItIsPrivate() throws IOException {
    share(team, WRITER);
    FileWriter open = bob.create(team + "/plan", CreateOptions.defaults().appending());
    open.write(new byte[1]);

    alice.setMode(team + "/plan", 0600);

    denied(open::close);
    assertEquals(team + "/plan", read(alice, team + "/plan"));
  }

  @Test
  void namespaceIsListedOnlyForThoseWithAccess() throws IOException {
    assertFalse(names(bob, "/").contains(namespace));
    share(team, READER);
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> names(bob, "/").contains(namespace)); // any replica answers
  }

  @Test
  void restrictedFilesStayRestricted() throws IOException {
    share(team, READER);
    write(alice, team + "/diary", 0644);
    alice.setMode(team + "/diary", 0600);
    cli.succeed("setfacl", "-m", "user:bob:---", team + "/plan");
    write(alice, team + "/diary.tmp", 0600);
    alice.rename(team + "/diary.tmp", team + "/diary", true);

    share(team, WRITER);
    cli.succeed("setfacl", "-m", "user:admin:r", team + "/diary");

    denied(() -> read(bob, team + "/diary"));
    denied(() -> read(bob, team + "/plan"));
  }

  @Test
  void removingARoleNamesTheAccessThatRemainsThroughGroups() throws IOException {
    String user = "user:" + namespace;
    String group = "group:" + namespace + "-staff";
    administrator.cluster().invite(namespace, List.of(namespace + "-staff"), Duration.ofMinutes(1));
    cli.succeed("namespace", "grant", namespace, group, "reader");
    alice.shares().add(team, group, WRITER, _ -> {});

    assertEquals(
        List.of(
            "skerry: %s still has the role reader because it is granted to %s"
                .formatted(user, group),
            "skerry: %s keeps the share of %s with %s; see: skerry share remove --help"
                .formatted(user, team, group)),
        cli.run(List.of("namespace", "grant", namespace, user, "none")).errorLines());
    assertEquals("", cli.run(List.of("namespace", "grant", namespace, user, "writer")).err());
    assertEquals("", cli.run(List.of("namespace", "grant", namespace, "user:bob", "none")).err());
  }

  @Test
  void sharingPassesOnOnlyWhatTheGrantorHas() throws IOException {
    cli.succeed("namespace", "grant", namespace, "user:bob", "writer");
    alice.createDirectory(root + "/public", 0777);
    String box = root + "/public/box";
    bob.createDirectory(box, 0777);
    write(alice, box + "/secret", 0600);
    write(alice, root + "/public/secret", 0600);
    administrator.cluster().createUser(namespace, 0, List.of());

    bob.shares().add(box, "user:bob", WRITER, _ -> {});
    bob.rename(root + "/public/secret", box + "/moved", false);

    denied(() -> read(bob, box + "/secret"));
    denied(() -> read(bob, box + "/moved"));
    for (List<String> refused :
        List.of(List.of(box, "user:" + namespace), List.of(root + "/public", "user:bob"))) {
      Executable add =
          () -> bob.shares().add(refused.getFirst(), refused.getLast(), READER, _ -> {});
      assertEquals(ErrorCode.NOT_PERMITTED, assertThrows(SkerryException.class, add).errorCode());
    }
    alice.setMode(root + "/public", 0700);
    denied(() -> names(bob, box));
    admin.shares().add(box, "user:bob", READER, _ -> {});
    assertEquals(List.of("moved", "secret"), names(bob, box));
    cli.succeed("namespace", "grant", namespace, "user:bob", "none");
    administrator.cluster().deleteUser(namespace);
  }

  @Test
  void membersCannotDestroyHistoryKeepHardLinksOrRedirectTheOwner() throws IOException {
    String inbox = root + "/inbox";
    alice.createDirectory(inbox, 0755);
    share(inbox, WRITER);
    share(team, WRITER);
    edit(alice, team + "/plan");
    bob.createDirectory(team + "/tree", 0755);
    bob.createLink(team + "/tree/link", team + "/plan");

    List<Executable> escapes =
        List.of(
            () -> bob.createLink(inbox + "/link", team + "/plan"),
            () -> bob.rename(team + "/tree/link", inbox + "/link", false),
            () -> bob.rename(team + "/tree", inbox + "/tree", false),
            () -> {
              bob.deleteTree(team + "/tree");
              bob.trash().restore(bob.trash().list(team).iterator().next(), inbox + "/tree");
            });
    for (Executable escape : escapes) {
      assertEquals(
          ErrorCode.CROSS_NAMESPACE, assertThrows(SkerryException.class, escape).errorCode());
    }
    denied(() -> bob.deleteTreePermanently(team + "/plan"));
    denied(() -> bob.versions().purge(team + "/plan"));
    assertEquals(0, bob.trash().empty(team));
    assertTrue(alice.trash().list(team).iterator().hasNext());

    bob.createSymbolicLink(team + "/reports", "..");
    bob.createSymbolicLink(team + "/inside", "../team/plan");
    denied(() -> admin.shares().add(team + "/reports", "user:bob", READER, _ -> {}));
    denied(() -> alice.setMode(team + "/reports/sibling", 0777));
    assertEquals(1, cli.run(List.of("setfacl", "-m", "user:bob:rw", team + "/reports")).exitCode());
    assertEquals(
        1, cli.run(List.of("share", "add", team + "/reports", "user:bob", "--read")).exitCode());
    assertEquals("edited", read(alice, team + "/inside"));
  }

  @Test
  void membersCannotMoveFilesOutOfTheirOwnersReach() throws IOException {
    String other = root + "/other";
    admin.createDirectory(other, 0700);
    admin.shares().add(other, "user:bob", WRITER, _ -> {});
    share(team, WRITER);
    String open = team + "/open";
    String closed = team + "/closed";
    bob.createDirectories(open + "/sub", 0755);
    bob.createDirectories(closed + "/sub", 0755);
    write(bob, closed + "/own", 0644);
    bob.setMode(closed, 0700);
    write(bob, team + "/draft", 0644);
    bob.rename(team + "/draft", closed + "/draft", false);
    write(alice, open + "/sub/notes", 0644);

    List<Executable> moves =
        List.of(
            () -> bob.rename(team + "/plan", closed + "/sub/plan", false),
            () -> bob.rename(team + "/plan", other + "/plan", false),
            () -> bob.rename(open, closed + "/open", false),
            () -> bob.createLink(closed + "/link", team + "/plan"),
            () -> {
              bob.delete(team + "/plan");
              bob.trash().restore(bob.trash().list(team).iterator().next(), closed + "/plan");
            });
    for (Executable move : moves) {
      assertEquals(
          ErrorCode.CROSS_NAMESPACE, assertThrows(SkerryException.class, move).errorCode());
    }
  }

  @Test
  void membersCannotRestrictDirectoriesThatContainFilesOfOthers() throws IOException {
    alice.shares().add(team, "group:bob", WRITER, _ -> {});
    String open = team + "/open";
    bob.createDirectories(open + "/sub", 0755);
    write(admin, open + "/sub/notes", 0644);
    bob.rename(team + "/plan", open + "/plan", false);

    List<Executable> restrictions =
        List.of(
            () -> bob.setMode(open, 0700),
            () -> bob.setMode(open + "/sub", 0700),
            () -> {
              var change = Map.entry(open, EntryAttributes.ofMode(0700));
              for (SkerryException failure :
                  bob.attributes().setAll(List.of(change)).getFirst().stream().toList()) {
                throw failure;
              }
            });
    for (Executable restriction : restrictions) {
      assertEquals(
          ErrorCode.NOT_PERMITTED, assertThrows(SkerryException.class, restriction).errorCode());
    }
    List<String> deny = List.of("--as", "bob", "setfacl", "-m", "user:alice:---", open);
    assertTrue(cli.run(deny).err().contains("files of alice"));
    cli.succeed("--as", "bob", "setfacl", "-m", "user:4242:---", open);
    bob.setMode(open, 0750);
    assertEquals(team + "/plan", read(alice, open + "/plan"));
  }

  @Test
  void restoredFilesHaveThePresentMembers() throws IOException {
    cli.succeed("namespace", "grant", namespace, "user:bob", "writer");
    String open = root + "/open";
    alice.createDirectory(open, 0755);
    share(open, WRITER);
    write(alice, open + "/file", 0644);
    alice.delete(open + "/file");
    CliRun.Result removal = cli.run(List.of("share", "remove", open, "user:bob"));
    assertEquals(1, removal.exitCode());
    assertTrue(removal.err().contains("through the role writer in " + root), removal.err());

    cli.succeed("trash", "restore", open + "/file");

    denied(() -> edit(bob, open + "/file"));
  }

  @Test
  void largeTreeIsSharedAndMovedInOneStepAndGroupsFollowTheirAccounts() throws IOException {
    alice.createDirectory(team + "/0", 0755);
    for (int i = 0; i < 35; i++) {
      write(alice, team + "/0/" + i, 0644);
    }
    for (int i = 1; i < 60; i++) {
      alice.cloneTree(team + "/0", team + "/" + i, false);
    }
    administrator.cluster().createGroup(namespace, 0);
    alice.shares().add(team, "group:" + namespace, READER, _ -> {});

    assertEquals(1, share(team, WRITER).changed());
    assertEquals(0, share(team, WRITER).changed());
    edit(bob, team + "/9/9");
    alice.createDirectory(root + "/inbox", 0755);
    alice.shares().add(root + "/inbox", "user:admin", READER, _ -> {});
    alice.rename(team, root + "/inbox/team", false);
    edit(bob, root + "/inbox/team/9/9");

    // Bob may restrict and move a large tree, unless it holds somebody else's file.
    String own = root + "/inbox/team/own";
    bob.createDirectory(own, 0755);
    for (int i = 0; i < 60; i++) {
      bob.cloneTree(root + "/inbox/team/0", own + "/" + i, false);
    }
    bob.setMode(own, 0700);
    bob.setMode(own, 0755);
    write(alice, own + "/0/theirs", 0644);
    assertEquals(
        ErrorCode.NOT_PERMITTED,
        assertThrows(SkerryException.class, () -> bob.setMode(own, 0700)).errorCode());
    alice.createDirectory(root + "/other", 0755);
    admin.shares().add(root + "/other", "user:bob", WRITER, _ -> {});
    Executable move = () -> bob.rename(own, root + "/other/own", false);
    assertEquals(ErrorCode.CROSS_NAMESPACE, assertThrows(SkerryException.class, move).errorCode());
    alice.delete(own + "/0/theirs");
    bob.rename(own, root + "/other/own", false);
    cli.succeed("share", "remove", root + "/other", "user:bob");
    cli.succeed("--as", "admin", "group", "delete", "--yes", namespace);
    assertEquals(
        List.of("user:bob"), bob.shares().list(root).stream().map(ShareStatus::grantee).toList());
  }

  @Test
  void denialsNameTheirCauseAndCommandThatWorks() throws Throwable {
    assertEquals(
        ("%s/plan: Permission denied: the reader role in %s is required, but bob has the "
                + "role none; the namespace's owner, alice, can run: skerry share add %s user:bob "
                + "--read")
            .formatted(team, root, team),
        denied(() -> read(bob, team + "/plan")));
    followAdvice(() -> read(bob, team + "/plan"));
    followAdvice(() -> bob.createDirectory(team + "/directory", 0755));

    alice.setMode(team + "/plan", 0600);
    assertTrue(denied(() -> edit(bob, team + "/plan")).contains("it is private"));
    followAdvice(() -> edit(bob, team + "/plan"));
    cli.succeed("setfacl", "-m", "user:bob:---", team + "/plan");
    assertTrue(denied(() -> read(bob, team + "/plan")).contains("ACL entry user:bob:--- applies"));
    followAdvice(() -> read(bob, team + "/plan"));

    followAdvice(() -> bob.snapshots().list(namespace));
    assertTrue(
        denied(() -> read(bob, parent + "/sibling"))
            .contains("on " + root + "/private, but its mode 0700 gives others ---"));
    write(alice, root + "/it's", 0600);
    assertTrue(denied(() -> read(bob, root + "/it's")).endsWith('"' + root + "/it's\""));
  }
}
