package io.skerry.testkit.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.testkit.cluster.LocalCluster;
import io.skerry.testkit.cluster.SharedCluster;
import io.skerry.testkit.support.CliRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.ObjectMapper;

/// Runs the daemon as a process, with a script in place of `notify-send`.
@Tag("e2e")
@ExtendWith(SharedCluster.class)
class NotificationsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private final String user = "u" + UUID.randomUUID().toString().substring(0, 8);
  private final String root = "/" + user;
  private final Path home;
  private final CliRun admin;
  private final CliRun cli;
  private final String jobId;
  private final List<Process> daemons = new ArrayList<>();

  NotificationsTest(LocalCluster cluster, @TempDir Path home) throws IOException {
    this.home = home;
    admin = CliRun.of(cluster, home.resolve("admin"), List.of("admin"));
    cli = new CliRun(home);
    admin.succeed("user", "create", user);
    admin.succeed("namespace", "create", user, "--owner", user);
    cli.succeed("join", admin.succeed("token", "create", "user", user));
    for (String name : List.of("1", "2", "3")) {
      write("a/" + name, name);
    }
    cli.succeed("sync", "a", root + "/a");
    String added = cli.succeed("sync", "add", "a", root + "/a", "--json");
    jobId = new ObjectMapper().readTree(added).get("id").asString();
  }

  @AfterEach
  void stopDaemons() throws InterruptedException {
    for (Process daemon : daemons) {
      daemon.descendants().forEach(ProcessHandle::destroyForcibly);
      daemon.destroyForcibly().waitFor();
    }
    admin.run(List.of("sync", "remove", "--id", jobId)); // a revocation has already done that
  }

  private Path write(String name, String text) throws IOException {
    Path file = home.resolve(name);
    Files.createDirectories(file.getParent());
    return Files.writeString(file, text);
  }

  /// @param then what the notifier does after it has recorded a notification as one line
  private void startDaemon(String then) throws IOException {
    Path script = write("bin/notify-send", "#!/bin/sh\nset -f\necho $3 $4 >>$HOME/shown\n" + then);
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    List<String> command = cli.processCommand();
    command.addAll(List.of("sync", "daemon"));
    ProcessBuilder daemon = new ProcessBuilder(command).redirectErrorStream(true);
    daemon.environment().keySet().removeIf(name -> name.matches("(XDG|SKERRY)_.*"));
    daemon.environment().put("PATH", script.getParent() + ":/usr/bin:/bin");
    daemons.add(daemon.redirectOutput(home.resolve("log").toFile()).start());
  }

  private void stopDaemon() throws InterruptedException {
    cli.succeed("sync", "stop");
    assertTrue(daemons.getLast().waitFor(TIMEOUT));
    assertEquals(0, daemons.getLast().exitValue());
  }

  private List<String> shown() throws IOException {
    Path file = home.resolve("shown");
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  /// Waits for a notification, and checks that it is the latest and has this number.
  private void awaitShown(int number, String pattern) throws IOException {
    eventually(() -> shown().stream().anyMatch(line -> line.matches(pattern)));
    List<String> lines = shown();
    assertTrue(lines.size() == number && lines.getLast().matches(pattern), lines::toString);
  }

  private static void eventually(Callable<Boolean> condition) {
    Awaitility.await().atMost(TIMEOUT).until(condition);
  }

  private void createConflict(String name) throws IOException {
    write("a/" + name, "local");
    cli.succeed("put", write("remote", "remote").toString(), root + "/a/" + name);
  }

  @Test
  void announcesEachConditionOnceWithItsRemedy() throws Exception {
    createConflict("-u <b>");
    createConflict("plan");
    startDaemon("");
    String folder = Pattern.quote(home.resolve("a").toString());
    awaitShown(
        1,
        "Skerry: conflict in a -u &lt;b&gt; \\(and 1 more\\) Run: skerry sync conflicts " + folder);

    stopDaemon();
    try (Stream<Path> files = Files.list(home.resolve("a"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.delete(file);
      }
    }
    startDaemon("");
    awaitShown(
        2,
        "Skerry: deletions or rewrites in a await .* Run: skerry sync confirm --restore "
            + folder
            + " .*");

    stopDaemon();
    startDaemon("");
    cli.succeed("touch", root + "/a/new");
    eventually(() -> Files.exists(home.resolve("a/new")));
    admin.succeed("user", "revoke", user);
    awaitShown(3, "Skerry: the login of " + user + " .* revoked.* Run: skerry login .*");
  }

  @Test
  void hangingNotifierDelaysNeitherSyncNorStop() throws Exception {
    createConflict("plan");
    startDaemon("echo $$ >$HOME/next; mv $HOME/next $HOME/pid; exec sleep 600");
    eventually(() -> Files.exists(home.resolve("pid")));
    ProcessHandle notifier =
        ProcessHandle.of(Long.parseLong(Files.readString(home.resolve("pid")).strip()))
            .orElseThrow();
    cli.succeed("touch", root + "/a/new");
    eventually(() -> Files.exists(home.resolve("a/new")));
    assertTrue(notifier.isAlive());
    stopDaemon();
  }
}
