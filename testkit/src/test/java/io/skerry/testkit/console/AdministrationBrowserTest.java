package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileSystem;
import io.skerry.client.Skerry;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.MirrorSpec;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.Profile;
import io.skerry.client.config.Profiles;
import io.skerry.client.error.SkerryException;
import io.skerry.proto.settings.NamespaceSetting;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.MirrorConfig;
import io.skerry.proto.types.MirrorReport;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.SyncJobStatus;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.cluster.TestNamespaces;
import io.skerry.testkit.support.CliRun;
import io.skerry.testkit.support.Contents;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
@Order(2)
class AdministrationBrowserTest {
  private TestConsole console;
  private ClusterAdmin admin;
  private FileSystem files;
  private Browser browser;

  @BeforeEach
  void start(LocalCluster cluster, Browser shared) throws IOException {
    console = new TestConsole(cluster, "admin");
    admin = console.skerry().cluster();
    files = console.skerry().files();
    browser = shared;
  }

  @AfterEach
  void stop() {
    console.close();
  }

  @Test
  void managesNamespaceFromCreationToDeletion(LocalCluster cluster) throws IOException {
    browser.signIn(console);
    browser.click("Namespaces");
    submit("New namespace", "Create", "name", "genomics", "owner", "alice");
    Contents.write(files, "/genomics/reads", Contents.of(1, 300 << 10));
    files.createDirectory("/genomics/runs", 0755);
    browser.click("/genomics");
    submit("Set quota", "Save", "bytes", "1 MiB");
    browser.awaitText("of 1 MiB");

    try (Skerry bob = cluster.connect("bob")) {
      assertThrows(SkerryException.class, () -> bob.files().stat("/genomics/runs"));
      submit("Add grant", "Grant", "grantee", "everybody", "role", "reader");
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> bob.files().stat("/genomics/runs").isDirectory());
      submit("Remove everybody", "Remove");
      await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(
              () -> assertThrows(SkerryException.class, () -> bob.files().stat("/genomics/runs")));
      submit("Add grant", "Grant", "grantee", "user:bob", "role", "reader");
      browser.awaitRow("User bob", "Reader");
      await()
          .atMost(Duration.ofMinutes(1))
          .ignoreExceptions()
          .until(() -> bob.files().stat("/genomics/runs").isDirectory());
    }
    removeGrantOfUserWithShare();

    browser.fill("directory", "/genomics/runs" + Keys.ENTER);
    submit("Set directory quota", "Save", "inodes", "50");
    browser.awaitText("2% of 50");
    browser.inspect("namespace");
    browser.click("Namespaces");
    browser.awaitRow("/genomics", "alice", "300 KiB");
    browser.screenshot("namespaces");

    browser.click("/genomics");
    browser.click("Delete");
    browser.awaitText("2 entries (300 KiB)");
    browser.fill("confirmation", "genomic");
    assertFalse(browser.find("[type=submit]").isEnabled());
    browser.inspect("namespace-delete");
    browser.press("s", Keys.ENTER);
    browser.awaitText("New namespace");
    assertEquals(Optional.empty(), namespace("genomics"));
  }

  @Test
  void asksBeforeReducingRetention() throws IOException {
    admin.createNamespace(TestNamespaces.plain("contracts"));
    admin.updateNamespace("contracts", NamespaceSettings.of(NamespaceSetting.VERSIONS, 10));
    Contents.write(files, "/contracts/lease", Contents.of(1, 10));
    files.delete("/contracts/lease");
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admin.namespace("contracts").historyRows() > 0);
    browser.signIn(console);
    browser.open("namespaces?name=contracts");
    browser.click("Edit settings");
    NamespaceSetting.all().forEach(it -> browser.find("[name=" + it.name() + "]"));
    browser.fill("versions", "2");
    browser.screenshot("namespace-settings");
    browser.click("Save");
    browser.awaitText("deleted permanently");
    assertEquals(10, namespace("contracts").orElseThrow().get(NamespaceSetting.VERSIONS));
    browser.click("Change retention");
    browser.awaitNoText("deleted permanently");
    assertEquals(2, namespace("contracts").orElseThrow().get(NamespaceSetting.VERSIONS));
  }

  @Test
  void addsAndRemovesASiteConstraint() throws IOException {
    admin.createNamespace(TestNamespaces.plain("patients"));
    browser.signIn(console);
    browser.open("namespaces?name=patients");
    browser.click("Edit settings");
    browser.fill("sites", "a=3");
    browser.click("Save");
    browser.awaitText("Site constraint not met yet");
    browser.awaitText("Relocation of /patients");
    browser.screenshot("namespace-relocation");

    browser.click("Edit settings");
    browser.fill("sites", "none");
    browser.click("Save");
    browser.awaitNoText("Site constraint");
    assertTrue(admin.namespace("patients").get(NamespaceSetting.SITES).isUnconstrained());
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admin.namespace("patients").relocation().isEmpty());
  }

  @Test
  void dialogWorksWithOnlyTheKeyboardAndShowsRefusal() throws IOException {
    String refusal =
        assertThrows(
                SkerryException.class, () -> admin.createNamespace(TestNamespaces.plain("demo")))
            .getMessage();
    browser.signIn(console);

    browser.find("nav a[href='#/namespaces']").sendKeys(Keys.ENTER);
    browser.awaitText("New namespace");
    browser.press(Keys.TAB, Keys.ENTER);
    browser.find("[name=name]:focus");
    browser.press("demo", Keys.ENTER);

    browser.awaitText(String.valueOf(refusal));
    browser.screenshot("refused");
    browser.press(Keys.ESCAPE);
    assertEquals("New namespace", browser.find("main :focus").getText());
  }

  @Test
  void managesUsersAndGroups(@TempDir Path home) throws IOException {
    browser.signIn(console);
    browser.open("users?tab=groups");
    submit("New group", "Create", "name", "curators");
    browser.click("Users");
    submit("New user", "Create", "name", "archivist");
    submit("Groups of archivist", "Save", "groups", "curators");
    browser.awaitRow("archivist", "Not signed in", "curators");

    browser.click("Add device for archivist");
    browser.click("Create invitation");
    browser.awaitText("Other machines cannot join");
    String command = browser.find(".command:has([aria-label='Copy command']) code").getText();
    CliRun laptop = new CliRun(home);
    laptop.succeed(command.substring("skerry ".length()).split(" ", -1));
    laptop.succeed("token", "create", "access", "--note", "<b>job</b>");
    browser.click("Close");
    browser.click("archivist");
    browser.click("Revoke");
    browser.awaitText("Access token <b>job</b> of archivist");
    browser.inspect("revoke-device");
    browser.click("Revoke");
    browser.awaitText("No devices");

    browser.click("Audit log");
    browser.fill("text", "archivist token/" + Keys.ENTER);
    browser.awaitNoText("CreateUser");
    browser.awaitRow("admin/admin", "RevokeCredential archivist token/", "Done");
    browser.inspect("audit");

    browser.click("Users and groups");
    submit("Revoke archivist", "Revoke");
    assertTrue(
        admin.users().stream()
            .anyMatch(it -> it.name().equals("archivist") && it.revokedAt().isPresent()));
    browser.inspect("users");

    submit("Delete user archivist", "Delete user", "confirmation", "archivist");
    browser.click("Groups");
    submit("Delete group curators", "Delete group", "confirmation", "curators");
    assertTrue(admin.users().stream().noneMatch(it -> it.name().equals("archivist")));
    assertTrue(admin.groups().stream().noneMatch(it -> it.name().equals("curators")));
  }

  @Test
  void ordinaryUserLandsOnFilesAndCreatesKeyOnPhone(LocalCluster cluster) throws IOException {
    try (TestConsole bob = new TestConsole(cluster, "bob")) {
      browser.signIn(bob);
      browser.find("nav [href='#/files'][aria-current]");
      browser.open("nodes");
      browser.awaitText("Your role does not include this page");
      assertFalse(browser.text().contains("Overview"));

      browser.resize(390, 800);
      browser.click("My account");
      browser.find("[href$='tab=s3-key']").click();
      browser.click("New S3 key");
      browser.fill("note", "phone backup");
      browser.fill("directory", "/demo");
      browser.find("[name=readOnly]").click();
      browser.click("Create");
      browser.awaitText("aws_secret_access_key = ");
      browser.click("Close");
      browser.awaitRow("phone backup", "Read only: /demo");
      browser.inspect("account-phone");
      assertEquals(
          390L, browser.driver().executeScript("return document.documentElement.scrollWidth"));
      submit("Revoke phone backup", "Revoke");
      browser.awaitNoText("phone backup");
    }
  }

  @Test
  void operatorHasNoControls(LocalCluster cluster, @TempDir Path home) throws IOException {
    CliRun.ofNewOperator(cluster, home, "browser-operator");
    Profile profile = new Profiles(new ProcessEnvironment(Map.of(), home, home)).defaultProfile();
    try (TestConsole operator = new TestConsole(profile.clientConfig(Optional.empty()))) {
      browser.signIn(operator);
      Map.of("nodes", "s1", "nodes?tab=work", "repair", "namespaces?name=demo", "Everybody")
          .forEach(this::assertNoButtons);
      assertNoButtons("users", "browser-operator");
      assertFalse(browser.find(".sidebar").getText().matches("(?s).*(Files|Audit).*"));
    }
  }

  private void assertNoButtons(String page, String row) {
    browser.open(page);
    browser.awaitRow(row);
    String query =
        "return [...document.querySelectorAll('main button:not([aria-expanded])')]"
            + ".map((it) => it.ariaLabel ?? it.innerText)";
    assertEquals(List.of(), browser.driver().executeScript(query), page);
  }

  @Test
  void showsSyncProblemsAndPausesMirror() throws IOException {
    admin.createNamespace(TestNamespaces.plain("footage"));
    Mirrors mirrors = admin.mirrors();
    MirrorConfig.Peer peer = new MirrorConfig.Peer("other", "footage", "paris.example.com:7400");
    mirrors.create(
        new MirrorSpec(
            "footage",
            "offsite",
            "offsite",
            MirrorConfig.Role.PRIMARY,
            peer,
            "",
            MirrorConfig.Settings.DEFAULT,
            false,
            false));
    try {
      reportProblems(mirrors);
      browser.signIn(console);
      browser.click("Sync and mirrors");
      browser.awaitRow("offsite", "Disk quota exceeded", "2 h", "3 GiB", "41 files");
      browser.awaitRow("edits", "Attention", "3 h ago", "7", "9", "<b>a.mov</b>");
      browser.inspect("sync");

      submit("Pause offsite", "Pause");
      assertTrue(mirrors.get("footage", "offsite").settings().paused());
      browser.click("Resume offsite");
      browser.find("[aria-label='Pause offsite']");
      assertFalse(mirrors.get("footage", "offsite").settings().paused());

      browser.resize(400, 800);
      browser.screenshot("sync-narrow");
      assertEquals(
          400L, browser.driver().executeScript("return document.documentElement.scrollWidth"));
      submit("Forget edits", "Forget");
      browser.awaitNoText("a.mov");
    } finally {
      mirrors.delete("footage", "offsite");
    }
  }

  private void reportProblems(Mirrors mirrors) throws IOException {
    mirrors.acquire("footage", "offsite");
    mirrors.report(
        "footage",
        "offsite",
        new MirrorReport(
            Duration.ofHours(2), 41, 3L << 30, 0, 0, List.of(), "Disk quota exceeded"));
    admin
        .syncJobs()
        .report(
            new SyncJobStatus(
                "edits",
                "edits",
                "laptop",
                "/footage",
                SyncJobStatus.State.ATTENTION,
                Optional.of(Duration.ofHours(3)),
                Duration.ofDays(1),
                12,
                5 << 20,
                7,
                9,
                "<b>a.mov</b> is unreadable"));
  }

  /// Opens a dialog, fills in alternating names and values, and waits until it has succeeded.
  private void submit(String opener, String action, String... fields) {
    browser.click(opener);
    for (int i = 0; i < fields.length; i += 2) {
      browser.fill(fields[i], fields[i + 1]);
    }
    browser.click(action);
    browser.find("main"); // out of scope while a dialog is open
    browser.driver().executeScript("document.querySelector('.toast button')?.click()");
  }

  private void removeGrantOfUserWithShare() throws IOException {
    files.shares().add("/genomics/runs", "user:bob", NamespaceRole.WRITER, _ -> {});
    browser.click("Remove user:bob");
    browser.click("Remove");
    browser.awaitText("User bob has a writer share of /genomics/runs.");
    browser.inspect("remaining-access");
    browser.click("Close");
  }

  private Optional<NamespaceStatus> namespace(String name) throws IOException {
    return admin.namespaces().stream().filter(it -> it.name().equals(name)).findAny();
  }
}
