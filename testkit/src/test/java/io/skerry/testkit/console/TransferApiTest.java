package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.AccessChanges;
import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// Bob's only access to the namespace is the share `team`.
@ExtendWith(SharedCluster.class)
class TransferApiTest {
  private static final String NAMESPACE = "console-transfers";
  private static final Instant MODIFIED = Instant.parse("2020-01-02T03:04:05.678Z");

  private static TestConsole alice;
  private static TestConsole bob;
  private static TestNamespace space;
  private static FileSystem files;

  record Entry(String path, boolean directory, int size, long modified, String replace) {}

  @BeforeAll
  static void start(LocalCluster cluster) throws IOException {
    alice = new TestConsole(cluster, "alice");
    bob = new TestConsole(cluster, "bob");
    space = TestNamespace.create(cluster, NAMESPACE, alice);
    files = space.files();
    alice.skerry().cluster().grantRole(NAMESPACE, "everybody", NamespaceRole.NONE);
    new AccessChanges(alice.skerry())
        .share(space.fill("team", List.of()), "user:bob", NamespaceRole.WRITER, _ -> {});
  }

  @AfterAll
  static void stop() {
    alice.close();
    bob.close();
  }

  @Test
  void membersOfASharedFolderReplaceEachOthersUploadsAndKeepHistory() throws IOException {
    assertEquals(List.of("CREATED"), batch(bob, "", folder("team/new")));
    assertEquals(List.of("CREATED"), batch(bob, "bob", file("team/new/small", 3, "")));
    String large = space.path("team/new/large");
    alice.upload("/api/files/upload", "alice".getBytes(UTF_8), "path", large).ok();
    String small = space.path("team/new/small");
    assertEquals(MODIFIED, files.stat(small).mtime());

    Entry replacement = file("team/new/small", 5, files.stat(small).versionId());
    assertEquals(List.of("CREATED"), batch(alice, "alice", replacement));
    assertEquals(List.of("VERSION_CONFLICT"), batch(alice, "again", replacement));
    JsonNode plan = plan(bob, large, 3);
    String version = plan.at("/existing/0/status/versionId").asString();
    bob.upload("/api/files/upload", "bob".getBytes(UTF_8), "path", large, "replace", version).ok();

    assertTrue(plan.get("versioned").asBoolean());
    assertEquals("alice", space.read("team/new/small"));
    assertEquals("bob", space.read("team/new/large"));
    assertEquals(2, files.versions().list(small).size());
    assertEquals(2, files.versions().list(large).size());
  }

  @Test
  void entriesOfABatchFailAloneAndNeverMergeIntoALink() throws IOException {
    space.write("batch/folder/taken", "old");
    files.createSymbolicLink(space.path("batch/link"), "folder");

    assertEquals(
        List.of("EXISTED", "NOT_A_DIRECTORY", "ALREADY_EXISTS", "INVALID_ARGUMENT", "CREATED"),
        batch(
            alice,
            "abc",
            folder("batch/folder"),
            folder("batch/link"),
            file("batch/folder/taken", 1, ""),
            file("batch/../escaped", 1, ""),
            file("batch/last", 1, "")));
    assertEquals("old", space.read("batch/folder/taken"));
    assertEquals("c", space.read("batch/last"));
    assertEquals(0644, files.stat(space.path("batch/last")).mode());
    assertEquals(List.of("PERMISSION_DENIED"), batch(bob, "x", file("batch/bob", 1, "")));
    sendBatch(alice, "too long", file("batch/short", 1, "")).expect(400);
  }

  @Test
  void planRevealsTheDigestOnlyToReaders() throws IOException {
    String path = space.write("team/digest", "abc");
    assertTrue(plan(bob, path, 3).at("/existing/0/digest").asString().startsWith("ba7816bf8f01"));
    files.setMode(path, 0600);
    assertTrue(plan(bob, path, 3).at("/existing/0/digest").isNull());
    assertTrue(plan(bob, space.write("outside", "abc"), 3).at("/existing/0").isNull());
  }

  @Test
  void uploadResumesOnAnotherConsoleOnlyWithTheSameUserAndTag(LocalCluster cluster)
      throws IOException {
    String path = space.path("team/resumed");
    assertEquals(4, position(piece(alice, path, "changed", 0, "XXXX")));
    assertEquals(0, position(piece(alice, path, "tag", 4, "gap")));
    assertEquals(4, position(piece(alice, path, "tag", 0, "0123")));
    assertEquals(0, position(piece(bob, path, "tag", 4, "XXXXXX")));
    assertFalse(files.exists(path));

    try (TestConsole restarted = new TestConsole(cluster, "alice")) {
      assertEquals(4, position(piece(restarted, path, "tag", 0, "")));
      piece(restarted, path, "tag", 4, "4567890").expect(400);
      piece(restarted, path, "tag", 2, "23456789").ok(); // overlaps what is stored
    }
    assertEquals("0123456789", space.read("team/resumed"));
  }

  @Test
  void disconnectKeepsWhatArrivedUntilItIsDiscarded() throws IOException {
    String path = space.path("dropped");
    URI uri = alice.console().uri();
    try (Socket socket = new Socket(uri.getHost(), uri.getPort())) {
      String request =
          String.join(
              "\r\n",
              "POST /api/files/upload?tag=t&path=" + path + " HTTP/1.1",
              "Host: " + uri.getAuthority(),
              "Authorization: Bearer " + alice.session(),
              "Content-Length: 10",
              "",
              "012");
      socket.getOutputStream().write(request.getBytes(UTF_8));
      socket.shutdownOutput();
      assertTrue(socket.getInputStream().read() > 0); // the handler has ended
    }

    assertEquals(3, position(piece(alice, path, "t", 0, "")));
    alice.upload("/api/files/upload-discard", new byte[0], "path", path, "tag", "t").ok();
    assertEquals(0, position(piece(alice, path, "t", 0, "")));
  }

  @Test
  void quotaRefusesEarlyOrLeavesNothingBehind(LocalCluster cluster) throws IOException {
    String folder = space.fill("limited", List.of("six..b"));
    try (Skerry admin = cluster.connect("admin")) {
      admin.files().quotas().set(folder, 9, 0);
      JsonNode early = piece(alice, folder + "/file", "t", 0, "").expect(507);
      assertTrue(early.get("message").asString().endsWith("larger than the whole quota"));
      admin.files().quotas().set(folder, 12, 0);
    }

    piece(alice, folder + "/file", "t", 0, "01234").ok();
    piece(alice, folder + "/file", "t", 5, "56789").expect(507);

    assertEquals(6, files.space(folder).contentBytes());
    assertEquals(List.of("QUOTA_EXCEEDED"), batch(alice, "1234567", file("limited/f", 7, "")));
  }

  @Test
  void archiveReportsWhatItOmitsAndNoNameEscapes() throws IOException {
    String folder = space.fill("team/zip", TestNamespace.HOSTILE_NAMES);
    files.createDirectory(folder + "/empty", 0777);
    files.createSymbolicLink(folder + "/link", "/etc");
    files.setMode(space.write("team/zip/secret", "secret"), 0600);
    files.setMode(space.fill("team/zip/closed", List.of("hidden")), 0700);

    Map<String, String> entries = zip(bob, folder);

    assertEquals(
        List.of(
            "zip/closed/: Permission denied",
            "zip/link: symbolic link",
            "zip/secret: Permission denied"),
        entries.getOrDefault("NOT-INCLUDED.txt", "").lines().skip(2).toList());
    assertTrue(entries.values().containsAll(TestNamespace.HOSTILE_NAMES));
    assertTrue(entries.containsKey("zip/empty/"));
    assertEquals(TestNamespace.HOSTILE_NAMES.size() + 4, entries.size());
    for (String name : entries.keySet()) {
      assertFalse(name.matches("(?s).*([\\\\:\\p{Cntrl}]|[. ](/|$)).*"), name);
    }
    bob.post("/api/files/zip", Map.of("paths", List.of(folder + "/closed"))).expect(403);
  }

  @Test
  void selectionKeepsItsPathsBelowTheCommonFolderAlsoInASnapshot() throws IOException {
    String first = space.write("pick/a/same", "1");
    String second = space.write("pick/a b/same", "2");
    String report = space.write("pick/not-included.txt", "mine");
    files.snapshots().create(NAMESPACE, "picked");

    Map<String, String> entries =
        zip(alice, first, second, space.path("pick/a"), report, report, space.path("pick/gone"));

    assertEquals(
        List.of("a b/same", "a/", "a/same", "not-included.txt", "_NOT-INCLUDED.txt"),
        List.copyOf(entries.keySet()));
    assertEquals(
        Map.of("a/", "", "a/same", "1"), zip(alice, space.path(".snapshots/picked/pick/a")));
    alice.post("/api/files/zip", Map.of("paths", List.of())).expect(400);
  }

  @Test
  void failedArchiveAbortsTheResponseAndLargeMediaHasNoPreview(LocalCluster cluster)
      throws IOException {
    String path = space.write("aborted/large.png", "");
    files.extend(path, 96 << 20); // exceeds what the sockets buffer
    space.write("aborted/next", "");
    alice.upload("/api/files/media", new byte[0], "path", path).expect(400);
    alice.upload("/api/files/media", new byte[0], "path", space.write("a.html", "")).expect(400);

    try (TestConsole failing = new TestConsole(cluster, "alice")) {
      String url = zipUrl(failing, space.path("aborted"));
      try (InputStream zip = failing.console().uri().resolve(url).toURL().openStream()) {
        failing.skerry().close();
        assertThrows(IOException.class, () -> zip.transferTo(OutputStream.nullOutputStream()));
      }
    }
  }

  private static Entry folder(String relative) {
    return new Entry(space.path(relative), true, 0, 0, "");
  }

  private static Entry file(String relative, int size, String replace) {
    return new Entry(space.path(relative), false, size, MODIFIED.toEpochMilli(), replace);
  }

  private static List<String> batch(TestConsole user, String content, Entry... entries)
      throws IOException {
    return sendBatch(user, content, entries).ok().findValuesAsString("code");
  }

  private static TestConsole.Reply sendBatch(TestConsole user, String content, Entry... entries)
      throws IOException {
    String manifest = new ObjectMapper().writeValueAsString(Map.of("entries", entries));
    byte[] body = (manifest + content).getBytes(UTF_8);
    return user.upload("/api/files/upload-batch", body, "manifest", "" + manifest.length());
  }

  private static JsonNode plan(TestConsole user, String path, int size) throws IOException {
    var candidate = Map.of("path", path, "size", size, "offset", 0);
    return user.post("/api/files/upload-plan", Map.of("files", List.of(candidate))).ok();
  }

  /// Sends part of a file of ten bytes.
  private static TestConsole.Reply piece(
      TestConsole user, String path, String tag, int offset, String data) throws IOException {
    String[] query = {"path", path, "tag", tag, "size", "10", "offset", "" + offset};
    return user.upload("/api/files/upload", data.getBytes(UTF_8), query);
  }

  private static int position(TestConsole.Reply reply) throws IOException {
    return reply.ok().get("position").asInt();
  }

  private static String zipUrl(TestConsole user, String... paths) throws IOException {
    return user.post("/api/files/zip", Map.of("paths", paths)).ok().get("url").asString();
  }

  private static Map<String, String> zip(TestConsole user, String... paths) throws IOException {
    byte[] archive = user.send(user.anonymous(zipUrl(user, paths))).response().body();
    Map<String, String> entries = new LinkedHashMap<>();
    try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        assertNull(entries.put(entry.getName(), new String(in.readAllBytes(), UTF_8)));
      }
    }
    return entries;
  }
}
