package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.FileStatus;
import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.Requires;
import io.skerry.testkit.cluster.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.openqa.selenium.Keys;
import org.openqa.selenium.chromium.ChromiumNetworkConditions;

@Tag("e2e")
@Requires(Requires.Feature.BROWSER)
@ExtendWith({SharedCluster.class, SharedBrowser.class})
@ResourceLock(SharedBrowser.LOCK)
class FilesBrowserTest {
  private static final String DRAFT =
      "# Launch plan\n\nDate: 3 March\nBudget: 40,000\n\n- Book the venue\n";
  private static final String FINAL = DRAFT.replace("3 March", "17 March") + "- Send invitations\n";

  private static TestConsole console;
  private static TestNamespace space;
  private static Browser browser;

  @BeforeAll
  static void start(LocalCluster cluster, Browser shared) throws IOException {
    console = new TestConsole(cluster, "alice");
    space = TestNamespace.create(cluster, "studio", console);
    browser = shared;
  }

  @AfterAll
  static void stop() {
    console.close();
  }

  @Test
  void uploadsReplacesComparesRestoresAndDownloads(@TempDir Path local) throws IOException {
    space.write("launch/artwork/logo.svg", "<svg/>");
    browser.signIn(console);
    click("Files", "studio", "launch", "New folder");
    browser.find("[name=name]");
    browser.press("contracts", Keys.ENTER);
    browser.awaitRow("contracts");

    Path plan = Files.writeString(local.resolve("plan.md"), DRAFT);
    browser
        .find("[type=file]")
        .sendKeys(plan + "\n" + Files.write(local.resolve("teaser.mp4"), new byte[1 << 20]));
    browser.awaitText("2 of 2 files uploaded");
    drop("plan.md", FINAL);
    browser.awaitText("1 file already exists");
    assertEquals(DRAFT, space.read("launch/plan.md"));
    browser.inspect("files");
    click("Replace", "Close uploads", "Version history of plan.md");

    assertEquals("Date: 3 March", browser.find(".removed code").getText());
    assertEquals("Date: 17 March", browser.find(".added code").getText());
    browser.inspect("files-versions");
    String draft = space.files().versions().list(space.path("launch/plan.md")).getLast().id();
    click("Restore version " + draft, "Restore");
    browser.find(".versions li:nth-child(3)");

    Path downloads = Files.createDirectory(local.resolve("downloads"));
    browser.downloadTo(downloads);
    click("launch", "Download plan.md");
    awaitFile(downloads.resolve("plan.md"), DRAFT);

    cancelAnUpload();
  }

  private static void cancelAnUpload() throws IOException {
    ChromiumNetworkConditions slow = new ChromiumNetworkConditions();
    slow.setUploadThroughput(4_000);
    browser.driver().setNetworkConditions(slow);
    try {
      drop("slow.bin", "x".repeat(1 << 20));
      browser.awaitText("KiB of 1 MiB");
      assertTrue(warnsOnLeaving());
      click("Cancel slow.bin");
      browser.awaitText("0 of 1 file uploaded");
      assertFalse(warnsOnLeaving());
    } finally {
      browser.driver().deleteNetworkConditions();
    }
    assertFalse(space.files().exists(space.path("launch/slow.bin")));
  }

  @Test
  void diagnosesAFile() throws IOException {
    space.write("diagnosed/plan.md", DRAFT);
    browser.signIn(console);
    browser.open("files?path=/studio/diagnosed/plan.md");
    click("Diagnose");
    browser.awaitText("No action needed");
    browser.awaitText("Metadata group");
    browser.inspect("files-diagnosis");
  }

  @Test
  void recoversFromASnapshotAndTheTrash() throws IOException {
    space.write("reports/plan.md", DRAFT);
    space.write("reports/costs.csv", "venue,9000\n");
    browser.signIn(console);
    browser.open("files?path=/studio");
    click("Snapshots", "New snapshot");
    browser.fill("name", "monday");
    click("Create");
    browser.awaitRow("monday", "alice");
    browser.screenshot("files-snapshots");

    space.write("reports/plan.md", FINAL);
    space.write("reports/notes.txt", "later");
    click("Compare monday");
    browser.awaitRow("notes.txt", "Created");
    browser.screenshot("files-changes");
    click("Show changes to /studio/reports/plan.md");
    browser.awaitText("17 March");
    click("Close", "Snapshots", "monday", "reports");
    browser.awaitRow("plan.md");
    click("Restore this folder");
    browser.awaitText("Preview: 1 replaced");
    browser.screenshot("files-restore");
    browser.assertAccessible();
    click("Restore");
    browser.awaitText("Restore complete");
    assertEquals(DRAFT, space.read("reports/plan.md"));

    click("Close", "Browse", "reports", "Delete costs.csv", "Move to trash", "Trash");
    browser.awaitRow("costs.csv", "alice");
    browser.screenshot("files-trash");
    space.write("reports/costs.csv", "successor");
    click("Restore costs.csv");
    browser.awaitText("name is in use");
    click("Restore", "Empty trash");
    assertEquals("venue,9000\n", space.read("reports/costs (restored).csv"));
    browser.fill("confirmation", "reports");
    click("Empty trash");
    browser.awaitText("Permanently deleted");

    space.files().delete(space.write("old/minutes.txt", "minutes"));
    space.files().removeDirectory(space.path("old"));
    click("studio", "Restore the contents of old", "Restore all");
    browser.awaitText("Restored 2 items");
    assertEquals("minutes", space.read("old/minutes.txt"));

    space.files().rename(space.path("old/minutes.txt"), space.path("minutes.txt"), false);
    click("Browse", "old", "Trash", "Versions of minutes.txt");
    browser.awaitText("This file was deleted");
  }

  @Test
  void hostileNamesAndContentStayText(@TempDir Path downloads) throws IOException {
    String folder = space.fill("hostile", TestNamespace.HOSTILE_NAMES);
    browser.signIn(console);
    browser.open("files?path=" + folder);
    browser.awaitRow("photo\\u{202E}gpj.exe");
    browser.awaitRow("<img src=x onerror=alert(1)>");
    browser.screenshot("files-hostile");
    assertEquals(
        TestNamespace.HOSTILE_NAMES.size(), links("innerText").stream().distinct().count());
    List<String> names =
        console.get("/api/files/list", "path", folder).ok().findValuesAsString("name");
    List<String> links = links("hash");
    for (int i = 0; i < names.size(); i++) {
      browser.open(links.get(i).substring("#/".length()));
      browser.awaitText("\n" + space.files().stat(folder + "/" + names.get(i)).versionId());
    }

    click("hostile", "Rename a\\r\\nSet-Cookie: x=1");
    browser.fill("name", "renamed");
    click("Rename");
    browser.awaitRow("renamed");
    assertEquals("a\r\nSet-Cookie: x=1", space.read("hostile/renamed"));

    String page = "<script>localStorage.executed = 1</script>";
    drop("page.html", page);
    click("Close uploads", "page.html");
    browser.awaitText(page);
    browser.screenshot("files-preview");
    browser.downloadTo(downloads);
    // Navigating to the URL, unlike a download link, relies on the response headers alone.
    String url =
        console
            .upload("/api/files/download", new byte[0], "path", folder + "/page.html")
            .ok()
            .get("url")
            .asString();
    browser.driver().executeScript("location.href = arguments[0]", url);
    awaitFile(downloads.resolve("page.html"), page);
    assertNull(browser.driver().executeScript("return localStorage.executed"));
  }

  @Test
  void pagesSortsSearchesAndExplainsARefusal() throws IOException {
    String folder =
        space.fill("frames", IntStream.range(100, 205).mapToObj(i -> "frame-" + i).toList());
    browser.signIn(console);
    browser.open("files?path=" + folder);
    click("Next");
    browser.awaitText("5 items on this page");
    click("Name");
    browser.awaitRow("frame-105");
    browser.awaitNoText("frame-104");
    browser.fill("q", "FRAME");
    click("Search", "Find more");
    browser.awaitText("105 results");
    browser.inspect("files-search");

    click("Browse");
    browser.awaitRow("frame-100");
    space.files().setMode(folder, 0);
    click("Refresh");
    browser.awaitText("Permission denied");
  }

  @Test
  void sharesAFolderWhoseReaderCopiesFromItOnAPhone(LocalCluster cluster) throws IOException {
    space.fill("brand", List.of("a.txt", "b.txt", "c.txt"));
    browser.signIn(console);
    browser.open("files?path=/studio");
    click("Share brand");
    browser.fill("grantee", "bob");
    click("Add");
    browser.awaitText("Added by alice");
    browser.inspect("files-share");
    click("Close");

    try (TestConsole bob = new TestConsole(cluster, "bob")) {
      space.files().setMode(space.fill("inbox", List.of("a.txt")), 0777);
      browser.signIn(bob);
      browser.awaitText("From alice · Can view");
      browser.inspect("files-landing");
      browser.resize(390, 800);
      click("brand");
      browser.find("[aria-label='Select a.txt']").click();
      browser.press(Keys.chord(Keys.SHIFT, Keys.ARROW_DOWN));
      browser.awaitText("2 selected");
      for (String control : List.of("Upload", "New folder", "Move", "Delete", "Diagnose")) {
        assertFalse(browser.text().contains(control), control);
      }
      browser.inspect("files-phone");
      click("Copy", "All places", "studio", "inbox", "Copy here");
      browser.awaitText("The name is in use");
      browser.inspect("files-conflict");
      click("Continue");
      browser.awaitText("Copied 2 items");
      assertEquals(
          List.of("a (2).txt", "a.txt", "b.txt"),
          space.files().list("/studio/inbox").toList().stream().map(FileStatus::name).toList());
    }
  }

  private static void click(String... controls) {
    List.of(controls).forEach(browser::click);
  }

  private static List<String> links(String property) {
    String script = "return [...document.querySelectorAll('.entry a')].map((a) => a[arguments[0]])";
    List<?> values =
        (List<?>) Objects.requireNonNull(browser.driver().executeScript(script, property));
    return values.stream().map(String::valueOf).toList();
  }

  private static void drop(String name, String content) {
    String script =
        """
        const dataTransfer = new DataTransfer();
        dataTransfer.items.add(new File([arguments[1]], arguments[0]));
        document.body.dispatchEvent(new DragEvent('drop', { dataTransfer, bubbles: true }));
        """;
    browser.driver().executeScript(script, name, content);
  }

  private static boolean warnsOnLeaving() {
    String script = "return dispatchEvent(new Event('beforeunload', { cancelable: true }))";
    return Objects.equals(browser.driver().executeScript(script), false);
  }

  private static void awaitFile(Path file, String content) {
    await()
        .atMost(Duration.ofSeconds(60))
        .until(() -> Files.exists(file) && Files.readString(file).equals(content));
  }
}
