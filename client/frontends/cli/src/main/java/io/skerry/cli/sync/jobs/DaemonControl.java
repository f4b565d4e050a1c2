package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CommandContext;
import io.skerry.cli.shell.CommandException;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.config.ProtectedPaths;
import java.io.File;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/// Starts and stops the user's sync daemon in the background: through the systemd user unit if that
/// would run the same jobs, and otherwise as a process in a session of its own.
record DaemonControl(CommandContext context, JobStore store) {
  private static final String UNIT = "skerry-sync.service";

  /// The installation directory that the unit file of the distribution refers to.
  private static final Path UNIT_HOME = Path.of("/opt/skerry");

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// Starts the daemon, waits until it runs, and tells the user what happens after a reboot.
  void start() throws IOException {
    store.createDirectories();
    Optional<String> unit = unit();
    if (unit.isPresent() && systemctl("enable", "--now", unit.get()).isPresent()) {
      if (!await(store.daemonPid()::isAlive)) {
        throw CommandException.of(
            "the sync daemon did not start; see: journalctl --user -u " + UNIT);
      }
      note("started the sync daemon as the systemd user unit " + UNIT);
      note(
          "after a reboot it starts again when you log in; to start it at boot, run:"
              + " loginctl enable-linger");
    } else {
      startDetached();
      note("started the sync daemon in the background");
      note("it will not come back after a reboot; then run: " + context.command() + " sync start");
    }
    note("to stop it, run: " + context.command() + " sync stop");
  }

  private void startDetached() throws IOException {
    Path log = store.root().resolve("daemon.log");
    String launcher = context.distributionOrFail().resolve("bin/skerry").toString();
    ProcessBuilder builder = process(List.of("setsid", launcher, "sync", "daemon"));
    builder
        .environment()
        .put("XDG_STATE_HOME", String.valueOf(context.stateDirectory().getParent()));
    Process daemon = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!await(() -> store.daemonPid().isAlive() || !daemon.isAlive())
        || !store.isDaemonRunning()) {
      daemon.destroy();
      throw CommandException.of("the sync daemon did not start; see " + log);
    }
  }

  /// Stops the daemon, however it was started, and keeps systemd from starting it again.
  void stop() throws IOException {
    Optional<ProcessHandle> daemon = store.daemonPid().pid().flatMap(ProcessHandle::of);
    if (unit().isPresent()
        && systemctl("is-enabled", UNIT).isPresent()
        && systemctl("disable", "--now", UNIT).isPresent()) {
      note("disabled the systemd user unit " + UNIT);
    }
    if (store.isDaemonRunning()) {
      daemon.ifPresent(ProcessHandle::destroy);
    }
    if (!await(() -> !store.daemonPid().isAlive()) || store.isDaemonRunning()) {
      throw CommandException.of("the sync daemon for " + store.root() + " has not stopped");
    }
    note(daemon.isPresent() ? "stopped the sync daemon" : "the sync daemon is not running");
  }

  /// Returns the name or file of the unit, if systemd can run it with this state directory.
  private Optional<String> unit() throws IOException {
    Map<String, String> variables = new HashMap<>();
    for (String line : systemctl("show-environment").orElse("").lines().toList()) {
      String[] parts = line.split("=", 2);
      variables.put(parts[0], parts[parts.length - 1]);
    }
    Path home = Path.of(variables.getOrDefault("HOME", "/"));
    Path state = new ProcessEnvironment(variables, home, home).stateDirectory();
    if (variables.isEmpty() || !state.equals(context.stateDirectory())) {
      return Optional.empty();
    }
    if (systemctl("cat", UNIT).isPresent()) {
      return Optional.of(UNIT);
    }
    Path file = UNIT_HOME.resolve("systemd/user").resolve(UNIT);
    return context
        .distribution()
        .filter(own -> own.equals(ProtectedPaths.realPath(UNIT_HOME)) && Files.exists(file))
        .map(_ -> file.toString());
  }

  /// Returns the output, or empty if the command fails, times out or is not installed.
  private Optional<String> systemctl(String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("timeout", Long.toString(TIMEOUT.toSeconds()), "systemctl", "--user"));
    command.addAll(List.of(arguments));
    Process process = process(command).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    try (var out = process.getInputStream()) {
      String text = new String(out.readAllBytes(), StandardCharsets.UTF_8);
      return process.onExit().join().exitValue() == 0 ? Optional.of(text) : Optional.empty();
    }
  }

  /// Runs in the root directory, so that the daemon keeps no file system busy.
  private ProcessBuilder process(List<String> command) {
    ProcessBuilder builder =
        new ProcessBuilder(command).directory(new File("/")).redirectInput(new File("/dev/null"));
    builder.environment().clear();
    builder.environment().putAll(context.environment());
    return builder;
  }

  private static boolean await(BooleanSupplier condition) throws InterruptedIOException {
    long start = System.nanoTime();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - start >= TIMEOUT.toNanos()) {
        return false;
      }
      try {
        Thread.sleep(POLL_INTERVAL);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
    return true;
  }

  private void note(String text) {
    context.terminal().note(text);
  }
}
