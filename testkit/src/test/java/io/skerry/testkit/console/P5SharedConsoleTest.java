package io.skerry.testkit.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.Credentials;
import io.skerry.client.auth.JoinClient;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.CredentialKind;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.TokenScope;
import io.skerry.provision.join.ConsoleLogin;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import io.skerry.web.SelfSignedCertificate;
import io.skerry.web.ServerCertificate;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Each browser of a shared console has exactly the access of its own session.
@ExtendWith(SharedCluster.class)
@ResourceLock(TestSharedConsole.LOCK)
class P5SharedConsoleTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  @TempDir private Path home;
  private LocalCluster cluster;
  private TestSharedConsole console;

  @BeforeEach
  void start(LocalCluster shared) throws IOException {
    cluster = shared;
    console = new TestSharedConsole(cluster);
  }

  @AfterEach
  void stop() {
    console.close();
  }

  @Test
  void usersReachOnlyTheirOwnData() throws IOException {
    TestConsole owner = console.signIn(console.invite("console-owner"));
    TestConsole other = console.signIn(console.invite("console-other"));
    try (Skerry admin = cluster.connect("admin")) {
      admin
          .cluster()
          .createNamespace(TestNamespaces.plain("console-own").withOwner("console-owner"));
      admin.files().createDirectory("/console-own/secret", 0700);
      admin.files().setOwner("/console-own/secret", Optional.of("console-owner"), Optional.empty());
    }
    assertEquals("console-other", other.get("/api/session").ok().get("user").asString());
    owner.get("/api/files/list", "path", "/console-own/secret").ok();
    other.get("/api/files/list", "path", "/console-own/secret").expect(403);
    for (var invited :
        List.of(List.of("console-owner", "user"), List.of("console-other", "admin"))) {
      other
          .post("/api/users/add-device", Map.of("name", invited.get(0), "role", invited.get(1)))
          .expect(403);
    }
    for (String token : List.of("", "A".repeat(43), owner.session() + "A", "../x")) {
      console.with(token).get("/api/session").expect(401);
    }
  }

  @Test
  void invitationWorksOnceForABrowserOrADevice() throws IOException {
    String link = console.invite("console-once");
    String token = link.substring(link.indexOf('=') + 1);
    TestConsole browser = console.signIn(link);
    browser.logIn(URI.create(link)).expect(401);
    assertThrows(SkerryException.class, () -> JoinClient.join(token, List.of(), MINUTE));

    String second = console.invite("console-once");
    var _ = JoinClient.join(second.substring(second.indexOf('=') + 1), List.of(), MINUTE);
    browser.logIn(URI.create(second)).expect(401);

    try (Skerry admin = cluster.connect("admin")) {
      String gateway = admin.cluster().createJoinToken(Role.GATEWAY, "no-browser", "", "", MINUTE);
      browser.logIn(URI.create(console.url() + "/#/login?token=" + gateway)).expect(401);
    }
  }

  @Test
  void sessionSurvivesARestartAndEndsEverywhere() throws IOException {
    TestConsole first = console.signIn(console.invite("console-roaming"));
    try (TestSharedConsole restarted = new TestSharedConsole(cluster)) {
      TestConsole second = restarted.with(first.session());
      second.get("/api/files/list", "path", "/demo").ok();
      first.post("/api/logout", Map.of()).ok();
      first.get("/api/session").expect(401);
      awaitSignedOut(second);
    }
  }

  @Test
  void lostDeviceTakesItsBrowserAlong() throws Exception {
    String link = console.invite("console-lost");
    CliRun laptop = new CliRun(home);
    laptop.succeed("join", link.substring(link.indexOf('=') + 1));
    TestConsole browser = console.signIn(laptop.succeed("console", "link").strip());
    TestConsole invited = console.signIn(console.invite("console-lost"));
    assertEquals("console-lost", browser.get("/api/session").ok().get("user").asString());
    TestConsole spare = console.signIn(laptop.succeed("console", "link").strip());
    String newest = laptop.succeed("device", "list").lines().toList().getLast();
    laptop.succeed("device", "revoke", newest.substring(0, newest.indexOf(' ')));
    awaitSignedOut(spare);

    try (Skerry admin = cluster.connect("admin")) {
      Credentials credentials = admin.cluster().credentials();
      String device = credentials.list(CredentialKind.DEVICE, "console-lost").getFirst().id();
      assertEquals(2, credentials.revoke(CredentialKind.DEVICE, device).revoked().size());
      awaitSignedOut(browser);
      invited.get("/api/files/list", "path", "/demo").ok();
      admin.cluster().revokeUser("console-lost");
      awaitSignedOut(invited);
    }
  }

  @Test
  void limitedInvitationCannotWidenItself() throws Exception {
    TestConsole kiosk;
    try (Skerry admin = cluster.connect("admin")) {
      TokenScope scope = new TokenScope(true, "demo");
      kiosk =
          console.signIn(
              admin
                  .cluster()
                  .invite("console-kiosk", List.of(), "", MINUTE, scope)
                  .link()
                  .orElseThrow());
    }
    kiosk.get("/api/files/list", "path", "/demo").ok();
    kiosk
        .post("/api/users/add-device", Map.of("name", "console-kiosk", "role", "user"))
        .expect(403);
  }

  @Test
  void loginConnectsADeviceAfterItsCodeIsConfirmed() throws Exception {
    TestConsole browser = console.signIn(console.invite("console-device"));
    CliRun device = new CliRun(home);
    var out = new ByteArrayOutputStream();
    var login =
        new FutureTask<>(() -> device.run(List.of("login", console.url() + "/#/files"), out));
    Thread.startVirtualThread(login);
    String prompt =
        await()
            .atMost(Duration.ofMinutes(1))
            .until(() -> out.toString(UTF_8), it -> it.endsWith("\n"))
            .strip();
    String code = prompt.substring(prompt.lastIndexOf(' ') + 1).toLowerCase(Locale.ROOT);

    console
        .with("")
        .post("/api/device/confirm", Map.of("code", code, "privileged", false))
        .expect(401);
    browser.post("/api/device/confirm", Map.of("code", "short", "privileged", false)).expect(400);
    browser.post("/api/device/confirm", Map.of("code", code, "privileged", true)).ok();
    assertEquals(0, login.get().exitCode(), login.get().err());
    assertTrue(device.succeed("device", "list").matches("(?s).*console-device .* user .*"));
  }

  @Test
  void loginTrustsOnlyTheNamedCertificate() throws IOException {
    var stored = new SelfSignedCertificate(home);
    ServerCertificate certificate = stored.obtain(List.of("localhost"), Instant.now());
    var address = new ListenAddress(ListenAddress.loopback().socket(), Optional.of(certificate));
    try (TestSharedConsole tls = new TestSharedConsole(cluster, GatewayListener.of(address))) {
      String url = tls.url().toString();
      for (Optional<String> wrong :
          List.of(Optional.<String>empty(), Optional.of("00".repeat(32)))) {
        try (var login = new ConsoleLogin(url, wrong)) {
          assertTrue(
              assertThrows(IOException.class, login::poll).toString().contains("not trusted"));
        }
      }
      try (var login = new ConsoleLogin(url, Optional.of(certificate.fingerprint()))) {
        assertFalse(login.poll().isPresent());
      }
    }
    assertEquals(2, new CliRun(home).run(List.of("login", "http://files.example.org")).exitCode());
  }

  @Test
  void refusesCrossSiteRequests() throws IOException {
    TestConsole browser = console.signIn(console.invite("console-forged"));
    for (String path :
        List.of("/api/logout", "/api/login", "/api/device/confirm", "/api/device/poll")) {
      var request = browser.request(path).POST(HttpRequest.BodyPublishers.noBody());
      browser.send(request.header("Origin", "https://evil.example")).expect(403);
    }
    assertEquals("", browser.get("/api/session").header("Set-Cookie"));
  }

  private static void awaitSignedOut(TestConsole browser) {
    await()
        .atMost(MINUTE)
        .until(() -> browser.get("/api/files/list", "path", "/demo").status() == 401);
  }
}
