package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profile;
import io.skerry.client.config.Profiles;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

@ExtendWith(SharedCluster.class)
class ConsoleSecurityTest {
  private TestConsole console;

  @BeforeEach
  void start(LocalCluster cluster) throws IOException {
    console = new TestConsole(cluster, "admin");
  }

  @AfterEach
  void stop() {
    console.close();
  }

  @Test
  void everyEndpointNeedsSession() throws IOException {
    String loginToken = console.console().newLoginUrl().getFragment().split("=", -1)[1];
    assertTrue(console.console().endpoints().contains("POST /api/users/invite"));
    console.post("/api/logout", Map.of()).ok();
    for (String endpoint : console.console().endpoints()) {
      String[] route = endpoint.split(" ", -1);
      for (HttpRequest.Builder request :
          List.of(
              console.request(route[1]),
              console.anonymous(route[1]),
              console.anonymous(route[1]).header("Authorization", "Bearer " + loginToken))) {
        console.send(request.method(route[0], HttpRequest.BodyPublishers.noBody())).expect(401);
      }
    }
  }

  @Test
  void loginLinkWorksOnceAndSetsNoCookie() throws IOException {
    URI link = console.console().newLoginUrl();
    TestConsole.Reply first = console.logIn(link);
    first.ok();
    assertEquals("", first.header("Set-Cookie"));
    console.logIn(link).expect(401);
  }

  @Test
  void refusesCrossSiteRequestsEvenWithSession() throws IOException {
    String own = "http://" + console.console().uri().getAuthority();
    HttpRequest.Builder create =
        console
            .request("/api/groups/create")
            .POST(HttpRequest.BodyPublishers.ofString("{\"name\": \"forged\", \"gid\": 0}"));
    for (String origin :
        List.of("https://evil.example", "null", "http://127.0.0.1:1", own + ".evil.example")) {
      console.send(create.setHeader("Origin", origin)).expect(403);
      TestConsole.Reply preflight =
          console.send(create.copy().method("OPTIONS", HttpRequest.BodyPublishers.noBody()));
      assertEquals("", preflight.header("Access-Control-Allow-Origin"));
    }
    console.get("/api/groups/create").expect(404);
    console.send(create.setHeader("Origin", own)).ok(); // the name is still free
  }

  @Test
  void refusesReboundHostNamesButAllowsTunnels() throws IOException {
    for (String host :
        List.of("evil.example", "localhost.evil.example", "127.0.0.1.evil.example", "0.0.0.0")) {
      for (String path : List.of("/", "/api/session", "/download/x")) {
        assertEquals(421, rawStatus(host + ":" + console.console().uri().getPort(), path), host);
      }
    }
    for (String host : List.of("localhost:1234", "127.0.0.1:1234", "[::1]:1234")) {
      assertEquals(200, rawStatus(host, "/"), host);
    }
  }

  @Test
  void servesOnlyItsAssets() throws IOException {
    assertEquals(200, rawStatus("localhost", "/vendor/preact.js"));
    for (String path :
        List.of(
            "/../Console.class",
            "/../web/app.js",
            "/%2e%2e/web/app.js",
            "/lib/..%2f..%2fweb/app.js",
            "/lib/..;/app.js",
            "/lib/",
            "/logback.xml",
            "/app.js%00")) {
      assertTrue(Set.of(400, 404).contains(rawStatus("localhost", path)), path);
    }
  }

  @Test
  void pagesAndErrorsHaveSecurityHeaders() throws IOException {
    for (String path : List.of("/", "/api/session", "/missing")) {
      TestConsole.Reply reply = console.get(path);
      String policy = reply.header("Content-Security-Policy");
      assertTrue(policy.contains("frame-ancestors 'none'") && !policy.contains("unsafe"), policy);
      assertEquals("nosniff", reply.header("X-Content-Type-Options"));
      assertEquals("no-referrer", reply.header("Referrer-Policy"));
      assertEquals("no-store", reply.header("Cache-Control"));
    }
  }

  @Test
  void refusesInvalidInput() throws IOException {
    for (String body :
        List.of(
            "",
            "null",
            "[]",
            "{",
            "{'name': 'x'}",
            "{'name': null, 'gid': 0}",
            "{'name': 'x', 'gid': 1.5}",
            "{'name': 'x', 'gid': 4294967296}",
            "{'name': 'x', 'gid': 0, 'more': 1}")) {
      console.upload("/api/groups/create", body.replace('\'', '"').getBytes(UTF_8)).expect(400);
    }
    console.upload("/api/groups/create", new byte[(1 << 20) + 1]).expect(413);
    console.get("/api/quota").expect(400);
    console.get("/api/quota?path=%ff").expect(400);
    for (var settings :
        List.of(Map.of("quota-bytes", "0"), Map.of("trash", "soon"), Map.of("color", "red"))) {
      console
          .post("/api/namespaces/update", Map.of("name", "demo", "settings", settings))
          .expect(400);
    }
  }

  @Test
  void deletesOnlyTheNamespaceThatWasConfirmed() throws IOException {
    console
        .post(
            "/api/namespaces/create", Map.of("name", "replaced", "owner", "", "settings", Map.of()))
        .ok();
    JsonNode contents = console.get("/api/namespaces/contents", "name", "replaced").ok();
    assertTrue(contents.get("isEmpty").asBoolean());
    int id = contents.get("id").asInt();
    console
        .post("/api/namespaces/delete", Map.of("name", "replaced", "id", id - 1, "recursive", true))
        .expect(404);
    console
        .post("/api/namespaces/delete", Map.of("name", "replaced", "id", id, "recursive", false))
        .ok();
  }

  @Test
  void operatorReadsButCannotChange(LocalCluster cluster, @TempDir Path home) throws IOException {
    CliRun.ofNewOperator(cluster, home, "console-operator");
    Profile profile = new Profiles(new ProcessEnvironment(Map.of(), home, home)).defaultProfile();
    try (TestConsole operator = new TestConsole(profile.clientConfig(Optional.empty()))) {
      assertEquals("operator", operator.get("/api/session").ok().get("role").asString());
      for (String page : List.of("accounts", "mirrors", "sync-jobs", "namespaces")) {
        operator.get("/api/" + page).ok();
      }
      assertFalse(operator.get("/api/namespaces/usage").ok().isEmpty());
      operator
          .post(
              "/api/users/invite",
              Map.of("name", "console-operator", "groups", List.of(), "role", "admin"))
          .expect(403);
    }
  }

  private int rawStatus(String host, String path) throws IOException {
    return TestConsole.rawStatus(
        new Socket(InetAddress.getLoopbackAddress(), console.console().uri().getPort()),
        host,
        path);
  }
}
