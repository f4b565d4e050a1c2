package io.skerry.testkit.mirror;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.error.SkerryException;
import io.skerry.mirror.link.LinkDirectory;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// The commands that act on all links between two sites.
@Tag("e2e")
class SiteCommandsTest {
  /// The administrator of one site. All share the machine that has the links' directories.
  private record Administrator(CliRun cli, Path links) {
    static Administrator of(TwoSites.Site site, Path root) throws IOException {
      Path home = Files.createDirectory(root.resolve("home-" + site.name()));
      return new Administrator(
          CliRun.of(site.cluster(), home, List.of("admin")), root.resolve("links"));
    }

    /// Returns both output streams.
    String run(int exitCode, String line) {
      CliRun.Result result =
          cli.run(List.of(("--as admin " + line).replace("DIR", "--dir " + links).split(" ")));
      assertEquals(exitCode, result.exitCode(), line + ": " + result);
      return result.out() + result.err();
    }

    void expect(int exitCode, String line, String... texts) {
      String output = run(exitCode, line);
      for (String text : texts) {
        assertTrue(output.contains(text), line + ": " + output);
      }
    }

    /// Runs a command, and then the one that its warning advises at the other site.
    void followAdvice(String line, Administrator other, String site, String advice) {
      expect(0, line, "warning: ", "run at %s: skerry %s".formatted(site, advice));
      other.run(0, advice);
    }

    void expectNoWarning(String line) {
      String output = run(0, line);
      assertFalse(output.contains("run at"), line + ": " + output);
    }

    void takeTokens(Administrator other, String operands) throws IOException {
      Files.write(
          cli.home().resolve("token"),
          other
              .run(0, "mirror token " + operands)
              .lines()
              .filter(it -> it.startsWith("skm1."))
              .toList());
    }

    void write(String path, String text) throws IOException {
      Files.writeString(cli.home().resolve("content"), text);
      run(0, "put -f content " + path);
    }
  }

  @Test
  void aSiteFailsOverFailsBackAndIsReplaced(@TempDir Path root) throws IOException {
    try (TwoSites sites = new TwoSites(root)) {
      Administrator a = Administrator.of(sites.a(), root);
      Administrator b = Administrator.of(sites.b(), root);
      link(a, b);
      failOver(a, b);
      a.write("/one/file", "isolated");
      b.expect(
          0,
          "mirror failback --all DIR",
          "2 authorized here: run at a: skerry mirror failback --all");
      a.expect(1, "put -f content /two/file", "frozen");
      a.expect(0, "mirror failback --all DIR", "conflict copies: 0", "2 of 2 link(s) done");
      assertEquals("isolated", a.run(0, "cat /one/file"));
      createAccounts(a);
      b.expect(
          1, "mirror switchover --all DIR", "run at a: skerry mirror switchover --all --to-peer");

      a.run(0, "mirror pause two");
      a.expect(
          1,
          "mirror switchover --all --to-peer DIR",
          "1 of 2 link(s) done",
          "two: the link is paused");
      a.run(0, "mirror resume two");
      a.expect(0, "mirror switchover --all --to-peer DIR", "2 of 2 link(s) done");
      changeAccountsAfterSwitchover(a, b);
      Administrator c = Administrator.of(sites.addEmptySite("c"), root);
      replace(sites, b, c);
      rebuildReplica(sites, b, c);
      includeLaterNamespaces(a, c, root.resolve("links-all"));
    }
  }

  private static void link(Administrator a, Administrator b) throws IOException {
    for (String name : List.of("one", "two", "unlinked")) {
      a.run(0, "namespace create " + name);
      a.run(0, "namespace grant " + name + " user:alice writer");
    }
    for (String user : List.of("carol", "dave", "erin")) {
      a.run(0, "user create " + user);
    }
    a.run(0, "namespace grant two user:carol reader");
    a.run(0, "mkdir /one/shared");
    a.run(0, "share add /one/shared user:dave --read");
    a.write("/one/file", "first");
    b.takeTokens(a, "one two");
    b.expect(1, "mirror create one --pull --token-file token --site-name a DIR", "both sites are");
    b.run(0, "namespace create two");
    b.write("/two/occupied", "");
    b.expect(
        1,
        "mirror create --all --pull --token-file token DIR",
        "/two is not empty",
        "linked 1 of 2",
        "only loopback addresses",
        "the tokens are from skerry mirror token --all");
    b.run(0, "rm /two/occupied");
    b.run(0, "mirror create --all --pull --token-file token DIR");
    b.run(0, "mirror run --once DIR");
    b.expectNoWarning("user invite local");
    b.expectNoWarning("user delete local --yes");
    a.expect(0, "namespace create later", "not mirrored to b");
    a.expect(0, "mirror status", "no link to b protects", "/later");
    assertTrue(a.cli().run(List.of("--as", "admin", "health")).out().contains("/later, /"));
  }

  private static void failOver(Administrator a, Administrator b) {
    a.expect(1, "mirror failover --all --yes", "no replica");
    a.expect(0, "mirror switchover --all --dry-run", "no link to b", "unlinked");
    b.expect(
        0,
        "mirror failover --all --dry-run",
        "one: /one would become the primary",
        "backlog 0 files",
        "namespace(s) of a have no link",
        "works here: carol, dave\n",
        "  alice: ");
    b.expect(1, "mirror failover --all", "--yes");
    b.expect(0, "mirror failover --all --yes", "2 of 2 link(s) done");
    b.expect(0, "mirror failover --all", "two: /two is already the primary");
  }

  private static void createAccounts(Administrator a) {
    for (String group : List.of("team", "old")) {
      a.run(0, "group create " + group);
    }
    for (String user : List.of("leaver", "joiner", "gone")) {
      a.expectNoWarning("user create " + user + " --groups old");
      a.run(0, "namespace grant one user:" + user + " reader");
    }
    a.expectNoWarning("user groups leaver team");
    a.expectNoWarning("user impersonate leaver 5000-5009");
    a.run(0, "mirror run --once DIR");
  }

  /// Site a, the home of the accounts, is the replica. Withdrawals need no advice. The advice for
  /// other changes works and survives role changes.
  private static void changeAccountsAfterSwitchover(Administrator a, Administrator b) {
    a.expectNoWarning("user groups leaver none");
    a.expectNoWarning("user revoke gone");
    a.followAdvice(
        "user impersonate leaver 5000-5001", b, "b", "user impersonate leaver 5000-5001");
    b.followAdvice("user groups joiner old,team", a, "a", "user groups joiner old,team");
    b.expect(0, "user impersonate gone 7000", "run at a: skerry user impersonate gone 7000-7000");
    a.expect(0, "user delete gone --yes", "run at b: skerry user delete gone");
    b.expectNoWarning("user delete gone --yes");
    a.expect(
        0,
        "group delete old --remove-members --yes",
        "b: skerry group delete old --remove-members");
    b.expectNoWarning("group delete --remove-members old --yes");
    for (String command :
        List.of(
            "user create new",
            "user invite joiner --add-device",
            "token create access joiner",
            "s3 key create joiner")) {
      a.expect(0, command, "run at b instead, with the same options: skerry " + command);
    }
    a.expect(0, "token create user joiner", "skerry user invite joiner --add-device");
    a.expectNoWarning("token create access joiner --path /unlinked");
    a.expectNoWarning("token create admin erin");
    a.expectNoWarning("user revoke erin");
    b.expectNoWarning("user invite joiner --add-device");
    b.run(0, "mirror switchover --all --to-peer DIR");
    a.run(0, "mirror switchover --all --to-peer DIR");
    for (Administrator site : List.of(a, b)) {
      site.expect(0, "user show leaver", " 5000-5001");
      assertTrue(site.run(0, "group show team").strip().endsWith(" joiner"));
      site.run(1, "user show gone");
      site.run(1, "group show old");
    }
  }

  private static void replace(TwoSites sites, Administrator b, Administrator c) throws IOException {
    b.takeTokens(c, "one");
    b.expect(
        1, "mirror create one --token-file token DIR", "if a is permanently lost, add --replace");
    b.run(0, "mirror run --once DIR");
    b.expect(1, "mirror create one --replace --token-file token DIR", "still reaches a");
    sites.a().admin().cluster().mirrors().revoke(sites.a().link("one").principal());
    await().atMost(TwoSites.TIMEOUT).untilAsserted(() -> b.run(1, "mirror run one --once DIR"));
    b.expect(
        0,
        "mirror create --all --replace --token-file token DIR",
        "nothing freezes the replaced site a");
    b.expect(1, "mirror switchover --all --to-peer DIR", "--partner c or a");
    b.run(0, "mirror switchover --all --partner c --to-peer DIR");
    assertEquals("isolated", c.run(0, "cat /one/file"));
    c.write("/one/file", "at c");
  }

  /// Site c replaces the lost replica a, and runs a new service.
  private static void rebuildReplica(TwoSites sites, Administrator b, Administrator other)
      throws IOException {
    var c = new Administrator(other.cli(), other.links().resolveSibling("links-c"));
    c.takeTokens(b, "two");
    c.expect(2, "mirror create --all --pull --replace --token-file token DIR", "mirror token");
    c.expect(1, "mirror create --all --pull --token-file token DIR", "mirror token --replace");
    b.run(0, "mirror run two --once DIR");
    b.expect(1, "mirror token two --replace", "still reaches a");
    sites.a().admin().cluster().mirrors().revoke(sites.a().link("two").principal());
    await().atMost(TwoSites.TIMEOUT).untilAsserted(() -> b.run(1, "mirror run two --once DIR"));
    b.write("/two/file", "at b");
    c.takeTokens(b, "two --replace");
    c.run(0, "mirror create --all --pull --token-file token DIR");
    c.run(0, "mirror run --once DIR");
    assertEquals("at b", c.run(0, "cat /two/file"));
  }

  /// Of the tokens for all of a, only one is used, so its other namespaces stay unlinked.
  private static void includeLaterNamespaces(Administrator first, Administrator second, Path links)
      throws IOException {
    var a = new Administrator(first.cli(), links);
    var c = new Administrator(second.cli(), links);
    c.run(0, "namespace create private");
    String token =
        a.run(0, "mirror token --all")
            .lines()
            .filter(it -> it.contains("@unlinked."))
            .findAny()
            .orElseThrow();
    Files.writeString(c.cli().home().resolve("token"), token + "\r\n", StandardCharsets.UTF_16);
    assertFalse(c.run(0, "mirror create --all --pull --token-file token DIR").contains("later"));

    a.run(0, "namespace create new");
    a.run(0, "namespace create bound --sites a=1");
    a.write("/new/file", "new");
    a.run(0, "namespace create taken");
    c.run(0, "namespace create taken");
    c.write("/taken/own", "own");
    c.expect(
        1, "mirror run --once DIR", "linked the new namespace /new", "/taken cannot be linked");
    assertEquals("new", c.run(0, "cat /new/file"));
    c.expect(1, "put content /new/other", "the replica of mirror new");
    c.run(1, "namespace show bound");
    c.run(1, "namespace show later");
    assertServiceIsConfined(LinkDirectory.read(links.resolve("new")));

    // The new link is as good as the first, also in the other direction.
    c.run(0, "rm /taken/own");
    a.run(0, "mirror delete unlinked --yes DIR");
    c.run(0, "mirror run --once DIR");
    a.run(0, "mirror switchover --all --partner c --to-peer DIR");
    c.run(0, "namespace create newest");
    c.write("/newest/file", "newest");
    c.run(0, "mirror run --once DIR");
    assertEquals("newest", a.run(0, "cat /newest/file"));
    a.run(1, "namespace show private");
  }

  /// At the primary, the service reaches no older namespace, and cannot choose a link's terms.
  private static void assertServiceIsConfined(LinkDirectory link) throws IOException {
    try (Skerry service = Skerry.connect(link.remote().config())) {
      Mirrors mirrors = service.cluster().mirrors();
      for (String name : List.of("later", "bound", "new")) {
        assertNotPermitted(() -> mirrors.createLaterToken(link.id(), name));
      }
      var peer = new MirrorConfig.Peer("another", "new", "");
      assertNotPermitted(() ->
          mirrors.create(
              new MirrorSpec(
                  "new",
                  "id",
                  "name",
                  MirrorConfig.Role.PEER,
                  peer,
                  "",
                  MirrorConfig.Settings.DEFAULT,
                  false,
                  false)));
    }
  }

  private static void assertNotPermitted(Executable call) {
    assertEquals(ErrorCode.NOT_PERMITTED, assertThrows(SkerryException.class, call).errorCode());
  }
}
