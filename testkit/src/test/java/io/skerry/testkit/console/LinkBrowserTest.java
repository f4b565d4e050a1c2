package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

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
      await().until(() -> Files.exists(downloads.resolve("plan.md")));

      String id = tree.files().shares().links(tree.path("")).getFirst().id();
      alice.post("/api/links/revoke", Map.of("id", id)).ok();
      await().until(() -> reloadShows(browser, "This link does not work"));
      browser.screenshot("link-revoked");
    }
  }

  private static boolean reloadShows(Browser browser, String text) {
    browser.driver().navigate().refresh();
    browser.find("h1");
    return browser.text().contains(text);
  }
}
