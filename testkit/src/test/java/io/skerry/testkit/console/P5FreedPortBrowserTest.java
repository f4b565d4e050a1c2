package io.skerry.testkit.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.daemon.config.ConsoleConfig;
import io.skerry.provision.local.LocalLayout;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.Impostor;
import io.skerry.web.GatewayListener;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Another local user listens on the port of a console that has stopped.
@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
class P5FreedPortBrowserTest {
  @Test
  @ResourceLock(TestSharedConsole.LOCK)
  void neitherAnOpenNorAReopenedTabSendsAnything(
      LocalCluster cluster, Browser browser, @TempDir Path home) throws IOException {
    Path settings = Files.createDirectory(home.resolve("conf")).resolve("console.yaml");
    ConsoleConfig defaults =
        ConsoleConfig.read(
            Files.writeString(settings, "listen: 127.0.0.1:" + LocalLayout.PORTS.allocate()));
    URI url;
    try (var console =
        new TestSharedConsole(
            cluster, GatewayListener.of(defaults, home, Optional.empty(), List.of()))) {
      url = console.url();
      browser.acceptCertificate(url.toString());
      browser.fill("code", console.invite("freed-port").replaceFirst(".*=", ""));
      browser.click("Continue");
      browser.click("Sign in");
      browser.awaitText("My files");
      browser.find("input[type=file]");
    }

    try (Impostor impostor = new Impostor(url, home.resolve("impostor"))) {
      browser
          .find("input[type=file]")
          .sendKeys(Files.writeString(home.resolve("plan"), "secret").toString());
      browser.awaitText("The upload will continue by itself");
      browser.awaitCertificateWarning(url + "/#/files");
      browser.awaitCertificateWarning(url + "/#/link/secret");
      assertEquals(List.of(), impostor.requests());
    }
  }
}
