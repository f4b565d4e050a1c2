package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.openqa.selenium.WebDriverException;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
class ShellBrowserTest {
  @Test
  void loginLinkWorksOnceAndSessionLastsUntilSignOut(LocalCluster cluster, Browser browser)
      throws IOException {
    try (TestConsole console = new TestConsole(cluster, "admin")) {
      String link = console.console().newLoginUrl().toString();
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
