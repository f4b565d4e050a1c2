package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.NewEntry;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.FileType;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.transfer.TransferListener;
import io.skerry.transfer.tree.EntryMover;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;

/// Home directories, shares, search, sorting and moves. Hana and ivan are newly invited users.
@ExtendWith(SharedCluster.class)
@ResourceLock(TestSharedConsole.LOCK)
class BrowsingApiTest {
  private static TestSharedConsole shared;
  private static TestConsole hana;
  private static TestConsole ivan;
  private static TestConsole alice;
  private static TestNamespace space;
  private static TestNamespace other;
  private static FileSystem files;

  @BeforeAll
  static void start(LocalCluster cluster) throws IOException {
    shared = new TestSharedConsole(cluster);
    hana = shared.signIn(shared.invite("hana"));
    ivan = shared.signIn(shared.invite("ivan"));
    assertEquals("missing", places(ivan).get("home").asString());
    mkdir(ivan, "/home", "hana").expect(403);
    mkdir(ivan, "/home", "ivan").ok();
    hana.post("/api/files/create-home", Map.of()).ok();
    alice = new TestConsole(cluster, "alice");
    space = TestNamespace.create(cluster, "browsing", alice);
    other = TestNamespace.create(cluster, "browsing-other", alice);
    files = space.files();
  }

  @AfterAll
  static void stop() {
    alice.close();
    shared.close();
  }

  @Test
  void homeIsPrivateAndCannotBeTakenOrRemoved(LocalCluster cluster) throws IOException {
    assertEquals("ready", places(hana).get("home").asString());
    assertFalse(places(hana).get("namespaces").toString().contains("home"));
    assertEquals(0700, files.stat("/home/ivan").mode());
    assertEquals(Set.of("write", "removeAny", "share", "purge"), abilities(hana, "/home/hana"));
    assertEquals(Set.of("removeAny"), abilities(ivan, "/home/hana"));
    ivan.get("/api/files/list", "path", "/home/hana").expect(403);
    search(ivan, "/home/hana", "a").expect(403);
    ivan.get("/api/files/access", "path", "/home/hana/guess").expect(403);
    mkdir(ivan, "/home", "shared").expect(403);
    share(ivan, "/home/hana", "user:ivan", "reader").expect(403);
    assertEquals(0, done(ivan, false, "/home/ivan", item(ivan, "/home/hana")));
    assertEquals(0, done(ivan, true, "/home/ivan", item(ivan, "/home/hana")));
    var rename = Map.of("path", "/home/ivan", "inode", inode(ivan, "/home/ivan"), "name", "jana");
    ivan.post("/api/files/rename", rename).expect(403);

    try (Skerry admin = cluster.connect("admin")) {
      admin.files().createDirectory("/home/jana", 0777);
    }
    assertEquals("taken", places(shared.signIn(shared.invite("jana"))).get("home").asString());
  }

  @Test
  void memberSeesAndDoesOnlyWhatTheShareAllows() throws IOException {
    String team = "/home/hana/team";
    mkdir(hana, "/home/hana", "team").ok();
    mkdir(hana, "/home/hana", "plan-secret").ok();
    mkdir(hana, team, "plan").ok();
    share(hana, team, "user:nobody-at-all", "reader").expect(400);
    assertFalse(share(hana, team, "user:ivan", "reader").ok().get("openToEverybody").asBoolean());

    assertEquals(List.of(team), places(ivan).get("shared").findValuesAsString("path"));
    assertEquals(
        List.of(team + "/plan"), search(ivan, "/home", "PLAN").ok().findValuesAsString("path"));
    assertEquals(Set.of("removeAny"), abilities(ivan, team));
    assertEquals(0, done(ivan, false, "/home/ivan", item(ivan, team + "/plan")));
    assertEquals(1, done(ivan, true, "/home/ivan", item(ivan, team + "/plan")));
    share(ivan, team, "user:ivan", "writer").expect(403);

    share(hana, team, "user:ivan", "writer").ok();
    mkdir(ivan, team, "own").ok();
    assertEquals(Set.of("write", "removeAny"), abilities(ivan, team + "/own"));
    assertEquals(1, done(ivan, false, "/home/ivan", item(ivan, team + "/plan", true, "")));
    assertEquals(
        0, ivan.post("/api/trash/empty", Map.of("path", team)).ok().get("deleted").asInt());
    JsonNode trash = hana.get("/api/trash", "path", "/home/hana").ok();
    assertEquals("ivan", trash.at("/trashed/0/removedBy").asString());

    var removal = Map.of("path", team, "grantee", "user:ivan");
    ivan.post("/api/shares/remove", removal).expect(403);
    hana.post("/api/shares/remove", removal).ok();
    hana.post("/api/shares/remove", removal).expect(404);
    assertEquals(0, places(ivan).get("shared").size());
    assertEquals(0, search(ivan, "/home", "team").ok().get("matches").size());
    assertEquals(0, ivan.get("/api/trash", "path", team).ok().get("trashed").size());
  }

  @Test
  void memberCannotTakeOrPublishTheOwnersFiles(LocalCluster cluster) throws IOException {
    String team = "/home/hana/hosted";
    mkdir(hana, "/home/hana", "hosted").ok();
    mkdir(hana, team, "plans").ok();
    share(hana, team, "user:ivan", "writer").ok();
    mkdir(ivan, "/home/ivan", "trap").ok();
    var link = Map.of("path", "/home/ivan/trap", "days", 1, "password", "", "note", "");
    String url = ivan.post("/api/links/create", link).ok().get("url").asString();
    TestConsole visitor = shared.with("link." + url.substring(url.lastIndexOf('/') + 1));
    visitor.get("/api/visit").ok();
    assertEquals(1, done(ivan, false, team, item(ivan, "/home/ivan/trap")));
    assertEquals(1, done(ivan, false, team + "/trap", item(ivan, team + "/plans")));
    try (Skerry admin = cluster.connect("admin")) {
      admin.files().setMode(team + "/trap", 0700);
    }

    visitor.get("/api/visit").expect(404);
    share(ivan, team + "/trap", "user:alice", "reader").expect(403);
    ivan.post(
            "/api/links/create",
            Map.of("path", team + "/trap", "days", 1, "password", "", "note", ""))
        .expect(403);
    hana.post("/api/shares/remove", Map.of("path", team, "grantee", "user:ivan")).ok();
    assertEquals(0, hana.get("/api/shares", "path", team).ok().size());
    assertEquals(1, done(hana, false, team, item(hana, team + "/trap/plans")));
  }

  @Test
  void sortsAWholeLargeFolderOnRequest() throws IOException {
    List<String> names = IntStream.rangeClosed(1, 5_001).mapToObj(i -> "f" + i).toList();
    String folder = files.createDirectory(space.path("large"), 0755).path();
    var _ =
        files.createAll(
            names.stream()
                .map(it -> NewEntry.directory(folder + "/" + it, EntryAttributes.ofMode(0755)))
                .toList());
    JsonNode first = alice.get("/api/files/list", "path", folder).ok();
    JsonNode second =
        alice.get("/api/files/list", "path", folder, "after", first.get("next").asString()).ok();
    assertFalse(first.get("sorted").asBoolean());
    assertEquals(
        names.stream().sorted().toList().subList(100, 200), second.findValuesAsString("name"));
    assertEquals(
        names.reversed().subList(0, 100),
        alice
            .get("/api/files/list", "path", folder, "sort", "-name")
            .ok()
            .findValuesAsString("name"));
  }

  @Test
  void hostileNamesAreFoundAndMovedBetweenNamespaces() throws IOException {
    String folder = space.fill("hostile", TestNamespace.HOSTILE_NAMES);
    List<Map<String, Object>> items = new ArrayList<>();
    for (String name : TestNamespace.HOSTILE_NAMES) {
      assertTrue(search(alice, folder, name).ok().findValuesAsString("name").contains(name), name);
      items.add(item(alice, folder + "/" + name));
    }
    JsonNode job = run(alice, false, other.fill("hostile", List.of()), items);
    assertEquals(items.size(), job.get("done").asInt(), job::toString);
    assertEquals(List.of(), files.list(folder).toList());
    for (String name : TestNamespace.HOSTILE_NAMES) {
      assertEquals(name, other.read("hostile/" + name));
    }
    var forged = Map.of("path", folder, "text", "a", "after", "../..");
    alice.post("/api/files/search", forged).expect(400);
  }

  @Test
  void conflictsReplaceOnlyTheConfirmedVersion() throws IOException {
    for (TestNamespace to : List.of(space, other)) {
      for (boolean copy : List.of(true, false)) {
        String name = "conflict-" + copy;
        String source = space.write("sources/a.txt", "new");
        String old = files.stat(to.write(name + "/a.txt", "old")).versionId();
        String folder = to.path(name);
        var names = Map.of("folder", folder, "names", List.of("a.txt", "b.txt"));
        assertEquals(
            List.of(old),
            alice.post("/api/moves/conflicts", names).ok().findValuesAsString("versionId"));
        String edited = files.stat(to.write(name + "/a.txt", "edited")).versionId();

        assertEquals(0, done(alice, copy, folder, item(alice, source)));
        assertEquals(0, done(alice, copy, folder, item(alice, source, false, old)));
        assertEquals(1, done(alice, true, folder, item(alice, source, true, "")));
        assertEquals("edited", to.read(name + "/a.txt"));
        assertEquals("new", to.read(name + "/a (2).txt"));
        assertEquals(1, done(alice, copy, folder, item(alice, source, false, edited)));
        assertEquals("new", to.read(name + "/a.txt"));
        assertEquals(copy, files.exists(source));
        assertTrue(
            files.versions().list(folder + "/a.txt").stream()
                .anyMatch(it -> it.id().equals(edited)));
      }
    }
  }

  @Test
  void treeIsNeitherMergedNorCopiedIntoItselfAndStaysUnlessComplete() throws IOException {
    space.write("tree/sub/file", "text");
    String tree = space.path("tree");
    String alias = files.createSymbolicLink(space.path("alias"), "tree/sub").path();
    assertEquals(0, done(alice, true, alias, item(alice, tree)));
    other.write("merge/tree/own", "own");
    assertEquals(0, done(alice, false, other.path("merge"), item(alice, tree)));

    files.setMode(space.write("tree/unreadable", "text"), 0);
    assertEquals(0, done(alice, false, other.fill("partial", List.of()), item(alice, tree)));
    assertEquals("text", space.read("tree/sub/file"));

    files.delete(space.path("tree/unreadable"));
    files.snapshots().create(space.name(), "before");
    assertEquals(1, done(alice, false, other.fill("whole", List.of()), item(alice, tree)));
    assertEquals("text", other.read("whole/tree/sub/file"));
    assertFalse(files.exists(tree));
    String frozen = space.path(".snapshots/before/tree");
    assertEquals(1, done(alice, true, "/" + space.name(), item(alice, frozen)));
    assertEquals("text", space.read("tree/sub/file"));
  }

  @Test
  void copyIsSharedLikeItsNewFolder() throws IOException {
    space.write("granted/file", "text");
    String source = space.path("granted");
    share(alice, source, "user:bob", "writer").ok();
    for (TestNamespace to : List.of(space, other)) {
      assertEquals(1, done(alice, true, to.fill("unshared", List.of()), item(alice, source)));
      assertFalse(files.stat(to.path("unshared/granted")).hasAcl());
      assertFalse(files.stat(to.path("unshared/granted/file")).hasAcl());
      assertEquals(0644, files.stat(to.path("unshared/granted/file")).mode());
    }
    assertEquals(1, done(alice, true, source, item(alice, other.write("plain", "text"))));
    assertFalse(files.stat(source + "/plain").isPrivate());
  }

  @Test
  void moveThatExceedsAQuotaKeepsTheSource(LocalCluster cluster) throws IOException {
    String source = space.write("heavy/file", "x".repeat(1_000));
    String folder = other.fill("limited", List.of());
    try (Skerry admin = cluster.connect("admin")) {
      admin.files().quotas().set(folder, 100, 0);
    }
    assertEquals(0, done(alice, false, folder, item(alice, space.path("heavy"))));
    assertEquals(0, done(alice, false, folder, item(alice, source)));
    assertEquals(1_000, files.stat(source).size());
  }

  @Test
  void sourceThatChangesDuringAMoveIsKept() throws IOException {
    String edited = space.write("busy/sub/file", "old");
    TransferListener editor =
        new TransferListener() {
          @Override
          public void failed(Throwable failure) {}

          @Override
          public void copied(String source, String target, FileType type) {
            try {
              if (source.equals(edited)) {
                space.write("busy/sub/file", "new");
              }
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        };
    FileStatus source = files.stat(space.path("busy"));
    var target = new EntryMover.Target(other.path("busy"), Optional.empty());
    EntryMover mover = new EntryMover(alice.skerry(), editor);
    assertEquals(
        ErrorCode.VERSION_CONFLICT,
        assertThrows(SkerryException.class, () -> mover.move(source, target)).errorCode());
    assertEquals("new", space.read("busy/sub/file"));
  }

  private static JsonNode places(TestConsole user) throws IOException {
    return user.get("/api/files/places").ok();
  }

  private static Set<String> abilities(TestConsole user, String path) throws IOException {
    return user.get("/api/files/access", "path", path).ok().properties().stream()
        .filter(it -> it.getValue().booleanValue(false))
        .map(Map.Entry::getKey)
        .filter(it -> !it.equals("snapshots")) // The first daily one may or may not exist yet.
        .collect(Collectors.toSet());
  }

  private static TestConsole.Reply mkdir(TestConsole user, String parent, String name)
      throws IOException {
    return user.post("/api/files/mkdir", Map.of("parent", parent, "name", name));
  }

  private static TestConsole.Reply share(TestConsole user, String path, String grantee, String role)
      throws IOException {
    return user.post("/api/shares/add", Map.of("path", path, "grantee", grantee, "role", role));
  }

  private static TestConsole.Reply search(TestConsole user, String path, String text)
      throws IOException {
    return user.post("/api/files/search", Map.of("path", path, "text", text, "after", ""));
  }

  private static String inode(TestConsole user, String path) throws IOException {
    return user.get("/api/files/stat", "path", path).ok().get("inode").asString();
  }

  private static Map<String, Object> item(TestConsole user, String path) throws IOException {
    return item(user, path, false, "");
  }

  private static Map<String, Object> item(
      TestConsole user, String path, boolean keepBoth, String replace) throws IOException {
    return Map.of(
        "path", path, "inode", inode(user, path), "keepBoth", keepBoth, "replace", replace);
  }

  /// Moves or copies one item, and returns 1 if that succeeded. A failure must have been reported.
  private static int done(TestConsole user, boolean copy, String folder, Map<String, Object> item)
      throws IOException {
    JsonNode job = run(user, copy, folder, List.of(item));
    assertEquals(job.get("done").asInt() == 0, !job.get("problems").isEmpty(), job::toString);
    return job.get("done").asInt();
  }

  private static JsonNode run(
      TestConsole user, boolean copy, String folder, List<Map<String, Object>> items)
      throws IOException {
    var request = Map.of("items", items, "folder", folder, "copy", copy);
    String id = user.post("/api/moves/start", request).ok().get("id").asString();
    return await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .until(
            () -> user.get("/api/moves/status", "id", id).ok(),
            job -> !job.get("state").asString().equals("running"));
  }
}
