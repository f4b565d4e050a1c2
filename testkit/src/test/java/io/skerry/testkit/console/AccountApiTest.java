package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.FileSystem;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import tools.jackson.databind.JsonNode;

/// The API behind the Account, Users and Audit log pages.
@ExtendWith(SharedCluster.class)
@ResourceLock(TestSharedConsole.LOCK)
class AccountApiTest {
  private TestSharedConsole shared;
  private TestConsole admin;

  @BeforeEach
  void start(LocalCluster cluster) throws IOException {
    shared = new TestSharedConsole(cluster);
    admin = new TestConsole(cluster, "admin");
  }

  @AfterEach
  void stop() {
    admin.close();
    shared.close();
  }

  @Test
  void revocationEndsWhatItsPreviewNamedAndOthersSeeNothing(@TempDir Path home) throws IOException {
    TestConsole erin = signIn("account-erin", "user");
    TestConsole frank = signIn("account-frank", "user");
    CliRun laptop = new CliRun(home);
    laptop.succeed("join", addDevice(erin, "account-erin", "user").ok().get("token").asString());
    laptop.succeed("token", "create", "access", "--note", "from laptop");
    erin.post("/api/credentials/token", terms("from browser", 1)).ok();
    erin.post("/api/credentials/token", terms("eternal", 0)).expect(400);
    String device = find(erin.get("/api/credentials").ok(), "kind", "device").get("id").asString();
    String[] query = {"kind", "device", "id", device};
    Map<String, String> target = Map.of("kind", "device", "id", device);

    frank.get("/api/credentials", "user", "account-erin").expect(403);
    frank.get("/api/credentials/revocation", query).expect(404);
    frank.post("/api/credentials/revoke", target).expect(404);
    addDevice(frank, "account-erin", "user").expect(403);
    addDevice(frank, "account-frank", "admin").expect(403);
    invite(admin, "account-frank", "user").expect(409);
    JsonNode preview = erin.get("/api/credentials/revocation", query).ok();
    assertEquals("from laptop", preview.at("/revoked/1/note").asString());

    assertEquals(preview, erin.post("/api/credentials/revoke", target).ok());
    JsonNode left = admin.get("/api/credentials", "user", "account-erin").ok();
    assertEquals(List.of("token", "session"), left.findValuesAsString("kind"));
    find(left, "note", "from browser");

    laptop = new CliRun(home.resolve("second"));
    laptop.succeed("join", addDevice(erin, "account-erin", "user").ok().get("token").asString());
    laptop.succeed("token", "create", "access");
    String session = find(left, "kind", "session").get("id").asString();
    JsonNode ended =
        admin.post("/api/credentials/revoke", Map.of("kind", "session", "id", session)).ok();
    assertEquals(
        4, ended.get("revoked").size(), "the browser, its token, its device and that one's token");
    left = admin.get("/api/credentials", "user", "account-erin").ok();
    assertEquals(List.of(), left.findValuesAsString("kind"));
  }

  @Test
  void onlyPrivilegedRolesSeeRolesAndActivity() throws IOException {
    TestConsole grace = signIn("account-grace", "user");
    TestConsole operator =
        shared.signIn(addDevice(admin, "account-grace", "operator").ok().get("link").asString());
    invite(admin, "account-idle", "admin").ok();
    grace.get("/api/namespaces/owned").ok();

    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> user(operator, "account-grace").hasNonNull("lastActive"));
    assertEquals("operator", user(admin, "account-grace").get("role").asString());
    for (JsonNode blank : List.of(user(grace, "account-grace"), user(admin, "account-idle"))) {
      assertFalse(blank.hasNonNull("role") || blank.hasNonNull("lastActive"), blank::toString);
    }
    grace.get("/api/audit").expect(403);
    operator.get("/api/audit").expect(403);
  }

  @Test
  void defaultAuditLogHasSignInsSharesLinksAndDenials() throws IOException {
    TestConsole heidi = signIn("account-heidi", "user");
    admin
        .post(
            "/api/namespaces/create",
            Map.of("name", "audited", "owner", "account-heidi", "settings", Map.of()))
        .ok();
    assertEquals(
        List.of("audited"), heidi.get("/api/namespaces/owned").ok().findValuesAsString("name"));
    String path = "/audited/a\nb";
    FileSystem files = admin.skerry().files();
    admin.skerry().cluster().grantRole("audited", "user:admin", NamespaceRole.OWNER);
    files.createDirectory(path, 0755);
    files.shares().add(path, "user:bob", NamespaceRole.READER, _ -> {});
    String link = files.shares().createLink(path, Duration.ofDays(1), "", "").link().id();
    heidi.post("/api/users/delete", Map.of("name", "bob")).expect(403);
    heidi.post("/api/logout", Map.of()).ok();

    assertEquals(List.of("SignOut", "SignIn"), actions("user", "account-heidi", "result", "done"));
    assertEquals(List.of("DeleteUser"), actions("user", "account-heidi", "result", "denied"));
    assertEquals(List.of("CreateLink", "SetShare"), actions("text", "/AUDITED/a\\x{a}b"));
    assertEquals(List.of(), actions("text", link, "until", "2020-01-01T00:00:00Z"));
    admin.get("/api/audit", "since", "yesterday").expect(400);
    admin.skerry().cluster().deleteNamespace("audited", /* recursive= */ true);
  }

  private List<String> actions(String... query) throws IOException {
    return admin.get("/api/audit", query).ok().findValuesAsString("action").stream()
        .map(it -> it.split(" ", 2)[0])
        .toList();
  }

  private TestConsole signIn(String name, String role) throws IOException {
    return shared.signIn(invite(admin, name, role).ok().get("link").asString());
  }

  private static TestConsole.Reply invite(TestConsole caller, String name, String role)
      throws IOException {
    return caller.post(
        "/api/users/invite", Map.of("name", name, "groups", List.of(), "role", role));
  }

  private static TestConsole.Reply addDevice(TestConsole caller, String name, String role)
      throws IOException {
    return caller.post("/api/users/add-device", Map.of("name", name, "role", role));
  }

  private static Map<String, Object> terms(String note, int days) {
    return Map.of("note", note, "days", days, "path", "/", "readOnly", true);
  }

  private static JsonNode user(TestConsole caller, String name) throws IOException {
    return find(caller.get("/api/accounts").ok().get("users"), "name", name);
  }

  private static JsonNode find(JsonNode tree, String field, String value) {
    return tree.findParents(field).stream()
        .filter(it -> it.get(field).asString().equals(value))
        .findFirst()
        .orElseThrow(() -> new AssertionError(value + " is not in " + tree));
  }
}
