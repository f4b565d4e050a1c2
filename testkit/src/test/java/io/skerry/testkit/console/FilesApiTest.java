package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AclEntry;
import io.skerry.client.DirectoryListing;
import io.skerry.client.EntryAttributes;
import io.skerry.client.FileStatus;
import io.skerry.client.FileSystem;
import io.skerry.client.LinkPolicy;
import io.skerry.client.StagedFile;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.URLDecoder;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

@ExtendWith(SharedCluster.class)
class FilesApiTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String NAMESPACE = "console-files";
  private static final byte[] NEW = "new".getBytes(UTF_8);

  /// Exceeds what the console and the sockets buffer.
  private static final int HOLE_BYTES = 96 << 20;

  private static TestConsole console;
  private static TestNamespace space;
  private static FileSystem files;

  @BeforeAll
  static void start(LocalCluster cluster) throws IOException {
    console = new TestConsole(cluster, "alice");
    space = TestNamespace.create(cluster, NAMESPACE, console);
    files = space.files();
  }

  @AfterAll
  static void stop() {
    console.close();
  }

  @Test
  void diagnosesAPathLikeTheLibrary() throws IOException {
    space.write("diagnosed", "text");
    String path = space.path("diagnosed");
    JsonNode diagnosis = console.get("/api/files/diagnosis", "path", path).ok();
    assertEquals("file", diagnosis.at("/subject/kind").asString());
    assertEquals(path, diagnosis.at("/subject/id").asString());
    assertEquals(4, diagnosis.at("/details/size").asInt());
    assertEquals(NAMESPACE, diagnosis.at("/details/namespace/name").asString());
    assertEquals("[]", diagnosis.at("/details/replicas/down").toString());
    assertTrue(diagnosis.get("healthy").asBoolean(), diagnosis::toString);
    console.get("/api/files/diagnosis", "path", path + "-missing").expect(404);
  }

  @Test
  void serverRefusesAJoinTokenForAnExistingNode(LocalCluster cluster) throws IOException {
    try (TestConsole admin = new TestConsole(cluster, "admin")) {
      ClusterAdmin calls = admin.skerry().cluster();
      for (Map.Entry<String, Role> server :
          Map.of("s1", Role.STORAGE, "m1", Role.METADATA).entrySet()) {
        String name = server.getKey();
        admin
            .post(
                "/api/nodes/add",
                Map.of("role", server.getValue().label(), "name", name, "site", "a", "rack", "r1"))
            .expect(409);
        SkerryException refused =
            assertThrows(
                SkerryException.class,
                () -> calls.createJoinToken(server.getValue(), name, "a", "r1", TIMEOUT));
        assertEquals(ErrorCode.ALREADY_EXISTS, refused.errorCode());
      }
      assertFalse(calls.createRejoinToken(Role.STORAGE, "s1", "a", "r1", TIMEOUT).isEmpty());
    }
  }

  @Test
  void libraryFetchesOnlyTheRequestedPage() throws IOException {
    DirectoryListing listing = files.list(space.fill("lazy", List.of("a", "b", "c", "d")), "a", 2);
    files.delete(space.path("lazy/c"));
    files.delete(space.path("lazy/d"));
    assertEquals(List.of("b", "c"), listing.toList().stream().map(FileStatus::name).toList());
  }

  @Test
  void hostileNamesAddressTheirOwnFilesAndDownloadAsAttachments() throws IOException {
    console.post("/api/files/mkdir", Map.of("parent", "/" + NAMESPACE, "name", "hostile")).ok();
    for (String name : TestNamespace.HOSTILE_NAMES) {
      String path = space.path("hostile/" + name);
      console.upload("/api/files/upload", name.getBytes(UTF_8), "path", path).ok();
      TestConsole.Reply reply = console.download("/api/files/download", "path", path);
      assertEquals(name, reply.text());
      assertEquals("application/octet-stream", reply.header("Content-Type"));
      assertEquals("nosniff", reply.header("X-Content-Type-Options"));
      assertTrue(reply.header("Content-Security-Policy").contains("sandbox"));
      String disposition = reply.header("Content-Disposition");
      assertTrue(disposition.matches("attachment; filename\\*=UTF-8''[\\w%.-]+"), disposition);
      assertTrue(URLDecoder.decode(disposition, UTF_8).endsWith("''" + name), disposition);
    }
    assertEquals(Set.copyOf(TestNamespace.HOSTILE_NAMES), Set.copyOf(list(space.path("hostile"))));
  }

  @Test
  void pathsAreNeverNormalized() throws IOException {
    String path = space.write("strict/file", "old");
    for (String name : List.of("", ".", "..", "../x", "x/", "\0" + "1", "x".repeat(256))) {
      console.get("/api/files/stat", "path", space.path(name)).expect(400);
      console
          .post("/api/files/mkdir", Map.of("parent", space.path("strict"), "name", name))
          .expect(400);
      rename(path, inode(path), name).expect(400);
    }
  }

  @Test
  void renameAndDeleteAffectOnlyTheEntryThatWasShown() throws IOException {
    space.fill("pinned", List.of("a", "b"));
    String path = space.path("pinned/a");
    String shown = inode(path);
    rename(path, shown, "b").expect(409);
    rename(path, shown, "c").ok();
    space.write("pinned/a", "successor");

    rename(path, shown, "d").expect(409);
    delete(path, shown, "trash").expect(409);
    assertEquals(List.of("a", "b", "c"), list(space.path("pinned")));
  }

  @Test
  void deletionHasTheEffectThatWasAnnounced() throws IOException {
    String path = space.write("effect/file", "old");
    assertEquals("trash", effect(path));
    String link = files.createLink(space.path("effect/link"), path).path();
    assertEquals("unlink", effect(link));
    delete(link, inode(link), "trash").expect(409);
    delete(link, inode(link), "unlink").ok();
    assertFalse(files.trash().list(link).iterator().hasNext());

    String withoutTrash = files.createDirectory("/demo/console-effect", 0755).path();
    assertEquals("delete", effect(withoutTrash));
    String bridge = files.createSymbolicLink(space.path("effect/bridge"), "/demo").path();
    console.get("/api/files/deletion-plan", "path", bridge + "/console-effect").expect(409);
  }

  @Test
  void symbolicLinksAreReadThroughButNotWrittenOrDeletedThrough() throws IOException {
    space.write("links/target/file", "old");
    String toFile = files.createSymbolicLink(space.path("links/file"), "target/file").path();
    String toFolder = files.createSymbolicLink(space.path("links/folder"), "target").path();

    assertEquals("old", console.download("/api/files/download", "path", toFile).text());
    assertEquals(List.of("file"), list(toFolder));
    replace(toFile, files.stat(toFile, LinkPolicy.FOLLOW).versionId()).expect(409);
    delete(toFolder, inode(toFolder), "trash").ok();
    assertEquals("old", space.read("links/target/file"));
  }

  @Test
  void uploadInheritsTheAclAndReplacesOnlyTheConfirmedVersion() throws IOException {
    String directory = space.fill("replace", List.of());
    AclEntry bob = new AclEntry(AclEntry.Tag.USER, "bob", 6);
    files
        .attributes()
        .setDefaultAcl(
            directory,
            List.of(
                new AclEntry(AclEntry.Tag.OWNER, "", 7),
                bob,
                new AclEntry(AclEntry.Tag.OWNING_GROUP, "", 0),
                new AclEntry(AclEntry.Tag.MASK, "", 7),
                new AclEntry(AclEntry.Tag.OTHER, "", 0)));
    String path = directory + "/file";
    byte[] data = new byte[(1 << 20) + 1];
    new Random(1).nextBytes(data);
    String version =
        console.upload("/api/files/upload", data, "path", path).ok().get("versionId").asString();
    files.attributes().setDefaultAcl(directory, List.of());

    console.upload("/api/files/upload", data, "path", path).expect(409);
    replace(path, version).ok();
    replace(path, version).expect(409);

    assertEquals("new", space.read("replace/file"));
    assertEquals(0660, files.stat(path).mode());
    assertTrue(files.attributes().acl(path).access().contains(bob));
    assertArrayEquals(
        data,
        console
            .download("/api/files/download", "path", path, "version", version)
            .response()
            .body());
  }

  @Test
  void unfinishedUploadChangesNothingAndLeavesNothing(LocalCluster cluster) throws IOException {
    TestNamespace quiet = TestNamespace.create(cluster, "console-uploads", console);
    String path = quiet.write("file", "old");
    String replacing = path + "&replace=" + files.stat(path).versionId();
    long inodes = files.space(quiet.name()).inodes();

    for (String target : List.of(replacing, quiet.path("new"))) {
      try (Socket _ = sendAllButLastByte(target)) {
        awaitInodes(quiet, inodes + 1);
        assertEquals(List.of("file"), list("/" + quiet.name()));
      }
      awaitInodes(quiet, inodes);
    }
    assertEquals("old", quiet.read("file"));

    try (Socket upload = sendAllButLastByte(replacing)) {
      awaitInodes(quiet, inodes + 1);
      quiet.write("file", "concurrent");
      upload.getOutputStream().write(0);
      assertEquals("HTTP/1.1 409", new String(upload.getInputStream().readNBytes(12), UTF_8));
    }
    awaitInodes(quiet, inodes);
    assertEquals("concurrent", quiet.read("file"));
    assertFalse(files.trash().list("/" + quiet.name()).iterator().hasNext());
  }

  @Test
  void downloadKeepsItsVersionWhenTheFileIsReplaced() throws IOException {
    String path = sparseFile("consistent");
    try (InputStream download = startDownload(console, path)) {
      replace(path, files.stat(path).versionId()).ok();
      download.skipNBytes(HOLE_BYTES);
      assertEquals("tail".repeat(1 << 16), new String(download.readAllBytes(), UTF_8));
    }
  }

  @Test
  void readFailureAbortsTheDownload(LocalCluster cluster) throws IOException {
    try (TestConsole failing = new TestConsole(cluster, "alice");
        InputStream download = startDownload(failing, sparseFile("aborted"))) {
      failing.skerry().close();
      assertThrows(IOException.class, () -> download.transferTo(OutputStream.nullOutputStream()));
    }
  }

  @Test
  void previewsAndDiffsAreBounded() throws IOException {
    String text = space.write("text/small", "a\nb\n");
    String binary = space.write("text/binary", "a\0");
    String large = space.write("text/large", "x\n".repeat(600_000));

    assertEquals(
        "@@ -1,2 +1,2 @@\n a\n-b\n+c\n",
        diff(text, space.write("text/other", "a\nc\n")).get("text").asString());
    assertEquals("equal", diff(text, text).get("kind").asString());
    assertEquals("binary", diff(text, binary).get("kind").asString());
    assertEquals("too-large", diff(text, large).get("kind").asString());
    assertEquals(
        "binary", console.get("/api/files/preview", "path", binary).ok().get("kind").asString());
    JsonNode preview = console.get("/api/files/preview", "path", large).ok();
    assertEquals("x\n".repeat(3_000), preview.get("text").asString());
    assertTrue(preview.get("truncated").asBoolean());
  }

  @Test
  void deletedFileReturnsFromItsVersions() throws IOException {
    String path = space.write("versions/file", "first");
    files.delete(space.write("versions/file", "second"));

    JsonNode once = console.get("/api/trash", "path", space.path("versions")).ok();
    assertEquals(List.of("file"), once.findValuesAsString("name"));
    assertEquals(1, files.trash().empty(space.path("versions")));
    JsonNode versioned = console.get("/api/trash", "path", space.path("versions")).ok();
    assertEquals("file", versioned.at("/versioned/0/name").asString());
    String oldest =
        console.get("/api/versions", "path", path).ok().findValuesAsString("id").getLast();
    console.post("/api/versions/restore", Map.of("path", path, "id", oldest)).ok();
    assertEquals("first", space.read("versions/file"));
    console.post("/api/trash/purge-versions", Map.of("path", path)).expect(409);

    files.delete(path);
    console.post("/api/trash/empty", Map.of("path", space.path("versions"))).ok();
    assertEquals(
        List.of(),
        console.get("/api/trash", "path", space.path("versions")).ok().findValuesAsString("name"));
  }

  @Test
  void snapshotIsReadOnlyAndRestoresWhatThePreviewShowed() throws IOException {
    String path = space.write("restored/file", "old");
    var snapshot = Map.of("namespace", NAMESPACE, "name", "monday");
    console.post("/api/snapshots/create", snapshot).ok();
    space.write("restored/file", "new");
    space.write("restored/added", "new");
    space.write("outside", "new");

    String frozen = space.path(".snapshots/monday/restored/file");
    assertEquals(
        inode(frozen),
        console.get("/api/files/stat", "path", frozen).ok().get("inode").stringValue());
    replace(frozen, files.stat(frozen).versionId()).expect(409);
    assertTrue(
        console
            .get("/api/snapshots/diff", "namespace", NAMESPACE, "from", "monday")
            .ok()
            .findValuesAsString("path")
            .contains(path));

    JsonNode preview = restore(console, "monday", space.path("restored"), true);
    assertEquals(1, preview.at("/counts/delete").asInt());
    assertEquals("new", space.read("restored/file"));
    JsonNode done = restore(console, "monday", space.path("restored"), false);
    assertEquals(preview.get("counts"), done.get("counts"));
    assertEquals("old", space.read("restored/file"));
    assertEquals("new", space.read("outside"));
    assertEquals(
        "new",
        space.read(".snapshots/" + done.get("safetySnapshot").asString() + "/restored/added"));

    console.post("/api/snapshots/delete", snapshot).ok();
    assertFalse(files.exists(frozen));
  }

  @Test
  void trashRestoresAndPurgesExactlyTheChosenItem() throws IOException {
    for (String text : List.of("first", "second", "third")) {
      files.delete(space.write("trashed", text));
    }
    List<String> ids =
        console.get("/api/trash", "path", "/" + NAMESPACE).ok().findValuesAsString("id");
    assertEquals(
        ids.subList(1, ids.size()),
        console
            .get("/api/trash", "path", "/" + NAMESPACE, "after", ids.getFirst())
            .ok()
            .findValuesAsString("id"));

    console.post("/api/trash/purge", Map.of("namespace", NAMESPACE, "id", ids.get(1))).ok();
    untrash(ids.get(1), "").expect(404);
    untrash(ids.get(2), "").ok();
    untrash(ids.get(0), "").expect(409);
    untrash(ids.get(0), space.path("elsewhere")).ok();
    assertEquals("first", space.read("trashed"));
    assertEquals("third", space.read("elsewhere"));

    files.delete(space.path("trashed"));
    assertEquals(
        ids.size() - 2,
        console
            .post("/api/trash/empty", Map.of("path", "/" + NAMESPACE))
            .ok()
            .get("deleted")
            .asInt());
  }

  @Test
  void trashRestoresATreeThatWasDeletedEntryByEntry() throws IOException {
    space.write("tree/taken", "old");
    files.delete(space.write("tree/sub/leaf", "leaf"));
    files.removeDirectory(space.path("tree/sub"));
    files.delete(space.path("tree/taken"));
    space.write("tree/taken", "new");

    restoreTree("tree", -1).expect(400);
    restoreTree("never-deleted", 0).expect(404);
    JsonNode outcome = restoreTree("tree", 3_600).ok();

    assertEquals(3, outcome.get("selected").asInt());
    assertEquals(2, outcome.get("restored").asInt());
    assertEquals(1, outcome.get("problems").size());
    assertEquals("leaf", space.read("tree/sub/leaf"));
    assertEquals("new", space.read("tree/taken"));
    assertEquals(1, files.trash().empty(space.path("tree")));
  }

  @Test
  void serversRefuseAnotherUser(LocalCluster cluster) throws IOException {
    String path = space.write("private/file", "secret");
    files.setMode(space.path("private"), 0700);
    files.snapshots().create(NAMESPACE, "private");
    try (TestConsole bob = new TestConsole(cluster, "bob")) {
      bob.get("/api/files/list", "path", space.path("private")).expect(403);
      bob.get("/api/files/preview", "path", path).expect(403);
      bob.upload("/api/files/upload", NEW, "path", space.path("private/bob")).expect(403);
      bob.upload("/api/files/download", new byte[0], "path", path).expect(403);
      bob.post("/api/snapshots/delete", Map.of("namespace", NAMESPACE, "name", "private"))
          .expect(403);
      assertEquals(
          "failed", restore(bob, "private", "/" + NAMESPACE, false).get("state").asString());
    }
  }

  private static List<String> list(String path) throws IOException {
    return console.get("/api/files/list", "path", path).ok().findValuesAsString("name");
  }

  private static String inode(String path) throws IOException {
    return Long.toString(files.stat(path).inode());
  }

  private static String effect(String path) throws IOException {
    return console.get("/api/files/deletion-plan", "path", path).ok().get("effect").asString();
  }

  private static JsonNode diff(String oldPath, String path) throws IOException {
    return console.get("/api/files/diff", "oldPath", oldPath, "path", path).ok();
  }

  private static TestConsole.Reply rename(String path, String inode, String name)
      throws IOException {
    return console.post("/api/files/rename", Map.of("path", path, "inode", inode, "name", name));
  }

  private static TestConsole.Reply delete(String path, String inode, String effect)
      throws IOException {
    return console.post(
        "/api/files/delete", Map.of("path", path, "inode", inode, "effect", effect));
  }

  private static TestConsole.Reply replace(String path, String version) throws IOException {
    return console.upload("/api/files/upload", NEW, "path", path, "replace", version);
  }

  private static TestConsole.Reply restoreTree(String relative, long seconds) throws IOException {
    return console.post(
        "/api/trash/restore-tree", Map.of("path", space.path(relative), "withinSeconds", seconds));
  }

  private static TestConsole.Reply untrash(String id, String target) throws IOException {
    return console.post(
        "/api/trash/restore", Map.of("namespace", NAMESPACE, "id", id, "target", target));
  }

  private static JsonNode restore(TestConsole user, String snapshot, String path, boolean dryRun)
      throws IOException {
    var request = Map.of("snapshot", snapshot, "path", path, "dryRun", dryRun);
    String id = user.post("/api/restores/start", request).ok().get("id").asString();
    return await()
        .atMost(TIMEOUT)
        .until(
            () -> user.get("/api/restores/status", "id", id).ok(),
            job -> !job.get("state").asString().equals("running"));
  }

  private static void awaitInodes(TestNamespace namespace, long count) {
    await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertEquals(count, files.space(namespace.name()).inodes()));
  }

  private static Socket sendAllButLastByte(String target) throws IOException {
    HttpRequest request = console.request("/").build();
    URI uri = request.uri();
    String start =
        String.join(
            "\r\n",
            "POST /api/files/upload?path=" + target + " HTTP/1.1",
            "Host: " + uri.getAuthority(),
            "Authorization: " + request.headers().firstValue("Authorization").orElseThrow(),
            "Content-Length: 300001",
            "",
            "x".repeat(300_000));
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), uri.getPort());
    socket.setSoTimeout((int) TIMEOUT.toMillis());
    socket.getOutputStream().write(start.getBytes(UTF_8));
    return socket;
  }

  private static String sparseFile(String name) throws IOException {
    try (StagedFile file = files.stage(space.path(name), "", false)) {
      byte[] tail = "tail".repeat(1 << 16).getBytes(UTF_8);
      file.skip(HOLE_BYTES);
      file.write(tail, 0, tail.length);
      return file.publish(EntryAttributes.ofMode(0644), false).path();
    }
  }

  private static InputStream startDownload(TestConsole user, String path) throws IOException {
    String url =
        user.upload("/api/files/download", new byte[0], "path", path).ok().get("url").asString();
    return user.console().uri().resolve(url).toURL().openStream();
  }
}
