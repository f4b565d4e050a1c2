package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.WebDriverException;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
class ShellBrowserTest {
  @Test
  void loginLinkWorksOnceAndSessionLastsUntilSignOut(LocalCluster cluster, Browser browser)
      throws IOException {
    try (TestConsole console = new TestConsole(cluster, "admin")) {
      String link = console.console().newLoginUrl().toString();
      browser.resize(1360, 860);
      browser.driver().get(link);
      browser.awaitText("Administrator");
      assertEquals(console.console().uri() + "#/overview", browser.driver().getCurrentUrl());
      assertEquals(Set.of(), browser.driver().manage().getCookies());

      browser.click("Use dark theme");
      browser.driver().navigate().refresh();
      browser.click("Use light theme");
      browser.click("Sign out");
      browser.awaitText("You have signed out");

      browser.driver().get(link);
      browser.awaitText("already used");
      browser.screenshot("signed-out");
      browser.assertAccessible();
    }
  }

  @Test
  void pageRecoversWithoutReload(LocalCluster cluster, Browser browser) throws IOException {
    try (TestConsole console = new TestConsole(cluster, "admin")) {
      browser.signIn(console);
      browser.driver().executeCdpCommand("Network.enable", Map.of());
      try {
        browser
            .driver()
            .executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of("*/api/*")));
        browser.open("users");
        browser.awaitText("The console is not responding");
      } finally {
        browser.driver().executeCdpCommand("Network.setBlockedURLs", Map.of("urls", List.of()));
      }
      browser.awaitRow("admin", "You");
    }
  }

  @Test
  void contentSecurityPolicyBlocksInjectedMarkup(LocalCluster cluster, Browser browser)
      throws IOException {
    try (TestConsole console = new TestConsole(cluster, "alice")) {
      browser.signIn(console);
      browser.assertNoErrors();
      assertThrows(
          WebDriverException.class,
          () ->
              browser
                  .driver()
                  .executeScript("document.body.innerHTML = '<img onerror=alert(1) src=x>'"));
      assertThrows(AssertionError.class, browser::assertNoErrors);
    }
  }
}
