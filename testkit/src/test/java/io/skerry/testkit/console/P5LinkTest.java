package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.NewLink;
import io.skerry.client.Skerry;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.ErrorCode;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// P5: a share link gives anybody read access to its target and to nothing else, until it ends.
/// `P5LinkScopeTest` covers path resolution.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
@ResourceLock(TestSharedConsole.LOCK)
class P5LinkTest {
  private static final String PASSWORD = "pässword 100%+.";

  private static TestSharedConsole console;
  private static TestConsole alice;
  private static Skerry bob;
  private static TestNamespace tree;

  @BeforeAll
  static void start(LocalCluster cluster) throws IOException {
    console = new TestSharedConsole(cluster);
    alice = new TestConsole(cluster, "alice");
    bob = cluster.connect("bob");
    tree = TestNamespace.create(cluster, "linked", alice);
  }

  @AfterAll
  static void stop() {
    bob.close();
    alice.close();
    console.close();
  }

  private static NewLink link(FileSystem files, String path, String password) throws IOException {
    return files.shares().createLink(path, Duration.ZERO, password, "");
  }

  private static String token(String url) {
    return "link." + url.substring(url.lastIndexOf('/') + 1);
  }

  private static TestConsole visit(NewLink link) {
    return console.with(token(link.url()));
  }

  private static String read(TestConsole visitor, String path) throws IOException {
    return visitor.download("/api/files/download", "path", path).text();
  }

  private static void assertRefused(ErrorCode code, Executable call) {
    assertEquals(code, assertThrows(SkerryException.class, call).errorCode());
  }

  @Test
  void visitorReadsADirectoryUntilItIsRevoked() throws IOException {
    String large = "x".repeat(2 << 20);
    tree.write("above/public/sub/large", large);
    tree.write("above/secret", "secret");
    tree.files().createSymbolicLink(tree.path("above/public/out"), tree.path("above/secret"));
    JsonNode created =
        alice
            .post(
                "/api/links/create",
                Map.of("path", tree.path("above/public"), "days", 1, "password", "", "note", ""))
            .ok();
    assertTrue(created.get("url").asString().matches("http://[^/]+/#/link/[\\w-]{32}"));
    TestConsole visitor = console.with(token(created.get("url").asString()));

    JsonNode view = visitor.get("/api/visit").ok();
    JsonNode page = visitor.get("/api/visit/list", "path", view.get("root").asString()).ok();
    assertEquals("/public", view.get("root").asString());
    assertEquals(List.of("sub"), page.findValuesAsString("name"));
    assertFalse(Pattern.compile("linked|above|alice").matcher(view + " " + page).find());
    assertEquals(large, read(visitor, "/public/sub/large"));
    assertEquals(List.of("public/", "public/sub/", "public/sub/large"), zip(visitor, "/public"));
    for (String path : List.of("/public/out", tree.path("above/secret"))) {
      visitor.upload("/api/files/download", new byte[0], "path", path).expect(404);
    }
    visitor.get("/api/files/preview", "path", "/public/sub/large", "version", "1").expect(403);
    visitor.get("/api/files/list", "path", "/public").expect(404);

    var ticket = visitor.upload("/api/files/download", new byte[0], "path", "/public/sub/large");
    alice.post("/api/links/revoke", Map.of("id", created.get("id").asString())).ok();
    await().atMost(Duration.ofMinutes(1)).until(() -> visitor.get("/api/visit").status() == 401);
    visitor.send(visitor.anonymous(ticket.ok().get("url").asString())).expect(404);
  }

  private static List<String> zip(TestConsole visitor, String path) throws IOException {
    String url =
        visitor.post("/api/files/zip", Map.of("paths", List.of(path))).ok().get("url").asString();
    byte[] archive = visitor.send(visitor.anonymous(url)).response().body();
    List<String> names = new ArrayList<>();
    try (var in = new ZipInputStream(new ByteArrayInputStream(archive))) {
      for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
        names.add(entry.getName());
      }
    }
    return names;
  }

  @Test
  void fileLinkServesTheNewestContentUntilItExpires() throws IOException {
    String file = tree.write("one/report", "first");
    tree.write("one/other", "secret");
    TestConsole visitor = visit(link(tree.files(), file, ""));
    TestConsole late = visit(tree.files().shares().createLink(file, Duration.ofSeconds(2), "", ""));
    tree.files().rename(tree.write("one/report.tmp", "second"), file, /* replace= */ true);

    assertEquals("second", read(visitor, visitor.get("/api/visit").ok().get("root").asString()));
    visitor.get("/api/visit", "path", "/link/other").expect(403);
    visitor.get("/api/visit/list", "path", "/link").expect(403);
    await().atMost(Duration.ofMinutes(1)).until(() -> late.get("/api/visit").status() == 401);
  }

  @Test
  void passwordAttemptsAreLimitedAcrossConsolesAndThreads(LocalCluster cluster) throws Exception {
    String file = tree.write("locked", "content");
    assertRefused(ErrorCode.INVALID_ARGUMENT, () -> link(tree.files(), file, "short"));
    String token = token(link(tree.files(), file, PASSWORD).url());

    for (String guess : List.of(token, token + '.' + "A".repeat(32))) {
      JsonNode refusal = console.with(guess).get("/api/visit").expect(401);
      assertEquals("PASSWORD_REQUIRED", refusal.get("code").asString());
    }
    TestConsole visitor =
        console.with(unlock(console, token, PASSWORD).call().ok().get("token").asString());
    assertEquals("content", read(visitor, "/link/locked"));

    try (TestSharedConsole second = new TestSharedConsole(cluster);
        var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Callable<TestConsole.Reply>> guesses = new ArrayList<>();
      for (int i = 0; i < 14; i++) {
        guesses.add(unlock(i % 2 == 0 ? console : second, token, "wrong password " + i));
      }
      List<Integer> statuses =
          threads.invokeAll(guesses).stream().map(it -> it.resultNow().status()).toList();
      assertTrue(Collections.frequency(statuses, 401) <= 10, statuses::toString);
      assertTrue(statuses.contains(401) && statuses.contains(429), statuses::toString);
    }
    assertEquals("content", read(visitor, "/link/locked"));
  }

  private static Callable<TestConsole.Reply> unlock(
      TestSharedConsole at, String token, String password) {
    TestConsole caller = at.with(token + '.' + URLEncoder.encode(password, UTF_8));
    return () -> caller.post("/api/login", Map.of());
  }

  @Test
  void namespaceOwnerOverseesAndForbidsLinks(LocalCluster cluster) throws IOException {
    TestNamespace own = TestNamespace.create(cluster, "linked-policy", alice);
    own.files().createDirectory(own.path("open"), 0777);
    own.files().setMode(own.path("open"), 0777);
    String directory = bob.files().createDirectory(own.path("open/bob"), 0700).path();
    NewLink ofBob = link(bob.files(), directory, "");
    NewLink ofAlice = link(own.files(), own.path("open"), "");
    TestConsole visitor = visit(ofBob);
    visitor.get("/api/visit").ok();

    assertRefused(ErrorCode.NOT_PERMITTED, () -> link(bob.files(), own.path("open"), ""));
    assertTrue(bob.files().shares().linkRefusal(own.path("open")).isPresent());
    assertEquals(Optional.empty(), bob.files().shares().linkRefusal(directory));
    assertRefused(
        ErrorCode.NOT_FOUND,
        () -> bob.cluster().credentials().revoke(CredentialKind.LINK, ofAlice.link().id()));
    assertEquals(List.of(ofAlice.link(), ofBob.link()), own.files().shares().links(directory));

    try (Skerry admin = cluster.connect("admin")) {
      admin
          .cluster()
          .updateNamespace(own.name(), NamespaceSettings.of(NamespaceSetting.LINKS, false));
      await().atMost(Duration.ofMinutes(1)).until(() -> visitor.get("/api/visit").status() == 401);
      assertRefused(ErrorCode.NOT_PERMITTED, () -> link(bob.files(), directory, ""));
      admin
          .cluster()
          .updateNamespace(own.name(), NamespaceSettings.of(NamespaceSetting.LINKS, true));
    }
    await().atMost(Duration.ofMinutes(1)).until(() -> visitor.get("/api/visit").status() == 200);
    alice.skerry().cluster().credentials().revoke(CredentialKind.LINK, ofBob.link().id());
    await().atMost(Duration.ofMinutes(1)).until(() -> visitor.get("/api/visit").status() == 401);
  }

  @Test
  void commandsCreateListAndRevoke(LocalCluster cluster, @TempDir Path home) throws IOException {
    CliRun cli = CliRun.of(cluster, home, List.of("alice"));
    String file = tree.write("by command", "content");

    String url = cli.succeed("share", "link", file, "--ttl", "2d", "--note", "for dave");
    assertEquals("content", read(console.with(token(url)), "/link/by command"));
    JsonNode listed = new ObjectMapper().readTree(cli.succeed("share", "links", file, "--json"));
    assertEquals(List.of("for dave"), listed.findValuesAsString("note"));
    assertTrue(cli.run(List.of("share", "list", file)).err().contains("1 link gives access"));
    cli.succeed("share", "revoke", listed.at("/0/id").asString());
    assertEquals("", cli.succeed("share", "links", file));
  }
}
