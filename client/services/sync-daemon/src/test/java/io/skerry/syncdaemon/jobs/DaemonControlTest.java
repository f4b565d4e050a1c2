package io.skerry.syncdaemon.jobs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.proto.types.OperatingSystem;
import io.skerry.proto.types.Sha256;
import io.skerry.syncdaemon.desktop.FakePrograms;
import io.skerry.syncdaemon.jobs.DaemonControl.Outcome;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPath;
import javax.xml.xpath.XPathFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Document;

/// Starts and stops the daemon as on each system, with scripts in place of the system's programs. A
/// script that creates the file `started` makes a real daemon run on a thread.
class DaemonControlTest {
  private static final JobOutput SILENT =
      new JobOutput() {
        @Override
        public void note(String line) {}

        @Override
        public void error(String line) {}
      };

  private final Path home;
  private final FakePrograms programs;

  DaemonControlTest(@TempDir Path temporary) {
    home = temporary.resolve("R&D <1>");
    programs = new FakePrograms(home);
  }

  private DaemonControl control(ProcessEnvironment user) {
    return new DaemonControl(user, Optional.of(home), home);
  }

  /// Returns what `whileRunning` does, after checking that the daemon starts and stops.
  private <T> T run(ProcessEnvironment user, Optional<String> autostart, Callable<T> whileRunning)
      throws Exception {
    FutureTask<Boolean> daemon =
        new FutureTask<>(() -> {
          Awaitility.await()
              .pollInterval(Duration.ofMillis(5))
              .atMost(Duration.ofMinutes(1))
              .until(() -> Files.deleteIfExists(home.resolve("started")));
          try (SyncDaemon opened = SyncDaemon.open(user, SILENT)) {
            opened.run();
          }
          return Files.deleteIfExists(home.resolve("running"));
        });
    Thread.ofPlatform().daemon().start(daemon);
    DaemonControl control = control(user);
    assertEquals(new Outcome(false, autostart), control.start());
    assertEquals(new Outcome(true, Optional.empty()), control.start());
    T result = whileRunning.call();
    assertEquals(new Outcome(true, autostart), control.stop());
    assertFalse(control.isRunning());
    boolean _ = daemon.get(1, TimeUnit.MINUTES);
    return result;
  }

  private void addSystemctl(Path homeOfSystemd) throws IOException {
    programs.add(
        "systemctl",
        """
        case $2 in
          show-environment) echo 'HOME=%s' ;;
          enable) echo $* >>calls; touch started ;;
          disable) echo $* >>calls ;;
        esac
        """
            .formatted(homeOfSystemd));
  }

  @Test
  void enablesAndDisablesTheUserUnit() throws Exception {
    addSystemctl(home);
    var unit = Optional.of("the systemd user unit skerry-sync.service");
    run(programs.user(OperatingSystem.LINUX), unit, () -> true);
    assertEquals(
        List.of(
            "--user enable --now skerry-sync.service", "--user disable --now skerry-sync.service"),
        Files.readAllLines(home.resolve("calls")));
  }

  @Test
  void avoidsAUnitThatWouldRunOtherJobsAndReportsAFailedStart() throws IOException {
    addSystemctl(Path.of("/home/other"));
    programs.add("skerry", "exit 1");
    DaemonControl control = control(programs.user(OperatingSystem.LINUX));
    String failure = String.valueOf(assertThrows(IOException.class, control::start).getMessage());
    assertTrue(failure.contains("daemon.log"), failure);
    assertEquals(List.of("sync", "daemon"), programs.arguments("skerry"));
    assertFalse(Files.exists(home.resolve("calls")));
    assertFalse(control.isRunning());
  }

  @Test
  void installsAndRemovesALaunchAgent() throws Exception {
    programs.add("id", "echo 501");
    programs.add("launchctl", "[ $1 = bootstrap ] && test -e \"$3\" && touch started");
    Path file = home.resolve("Library/LaunchAgents/io.skerry.sync.plist");
    var user =
        programs.user(OperatingSystem.MACOS).with("SKERRY_TOKEN", "x").with("XDG_CACHE_HOME", "/c");
    Document plist =
        run(
            user,
            Optional.of("the launchd agent io.skerry.sync"),
            () -> DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile()));
    XPath query = XPathFactory.newInstance().newXPath();
    assertEquals(home + "/bin/skerrysyncdaemon", query.evaluate("//array", plist));
    assertEquals("SKERRY_JAVA" + home + "XDG_CACHE_HOME/c", query.evaluate("//dict/dict", plist));
    assertFalse(Files.exists(file));
    List<String> calls = programs.arguments("launchctl");
    assertEquals(
        List.of("bootstrap", "gui/501", file.toString(), "bootout", "gui/501/io.skerry.sync"),
        calls.subList(calls.size() - 5, calls.size()));
  }

  @Test
  void otherJobsDoNotReplaceTheLaunchAgent() throws Exception {
    programs.add("launchctl", "[ $1 = bootstrap ] && touch started");
    var user = programs.user(OperatingSystem.MACOS).with("XDG_STATE_HOME", home + "/other");
    String suffix = Sha256.hex(user.stateDirectory().toString()).substring(0, 8);
    run(user, Optional.of("the launchd agent io.skerry.sync-" + suffix), () -> true);
  }

  @Test
  void addsAndRemovesAWindowsStartupApp() throws Exception {
    programs.add("reg.exe", "if [ $1 = import ]; then cp \"$2\" registry; else rm registry; fi");
    programs.add("javaw.exe", "cp \"${1#@}\" options && touch started");
    Path arguments = home.resolve("AppData/Local/skerry/state/sync/startup.args");
    String registry =
        run(
            programs.user(OperatingSystem.WINDOWS),
            Optional.of("the startup app Skerry"),
            () -> Files.readString(home.resolve("registry"), StandardCharsets.UTF_16));
    assertEquals(
        List.of(
            "Windows Registry Editor Version 5.00",
            "",
            "[HKEY_CURRENT_USER\\Software\\Microsoft\\Windows\\CurrentVersion\\Run]",
            "\"Skerry\"=\"\\\"" + home + "/bin/javaw.exe\\\" \\\"@" + arguments + "\\\"\""),
        registry.lines().toList());
    assertTrue(Files.readString(home.resolve("options")).contains("%2Fbin%2Fskerry.cmd\""));
    assertFalse(Files.exists(home.resolve("registry")) || Files.exists(arguments));
  }

  @ParameterizedTest
  @CsvSource({
    "LINUX, systemctl, skerry",
    "MACOS, launchctl, skerry",
    "WINDOWS, reg.exe, skerry.cmd"
  })
  void runsDetachedIfTheSystemRefuses(OperatingSystem system, String program, String launcher)
      throws Exception {
    programs.add(program, "exit 1");
    programs.add(launcher, "touch running started; while [ -e running ]; do sleep 0.05; done");
    run(programs.user(system), Optional.empty(), () -> true);
    assertEquals(List.of("sync", "daemon"), programs.arguments(launcher));
    assertFalse(Files.exists(home.resolve("Library/LaunchAgents/io.skerry.sync.plist")));
  }

  @Test
  void stopWithoutADaemonCreatesNothing() throws IOException {
    DaemonControl control = control(programs.user(OperatingSystem.MACOS));
    assertEquals(new Outcome(false, Optional.empty()), control.stop());
    assertFalse(Files.exists(home));
  }
}
