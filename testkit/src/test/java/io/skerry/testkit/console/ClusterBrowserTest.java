package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.CreateOptions;
import io.skerry.client.FileReader;
import io.skerry.client.FileSystem;
import io.skerry.client.FileWriter;
import io.skerry.storage.server.StorageServer;
import io.skerry.testkit.cluster.ClusterNode;
import io.skerry.testkit.cluster.ClusterSpec;
import io.skerry.testkit.cluster.FreePorts;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/// Follows one cluster on the Overview and Nodes pages, from normal operation to a total outage.
@Tag("e2e")
@Tag("long")
@Requires(Requires.Feature.BROWSER)
@ExtendWith(SharedBrowser.class)
@ResourceLock(SharedBrowser.LOCK)
@Order(2)
class ClusterBrowserTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(90);

  private final Random random = new Random(1);
  private final Browser browser;
  private final Path home;

  ClusterBrowserTest(Browser browser, @TempDir Path home) {
    this.browser = browser;
    this.home = home;
  }

  @Test
  void administratorObservesAndRepairsCluster() throws Exception {
    try (LocalCluster cluster =
            LocalCluster.start(
                ClusterSpec.standard(), home.resolve("cluster"), this::throttleMoves);
        TestConsole console = new TestConsole(cluster, "admin");
        FreePorts ports = new FreePorts(2)) {
      ordinaryUserIsRefused(cluster);
      browser.signIn(console);
      chartsShowTraffic(console.skerry().files());
      clientsShowTraffic(console.skerry().files());
      maintainNode();
      drainDisk(cluster.server("s2"), console.skerry().files());
      console.post("/api/nodes/add", newNode("admin", "alice")).expect(400);
      console.post("/api/nodes/add", newNode("storage", "s1")).expect(409);
      setRepairPaused(true);
      try (StorageServer _ = addNode(cluster, ports)) {
        browser.awaitText("s9 has joined");
        browser.click("Close");
        drainNode();
        removeKilledNode(cluster);
      }
      outageShowsAdvice(cluster);
    }
  }

  private static Map<String, String> newNode(String role, String name) {
    return Map.of("role", role, "name", name, "site", "a", "rack", "r1");
  }

  private void ordinaryUserIsRefused(LocalCluster cluster) throws IOException {
    try (TestConsole console = new TestConsole(cluster, "alice")) {
      console.post("/api/nodes/drain", Map.of("name", "s1")).expect(403);
      console.post("/api/nodes/add", newNode("storage", "s8")).expect(403);
      console.get("/api/load").expect(403);
      console.post("/api/clients/evict", Map.of("id", "0123456789ab")).expect(403);
    }
  }

  private void chartsShowTraffic(FileSystem files) throws IOException {
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollInterval(Duration.ofMillis(500))
        .until(() -> {
          writeAndRead(files);
          return browser.find("[aria-label=Throughput] dl").getText().matches("(?s)(.*[KM]iB/s){2}")
              && browser.find("[aria-label=Latency] dl").getText().matches("(?s)(.*\\d m?s){3}");
        });
    browser.driver().navigate().refresh();
    browser.find(".plot[aria-label$='iB/s'] canvas");
    browser.awaitText("Everything, including");
    assertTrue(browser.find(".summary").getText().matches("(?s).*Skerry uses [0-9.]+ [KM]iB of.*"));
    browser.inspect("overview");
  }

  private void clientsShowTraffic(FileSystem files) throws IOException {
    browser.open("clients");
    await()
        .atMost(TIMEOUT)
        .pollInSameThread()
        .until(() -> {
          writeAndRead(files);
          return browser.text().matches("(?s).*Busiest namespaces.*demo.*iB/s.*");
        });
    browser.awaitRow("admin", "Connected", "Evict");
    browser.inspect("clients");
    browser.open("overview");
  }

  private void writeAndRead(FileSystem files) throws IOException {
    String path = "/demo/traffic" + random.nextInt();
    byte[] content = new byte[256 << 10];
    random.nextBytes(content);
    try (FileWriter writer = files.create(path, CreateOptions.defaults())) {
      writer.write(content);
    }
    try (FileReader reader = files.open(path)) {
      assertEquals(content.length, reader.read(0, content, 0, content.length));
    }
  }

  private void maintainNode() throws IOException {
    browser.awaitText("0 replicas missing");
    browser.find("[data-node=s2]").click();
    browser.awaitRow("/s2/data", "Online");
    browser.click("Maintenance s2");
    browser.click("Start maintenance");
    browser.find("[aria-label='Resume s2']");
    browser.screenshot("node");
    browser.click("Resume s2");
    browser.find("[aria-label='Maintenance s2']");
  }

  /// Makes a drain of a disk of s2 stop after its first batch of 8 MiB.
  private void throttleMoves(ClusterNode server) {
    if (server.name().equals("s2")) {
      server.configure("repair.maxRate", "1");
    }
  }

  private void drainDisk(ClusterNode node, FileSystem files) throws IOException {
    for (int i = 0; i < 40; i++) {
      writeAndRead(files);
    }
    Files.createDirectory(node.directory().resolve("new"));
    node.configure("dataDir", "new");
    browser.awaitRow("/s2/data", "Draining");
    browser.find("[aria-label='Drain of a disk of s2']");
    browser.screenshot("disk-drain");
    node.configure("dataDir", "[data, new]");
    browser.awaitRow("/s2/data", "Online");
  }

  private void setRepairPaused(boolean paused) {
    browser.open("nodes?tab=work");
    (paused ? List.of("Pause repair", "Pause") : List.of("Resume repair")).forEach(browser::click);
    browser.find("[aria-label='%s repair']".formatted(paused ? "Resume" : "Pause"));
    browser.click("All nodes");
  }

  private StorageServer addNode(LocalCluster cluster, FreePorts ports) throws Exception {
    browser.click("Add node");
    browser.fill("name", "s9");
    browser.click("Create join command");
    browser.fill("installation", "manual");
    browser.screenshot("node-join");
    String commands = browser.find(".dialog-body").getText();
    Matcher shown =
        Pattern.compile(
                "echo (\\S+) \\| skerry join - --dir (\\S+)\\s+skerry server storage --config"
                    + " (\\S+)")
            .matcher(commands);
    assertTrue(shown.find(), commands);
    String join =
        "join %s --dir %s --port %d --status-port %d"
            .formatted(shown.group(1), shown.group(2), ports.next(), ports.next());
    CliRun.of(cluster, home, List.of("alice")).succeed(join.split(" ", -1));
    return StorageServer.start(home.resolve(shown.group(3)));
  }

  /// Stops short of the handover, which always takes a minute.
  private void drainNode() throws IOException {
    browser.click("Drain s1");
    browser.click("Drain");
    browser.awaitRow("s1", "Draining");
    browser.find("[aria-label='Drain of s1'][aria-valuenow='0']");
    browser.inspect("nodes");
    setRepairPaused(false);
    browser.find("[aria-label='Drain of s1'][aria-valuenow='100']");
  }

  private void removeKilledNode(LocalCluster cluster) throws IOException {
    cluster.kill("s3");
    browser.open("overview");
    browser.awaitText("Start the node, or check connectivity");
    browser.screenshot("overview-degraded");
    browser.assertAccessible();
    browser.find(".tone-danger[data-node=s3]").click();
    browser.awaitText("No recent report");
    browser.click("Remove s3");
    browser.fill("confirmation", "s3");
    browser.click("Remove");
    browser.awaitText("is down and still needed");
    browser.find("[name=lost]").click();
    browser.screenshot("node-remove");
    browser.click("Remove");
    browser.awaitText("6 nodes");
  }

  private void outageShowsAdvice(LocalCluster cluster) throws IOException {
    cluster.kill("m2");
    cluster.kill("m3");
    browser.open("overview");
    browser.awaitText("No quorum: 1 of 3 voters");
    browser.awaitText("systemctl start skerry-metadata");
    browser.find(".tone-ok[data-server=m1]");
    browser.find(".tone-danger[data-server=m2]");
    assertFalse(browser.text().contains("Topology"), "the last known state is outdated");
    browser.screenshot("overview-no-quorum");
    browser.assertAccessible();

    cluster.kill("m1");
    browser.awaitText("No metadata server is responding");
  }
}
