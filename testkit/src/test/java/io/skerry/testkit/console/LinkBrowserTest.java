package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.proto.types.NamespaceRole;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.By;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
@ResourceLock(TestSharedConsole.LOCK)
class LinkBrowserTest {
  @Test
  void visitorUnlocksBrowsesAndDownloadsUntilRevocation(
      LocalCluster cluster, Browser browser, @TempDir Path downloads) throws IOException {
    try (var _ = new TestSharedConsole(cluster);
        TestConsole alice = new TestConsole(cluster, "alice")) {
      TestNamespace tree = TestNamespace.create(cluster, "link-pages", alice);
      tree.write("hidden/Holiday/notes/plan.md", "# Day one\n\nWe take the *ferry*.\n");
      tree.write("hidden/Holiday/<img src=x onerror=alert(1)> and a long name.txt", "text");
      browser.resize(1360, 860);
      browser.signIn(alice);
      browser.open("files?path=" + tree.path("hidden/Holiday"));
      browser.click("Share");
      browser.click("New link");
      browser.fill("password", "correct horse");
      browser.inspect("link-form");
      browser.click("Create link");
      String url = browser.find("#link-url").getText();
      browser.inspect("link-created");
      browser.awaitText("People who have a link");
      browser.resize(390, 800);
      browser.screenshot("link-created-phone");
      browser.resize(1360, 860);

      browser.driver().get(url);
      browser.fill("password", "wrong horse");
      browser.click("Open");
      browser.awaitText("The password is wrong");
      browser.screenshot("link-password");
      browser.fill("password", "correct horse");
      browser.click("Open");
      browser.awaitRow("onerror");
      assertFalse(browser.text().contains("hidden") || browser.text().contains(tree.name()));
      browser.inspect("link-folder");
      browser.resize(390, 800);
      browser.screenshot("link-folder-phone");
      browser.click("notes");
      browser.click("plan.md");
      browser.awaitText("We take the ferry");
      browser.screenshot("link-file-phone");
      browser.downloadTo(downloads);
      browser.click("Download");
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(downloads.resolve("plan.md")));

      String id = tree.files().shares().links(tree.path("")).getFirst().id();
      alice.post("/api/links/revoke", Map.of("id", id)).ok();
      await()
          .atMost(Duration.ofMinutes(1))
          .until(() -> reloadShows(browser, "This link does not work"));
      browser.screenshot("link-revoked");
    }
  }

  @Test
  void aNewVersionKeepsALinkOnlyOnRequest(
      LocalCluster cluster, Browser browser, @TempDir Path local) throws IOException {
    try (var _ = new TestSharedConsole(cluster);
        TestConsole alice = new TestConsole(cluster, "alice")) {
      TestNamespace tree = TestNamespace.create(cluster, "link-versions", alice);
      String file = tree.write("offer.txt", "first");
      tree.files().setMode(tree.write("notes.txt", "own"), 0600);
      tree.files().shares().add(file, "user:bob", NamespaceRole.READER, _ -> {});
      tree.files().shares().createLink(file, Duration.ZERO, "", "");
      browser.signIn(alice);
      browser.open("files?path=/" + tree.name());
      browser.awaitRow("notes.txt", "Private");
      browser.awaitRow("offer.txt", "Shared", "Public link");
      browser.open("files?path=" + file);
      for (String choice : List.of("Replace and keep links", "Replace")) {
        browser.awaitText("Upload new version");
        String text = "Content after " + choice.length();
        Path chosen = Files.writeString(local.resolve(choice), text);
        browser
            .driver()
            .findElement(By.cssSelector("input[type=file]"))
            .sendKeys(chosen.toString());
        browser.awaitText("Replacing a file ends its public link");
        browser.inspect("link-replace");
        browser.click(choice);
        browser.awaitText(text);
        assertEquals(choice.equals("Replace") ? 0 : 1, tree.files().shares().links(file).size());
      }
    }
  }

  private static boolean reloadShows(Browser browser, String text) {
    browser.driver().navigate().refresh();
    browser.find("h1");
    return browser.text().contains(text);
  }
}
