package io.skerry.syncdaemon.jobs;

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
public final class DaemonControl {
  /// The name of the systemd user unit.
  public static final String UNIT = "skerry-sync.service";

  /// The installation directory that the unit file of the distribution refers to.
  private static final Path UNIT_HOME = Path.of("/opt/skerry");

  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// The result of [#start].
  public enum Started {
    ALREADY_RUNNING,
    /// The unit is enabled, so the daemon starts again at each login.
    SYSTEMD,
    /// The daemon outlives the terminal, but not a reboot.
    DETACHED
  }

  /// The result of [#stop].
  public record Stopped(boolean wasRunning, boolean disabledUnit) {}

  private final ProcessEnvironment user;
  private final Optional<Path> distribution;
  private final JobStore store;

  /// @param user also the environment of the daemon
  /// @param distribution the installation directory, which contains `bin/skerry`
  public DaemonControl(ProcessEnvironment user, Optional<Path> distribution) {
    this.user = user;
    this.distribution = distribution;
    store = JobStore.of(user);
  }

  /// Returns whether a daemon runs the user's jobs, however it was started.
  public boolean isRunning() throws IOException {
    return store.isDaemonRunning();
  }

  /// Starts the daemon unless it is running, and waits up to a minute until it runs.
  public Started start() throws IOException {
    if (isRunning()) {
      return Started.ALREADY_RUNNING;
    }
    store.createDirectories();
    Optional<String> unit = unit();
    if (unit.isEmpty() || systemctl("enable", "--now", unit.get()).isEmpty()) {
      startDetached();
      return Started.DETACHED;
    }
    if (!await(store.daemonPid()::isAlive)) {
      throw new IOException("the sync daemon did not start; see: journalctl --user -u " + UNIT);
    }
    return Started.SYSTEMD;
  }

  private void startDetached() throws IOException {
    if (distribution.isEmpty()) {
      throw new IOException(
          "cannot locate the installation directory; run this command through bin/skerry");
    }
    Path log = store.root().resolve("daemon.log");
    String launcher = distribution.get().resolve("bin/skerry").toString();
    ProcessBuilder builder = process(List.of("setsid", launcher, "sync", "daemon"));
    builder.environment().put("XDG_STATE_HOME", String.valueOf(user.stateDirectory().getParent()));
    Process daemon = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!await(() -> store.daemonPid().isAlive() || !daemon.isAlive())
        || !store.isDaemonRunning()) {
      daemon.destroy();
      throw new IOException("the sync daemon did not start; see " + log);
    }
  }

  /// Stops the daemon, however it was started, and keeps systemd from starting it again.
  public Stopped stop() throws IOException {
    Optional<ProcessHandle> daemon = store.daemonPid().pid().flatMap(ProcessHandle::of);
    boolean disabled =
        unit().isPresent()
            && systemctl("is-enabled", UNIT).isPresent()
            && systemctl("disable", "--now", UNIT).isPresent();
    if (store.isDaemonRunning()) {
      daemon.ifPresent(ProcessHandle::destroy);
    }
    if (!await(() -> !store.daemonPid().isAlive()) || store.isDaemonRunning()) {
      throw new IOException("the sync daemon for " + store.root() + " has not stopped");
    }
    return new Stopped(daemon.isPresent(), disabled);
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
    if (variables.isEmpty() || !state.equals(user.stateDirectory())) {
      return Optional.empty();
    }
    if (systemctl("cat", UNIT).isPresent()) {
      return Optional.of(UNIT);
    }
    Path file = UNIT_HOME.resolve("systemd/user").resolve(UNIT);
    return distribution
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
    builder.environment().putAll(user.environment());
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
}
