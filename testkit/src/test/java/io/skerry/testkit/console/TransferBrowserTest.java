package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.web.GatewayListener;
import io.skerry.web.ListenAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.chromium.ChromiumNetworkConditions;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
class TransferBrowserTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String ATTACK = "localStorage.executed = 1";

  /// Records the offset of every request that carries part of the video.
  private static final String RECORD_OFFSETS =
      """
      const { open, send } = XMLHttpRequest.prototype;
      window.offsets = [];
      XMLHttpRequest.prototype.open = function (method, url) {
        this.offset = url.match(/video.*offset=(\\d+)/)?.[1];
        open.call(this, method, url);
      };
      XMLHttpRequest.prototype.send = function (body) {
        if (this.offset && body) offsets.push(Number(this.offset));
        send.call(this, body);
      };
      """;

  private static TestConsole console;
  private static TestNamespace space;
  private static Browser browser;

  @BeforeAll
  static void start(LocalCluster cluster, Browser shared) throws IOException {
    console = new TestConsole(cluster, "alice");
    space = TestNamespace.create(cluster, "atelier", console);
    browser = shared;
  }

  @AfterAll
  static void stop() {
    console.close();
  }

  @Test
  @ResourceLock(TestSharedConsole.LOCK)
  void folderUploadSurvivesARestartAndAReload(LocalCluster cluster, @TempDir Path local)
      throws IOException {
    Path folder = createTrip(local);
    ListenAddress address;
    try (TestSharedConsole first = new TestSharedConsole(cluster)) {
      var socket = new InetSocketAddress(first.url().getHost(), first.url().getPort());
      address = new ListenAddress(socket, Optional.empty());
      browser.resize(1360, 860);
      browser.driver().get(first.invite("alice"));
      browser.click("Sign in");
      browser.find(".sidebar");
      browser.open("files?path=/atelier");
      throttle();
      drop(folder);
      awaitVideoProgress();
      browser.inspect("uploads");
    }
    browser.awaitText("The upload will continue by itself");

    try (var _ = new TestSharedConsole(cluster, GatewayListener.of(address))) {
      browser.awaitNoText("The upload will continue by itself");
      awaitVideoProgress();
      browser.awaitText("Uploading 2 files");
      browser.driver().navigate().refresh();
      browser.driver().deleteNetworkConditions();
      await().atMost(TIMEOUT).until(() -> space.files().space("atelier").contentBytes() > 50_000);
      changeInPlace(folder, "notes/1.txt", "notes/2.txt", "edited.mp4");
      script(RECORD_OFFSETS);
      drop(folder);
      browser.awaitText("300 of 302 files uploaded");
      browser.awaitText("2 files already exist");
      assertEquals(true, script("return offsets[0] > 0"), "resumed");
      browser.inspect("uploads-conflict");
      browser.click("Keep both");
      browser.awaitText("302 of 302 files uploaded");
      assertArchiveMatches(folder, local);
    } finally {
      browser.driver().deleteNetworkConditions();
    }

    assertEquals("old", space.read("trip/notes/1.txt"));
    assertEquals("new", space.read("trip/notes/1 (2).txt"));
  }

  private static Path createTrip(Path local) throws IOException {
    Path folder = local.resolve("trip");
    Files.createDirectories(folder.resolve("notes/empty"));
    for (int i = 0; i < 300; i++) {
      Files.writeString(folder.resolve("notes/" + i + ".txt"), "old");
    }
    byte[] video = new byte[17 << 20];
    new Random(1).nextBytes(video);
    Files.write(folder.resolve("video.mp4"), video);
    Files.write(folder.resolve("edited.mp4"), video);
    return folder;
  }

  private static void assertArchiveMatches(Path folder, Path downloads) throws IOException {
    browser.downloadTo(downloads);
    browser.click("Download trip");
    Path archive = downloads.resolve("trip.zip");
    await().atMost(TIMEOUT).until(() -> Files.exists(archive) && Files.size(archive) > 0);
    try (ZipFile zip = new ZipFile(archive.toFile())) {
      assertTrue(zip.getEntry("trip/notes/empty/").isDirectory());
      for (String name : List.of("video.mp4", "edited.mp4", "notes/299.txt")) {
        byte[] stored = zip.getInputStream(zip.getEntry("trip/" + name)).readAllBytes();
        assertArrayEquals(Files.readAllBytes(folder.resolve(name)), stored, name);
      }
    }
  }

  @Test
  void previewsRunNoScriptAndLoadNothingFromElsewhere() throws IOException {
    String svg =
        """
        <svg xmlns="http://www.w3.org/2000/svg" width="240" height="80" onload="%1$s">
        <script>%1$s</script><image href="http://127.0.0.1:9/svg"/>
        <rect width="240" height="80" style="fill: teal"/></svg>
        """
            .formatted(ATTACK);
    String image = space.write("hostile/logo.svg", svg);
    space.write("hostile/polyglot.gif", "GIF89a<html><script>" + ATTACK + "</script>");
    space.write("hostile/report.pdf", hostilePdf());
    space.write("hostile/README.md", hostileMarkdown());
    browser.signIn(console);

    browser.open("files?path=/atelier/hostile/README.md");
    browser.awaitText("Q&A");
    awaitImage(".markdown img", 240);
    assertEquals(
        List.of("https://example.com/", "#/files?path=/atelier/hostile/report.pdf"),
        script("return [...document.querySelectorAll('.markdown a')].map(a => a.hash || a.href)"));
    assertEquals(1L, script("return document.querySelectorAll('.markdown img').length"));
    browser.inspect("preview-markdown");

    browser.click("report");
    assertEquals("Quarterly report", pdfText());
    browser.inspect("preview-pdf");
    browser.open("files?path=/atelier/hostile/polyglot.gif");
    browser.awaitText("cannot show this image");

    String version = space.files().stat(image).versionId();
    console.upload("/api/files/upload", new byte[1], "path", image, "replace", version).ok();
    browser.open("files?view=history&path=" + image + "&version=" + version);
    awaitImage(".media img", 240);
    browser.screenshot("preview-image");
    String[] query = {"path", image, "version", version};
    TestConsole.Reply direct = console.download("/api/files/media", query);
    assertTrue(direct.header("Content-Disposition").startsWith("attachment;"));
    assertTrue(direct.header("Content-Security-Policy").endsWith("; sandbox"));
    assertNull(script("return localStorage.executed"));
  }

  private static String hostileMarkdown() {
    return """
    # Q&amp;A

    Read the [news](https://example.com/) and the [report](report.pdf). ![Logo](logo.svg)

    - [x] **Links:** [a](javascript:%1$s) [b](<java&#9;script:%1$s>) <javascript:%1$s>
    - [ ] *More:* [c](data:text/html,x) [d](//example.com) [e](/download/x) [f](<#/login?token=x>)

    | Name | Image |
    |---|--:|
    | `remote` | ![Tracker](http://127.0.0.1:9/a.png) <img src=x onerror="%1$s"> |

    > <svg onload="%1$s"><a href="javascript:%1$s">

    <script>%1$s</script>
    <meta http-equiv="refresh" content="0; url=http://127.0.0.1:9/">
    """
        .formatted(ATTACK.replace(" ", ""));
  }

  /// Has actions that run when it opens, and no cross-reference table, which readers rebuild.
  private static String hostilePdf() {
    return """
    %%PDF-1.4
    <html><script>%1$s</script>
    1 0 obj <</Type /Catalog /Pages 2 0 R /OpenAction <</S /JavaScript /JS (%1$s)>>>> endobj
    2 0 obj <</Type /Pages /Kids [3 0 R] /Count 1>> endobj
    3 0 obj <</Type /Page /Parent 2 0 R /MediaBox [0 0 400 200] /Contents 4 0 R
      /AA <</O <</S /URI /URI (http://127.0.0.1:9/pdf)>>>>
      /Resources <</Font <</F <</Type /Font /Subtype /Type1 /BaseFont /Helvetica>>>>>>>> endobj
    4 0 obj <</Length 46>> stream
    BT /F 24 Tf 40 120 Td (Quarterly report) Tj ET
    endstream endobj
    trailer <</Root 1 0 R>>
    """
        .formatted(ATTACK);
  }

  private static @Nullable String pdfText() {
    return browser.find("canvas[aria-busy=false]").getDomProperty("textContent");
  }

  private static void awaitImage(String selector, int width) {
    await()
        .atMost(TIMEOUT)
        .until(() -> ("" + width).equals(browser.find(selector).getDomProperty("naturalWidth")));
  }

  private static void awaitVideoProgress() {
    browser.find("[aria-label='trip/video.mp4']:not([aria-valuenow='0'])");
  }

  /// Keeps the size and the modification time.
  private static void changeInPlace(Path folder, String... names) throws IOException {
    for (String name : names) {
      Path file = folder.resolve(name);
      FileTime time = Files.getLastModifiedTime(file);
      Files.setLastModifiedTime(Files.writeString(file, "new", StandardOpenOption.WRITE), time);
    }
  }

  private static void throttle() {
    ChromiumNetworkConditions slow = new ChromiumNetworkConditions();
    slow.setUploadThroughput(300_000);
    browser.driver().setNetworkConditions(slow);
  }

  private static void drop(Path path) {
    browser.find("[type=file]");
    var data = Map.of("items", List.of(), "files", List.of("" + path), "dragOperationsMask", 1);
    for (String type : List.of("dragEnter", "dragOver", "drop")) {
      browser
          .driver()
          .executeCdpCommand(
              "Input.dispatchDragEvent", Map.of("type", type, "x", 600, "y", 400, "data", data));
    }
  }

  private static @Nullable Object script(String source) {
    return browser.driver().executeScript(source);
  }
}
