package io.skerry.testkit.console;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.WebDriverException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/// Headless Chromium from the PATH. Methods wait for their element, and look only in the topmost
/// dialog while one is open. Not thread-safe.
final class Browser implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Path SCREENSHOTS = Path.of("target", "screenshots");
  private static final String SCOPE =
      "const scope = [...document.querySelectorAll('body, dialog[open]')].at(-1);";

  private final ChromeDriver driver;

  Browser() {
    ChromeOptions options = new ChromeOptions().setBinary(program("chromium"));
    options.addArguments(
        "--headless",
        "--disable-gpu",
        "--disable-quic",
        "--no-first-run",
        "--disable-background-networking",
        "--disable-component-update",
        "--disable-sync",
        "--disable-dev-shm-usage",
        "--no-proxy-server",
        "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
        "--force-prefers-reduced-motion",
        "--hide-scrollbars");
    if ("root".equals(System.getProperty("user.name"))) {
      options.addArguments("--no-sandbox");
    }
    options.setCapability(ChromeOptions.LOGGING_PREFS, Map.of(LogType.BROWSER, "SEVERE"));
    // With an explicit driver, Selenium downloads nothing.
    driver =
        new ChromeDriver(
            new ChromeDriverService.Builder()
                .usingDriverExecutable(program("chromedriver"))
                .withTimeout(TIMEOUT)
                .build(),
            options);
    driver.manage().timeouts().scriptTimeout(TIMEOUT);
  }

  private static File program(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
        .map(directory -> new File(directory, name))
        .filter(File::canExecute)
        .findFirst()
        .orElseThrow(() -> new IllegalStateException(name + " is not on the PATH"));
  }

  ChromeDriver driver() {
    return driver;
  }

  /// Opens a new login link, which leads to the first page of the role.
  void signIn(TestConsole console) {
    resize(1360, 860);
    driver.get(console.console().newLoginUrl().toString());
    find(".sidebar");
  }

  /// Opens an address with a self-signed certificate, and accepts the browser's warning.
  void acceptCertificate(String url) {
    awaitCertificateWarning(url);
    find("#details-button").click();
    driver.executeScript("document.getElementById('proceed-link').click()");
    find("#app");
  }

  /// Loads a URL, for which the browser must show its warning instead of the page.
  void awaitCertificateWarning(String url) {
    driver.get("about:blank");
    driver.get(url);
    awaitText("ERR_CERT_AUTHORITY_INVALID");
  }

  /// Navigates to a page, such as `files?path=/demo`.
  void open(String page) {
    driver.executeScript("location.hash = arguments[0]", "#/" + page);
  }

  WebElement find(String selector) {
    return until(selector, () -> element("scope.querySelector(arguments[0])", selector));
  }

  /// Clicks the enabled button or link with this text or ARIA label.
  void click(String name) {
    String query =
        """
        [...scope.querySelectorAll('a, button:enabled, summary')]
          .find((it) => [it.ariaLabel, it.innerText.trim()].includes(arguments[0]))
        """;
    until(
        "control " + name,
        () -> {
          Optional<WebElement> control = element(query, name);
          control.ifPresent(WebElement::click);
          return control;
        });
  }

  /// Sets the input or select with this `name` attribute.
  void fill(String name, String value) {
    WebElement field = find("[name='" + name + "']");
    if (field.getTagName().equals("select")) {
      find("[name='%s'] option[value='%s']".formatted(name, value)).click();
    } else {
      field.clear();
      field.sendKeys(value);
    }
  }

  /// Types into the focused element.
  void press(CharSequence... keys) {
    driver.switchTo().activeElement().sendKeys(keys);
  }

  /// Returns the visible text of the whole page, including dialogs.
  String text() {
    return String.valueOf(driver.executeScript("return document.body.innerText"));
  }

  void awaitText(String text) {
    until("text " + text, () -> Optional.of(text()).filter(it -> it.contains(text)));
  }

  void awaitNoText(String text) {
    until("no text " + text, () -> Optional.of(text()).filter(it -> !it.contains(text)));
  }

  /// Waits for a table row that contains all the texts.
  WebElement awaitRow(String... texts) {
    String query =
        """
        [...scope.querySelectorAll('tr')]
          .find((row) => arguments[0].every((text) => row.innerText.includes(text)))
        """;
    return until("row " + List.of(texts), () -> element(query, List.of(texts)));
  }

  void downloadTo(Path directory) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior",
        Map.of("behavior", "allow", "downloadPath", directory.toString()));
  }

  void resize(int width, int height) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
  }

  /// Switches between the light and dark themes, even behind a dialog.
  void toggleTheme() {
    driver.executeScript("document.getElementById('theme').click()");
  }

  /// Saves the viewport as `target/screenshots/NAME.png`.
  void screenshot(String name) throws IOException {
    Files.write(
        Files.createDirectories(SCREENSHOTS).resolve(name + ".png"),
        driver.getScreenshotAs(OutputType.BYTES));
  }

  /// Saves a screenshot and checks accessibility in both themes.
  void inspect(String name) throws IOException {
    for (String suffix : List.of("", "-dark")) {
      screenshot(name + suffix);
      assertAccessible();
      toggleTheme();
    }
  }

  /// Runs axe-core's rules for WCAG 2.1 AA on the topmost dialog, or else on the page.
  void assertAccessible() throws IOException {
    if (Objects.equals(driver.executeScript("return typeof axe"), "undefined")) {
      driver.executeScript(axeSource());
    }
    String script =
        """
        const runOnly = ['wcag2a', 'wcag2aa', 'wcag21a', 'wcag21aa'];
        return axe.run(scope, { runOnly, resultTypes: ['violations'], preload: false })
          .then(({ violations }) => violations.flatMap((rule) => rule.nodes))
          .then((nodes) => nodes.map((node) => `${node.html}: ${node.failureSummary}`));
        """;
    assertEquals(List.of(), driver.executeScript(SCOPE + script));
  }

  /// Fails if the browser has logged an error other than a failed API request or connection.
  void assertNoErrors() {
    assertEquals(
        List.of(),
        driver.manage().logs().get(LogType.BROWSER).getAll().stream()
            .map(LogEntry::getMessage)
            .filter(message -> !message.matches("\\S+/api/\\S+ - Failed to load resource.*"))
            .filter(message -> !message.contains("net::ERR_"))
            .toList());
  }

  private Optional<WebElement> element(String expression, Object argument) {
    return Optional.ofNullable(
        (WebElement) driver.executeScript(SCOPE + "return " + expression, argument));
  }

  private static <T> T until(String description, Callable<Optional<T>> probe) {
    return await(description)
        .atMost(TIMEOUT)
        .pollInSameThread()
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofMillis(150))
        .dontCatchUncaughtExceptions()
        .ignoreExceptionsInstanceOf(WebDriverException.class)
        .until(probe, Optional::isPresent)
        .orElseThrow();
  }

  private static String axeSource() throws IOException {
    try (InputStream in =
        Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Override
  public void close() {
    driver.quit();
  }
}
