package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.client.config.LocalClusterFile;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.provision.local.LocalLayout;
import io.skerry.provision.local.StandaloneDirectory.Options;
import io.skerry.standalone.StandaloneServer;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.signon.MockProvider;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;

/// Two colleagues with only a browser and company accounts, on a new server with default settings.
@Tag("e2e")
@Tag("long")
@Requires(Requires.Feature.BROWSER)
@ExtendWith(SharedBrowser.class)
@ResourceLock(SharedBrowser.LOCK)
class SignOnTaskBrowserTest {
  private static final String PLAN = "/home/carol/launch/plan.txt";

  @TempDir private Path home;
  private Browser browser;
  private String url = "";

  @BeforeEach
  void takeBrowser(Browser shared) {
    browser = shared;
    browser.resize(1360, 860);
  }

  @Test
  void colleaguesShareAFolderAndSendALink() throws IOException {
    Path dir = home.resolve(".skerry");
    var options = new Options(Optional.empty(), Optional.of(0), Optional.empty(), false);
    List<String> failures = new CopyOnWriteArrayList<>();
    try (MockProvider provider = new MockProvider();
        StandaloneServer server =
            new StandaloneServer(new LocalLayout(dir), options, failures::add)) {
      server.start();
      new LocalClusterFile(dir).trust(new ProcessEnvironment(Map.of(), home, home));
      CliRun admin = new CliRun(home);
      Path secret = Files.writeString(home.resolve("secret.txt"), MockProvider.SECRET);
      admin.succeed(
          "sso",
          "configure",
          provider.issuer(),
          "--client-id=skerry",
          "--client-secret-file=" + secret,
          "--admit=staff");
      url = admin.succeed("console", "link").replaceFirst("/#.*", "");
      browser.acceptCertificate(url);

      signIn("dave"); // an account exists from its first sign-in
      signOut();
      carolUploadsAndShares();
      daveReplacesThePlan();
      assertEquals("dave's plan", admin.succeed("cat", PLAN));
      visitUntilRevoked(carolRestoresAndCreatesALink());
    }
    assertEquals(List.of(), failures);
  }

  private void carolUploadsAndShares() throws IOException {
    Path folder = Files.createDirectories(home.resolve("carol/launch"));
    Files.writeString(folder.resolve("plan.txt"), "carol's plan");
    Files.writeString(Files.createDirectory(folder.resolve("notes")).resolve("a.txt"), "notes");
    signIn("carol");
    assertFalse(browser.text().contains("Nodes"));
    browser.find("[webkitdirectory]").sendKeys(folder.toString());
    browser.awaitText("2 of 2 files uploaded");
    browser.click("Close uploads");
    browser.click("launch");
    browser.awaitRow("plan.txt");
    browser.click("Share");
    browser.fill("access", "writer");
    browser.fill("grantee", "dave");
    browser.click("Add");
    browser.awaitText("Added by carol");
    browser.press(Keys.ESCAPE);
    signOut();
  }

  private void daveReplacesThePlan() throws IOException {
    Path plan = Files.writeString(home.resolve("plan.txt"), "dave's plan");
    signIn("dave");
    browser.awaitText("From carol");
    browser.inspect("landing");
    browser.find(".tiles a").click();
    browser.awaitRow("plan.txt");
    browser.find("[type=file][multiple]").sendKeys(plan.toString());
    browser.click("Replace");
    browser.awaitText("1 of 1 file uploaded");
    browser.click("Close uploads");
    browser.open("files?path=/home/carol");
    browser.awaitNoText("Upload");
    signOut();
  }

  private String carolRestoresAndCreatesALink() {
    signIn("carol");
    browser.open("files?path=" + PLAN);
    browser.awaitText("dave's plan");
    browser.click("Version history");
    browser.find(".versions li:last-child button").click();
    browser.find("dialog[open] [type=submit]").click();
    browser.awaitText("Restored version");
    browser.open("files?path=" + PLAN);
    browser.click("Share");
    browser.click("New link");
    browser.click("Create link");
    String link = browser.find("#link-url").getText();
    browser.press(Keys.ESCAPE);
    signOut();
    return link;
  }

  private void visitUntilRevoked(String link) throws IOException {
    Path downloads = Files.createDirectory(home.resolve("downloads"));
    visit(link);
    browser.downloadTo(downloads);
    browser.click("Download");
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(downloads.resolve("plan.txt")));
    assertEquals("carol's plan", Files.readString(downloads.resolve("plan.txt")));

    signIn("carol");
    browser.open("files?path=" + PLAN);
    browser.click("Share");
    browser.click("Revoke");
    browser.awaitNoText("Revoke");
    visit(link);
    browser.awaitText("This link does not work");
  }

  private void signIn(String person) {
    visit(url);
    browser.find("#sso").click();
    browser.fill("username", person);
    browser.click("Sign in");
    browser.awaitText("My files");
  }

  private void signOut() {
    browser.click("Sign out");
    browser.awaitText("You have signed out");
  }

  /// Reloads the page, even if only the fragment differs.
  private void visit(String page) {
    browser.driver().get("about:blank");
    browser.driver().get(page);
  }
}
