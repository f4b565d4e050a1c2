package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.Skerry;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.signon.MockProvider;
import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
@ResourceLock(TestSharedConsole.LOCK)
class ProviderBrowserTest {
  @Test
  void onlyThisTabsSignInIsAcceptedAndItReturnsToTheConsole(LocalCluster cluster, Browser browser)
      throws IOException {
    try (MockProvider provider = new MockProvider();
        TestSharedConsole console = new TestSharedConsole(cluster);
        Skerry admin = cluster.connect("admin")) {
      provider.configure(admin.cluster());
      try {
        provider.setPerson("sso-mallory", "staff");
        provider.setPerson("sso-nora", "staff", "noc");
        refusesAnAttackersResponse(browser, console, provider);
        assertEquals(Optional.empty(), admin.cluster().findUser("sso-mallory"));
        admin.files().createDirectory("/demo/sso-operator", 0755);
        admin.files().createDirectory("/demo/sso-operator/readable", 0755);
        returnsOnlyToAFragment(browser, console);
      } finally {
        admin.cluster().signOn().remove();
      }
    }
  }

  private static void refusesAnAttackersResponse(
      Browser browser, TestSharedConsole console, MockProvider provider) throws IOException {
    String url = console.with("").get("/api/sso/begin").ok().at("/authorization/url").asString();
    Map<String, String> response = provider.logIn(url, "sso-mallory");
    String callback =
        "%s/login/callback?code=%s&state=%s"
            .formatted(console.url(), response.get("code"), response.get("state"));
    browser.resize(390, 700);
    browser.driver().get(callback);
    browser.awaitText("not started in this tab");
    browser.find("#sso");
    browser.screenshot("sign-in-provider-phone");
    browser.assertAccessible();
    // The same while the victim's own sign-in is pending.
    browser.find("#sso").click();
    browser.find("[name=username]");
    browser.driver().get(callback);
    browser.awaitText("not started in this tab");
    assertEquals(console.url() + "/", browser.driver().getCurrentUrl());
  }

  private static void returnsOnlyToAFragment(Browser browser, TestSharedConsole console) {
    browser.resize(1360, 860);
    browser.driver().get(console.url() + "/#//evil.example/");
    browser.find("#sso").click();
    browser.fill("username", "sso-nora");
    browser.click("Sign in");
    browser.awaitText("Operator");
    assertEquals(console.url() + "/#//evil.example/", browser.driver().getCurrentUrl());
    browser.open("nodes");
    browser.awaitRow("m1");
    browser.open("files?path=/demo/sso-operator");
    browser.awaitRow("readable");
    browser.click("Sign out");
    browser.awaitText("You have signed out");
    browser.find("#sso").click();
    browser.find("[name=username]");
    assertTrue(String.valueOf(browser.driver().getCurrentUrl()).endsWith("&prompt=login"));
  }
}
