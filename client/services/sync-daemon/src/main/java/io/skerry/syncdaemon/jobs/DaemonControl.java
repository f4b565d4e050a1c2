package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.syncdaemon.desktop.Autostart;
import io.skerry.syncdaemon.desktop.DaemonLaunch;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/// Starts and stops the user's sync daemon in the background: through the system's [Autostart]
/// mechanism if that is available, and otherwise as a detached process.
public final class DaemonControl {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /// The result of [#start] or [#stop].
  ///
  /// @param wasRunning whether a daemon was running before the call
  /// @param autostart the description of the mechanism that the call enabled or disabled
  public record Outcome(boolean wasRunning, Optional<String> autostart) {}

  private interface Condition {
    boolean holds() throws IOException;
  }

  private final JobStore store;
  private final DaemonLaunch launch;
  private final Autostart autostart;

  /// @param user also the environment of the daemon
  /// @param distribution the installation directory, which contains the launcher in `bin`
  public DaemonControl(ProcessEnvironment user, Optional<Path> distribution) {
    this(user, distribution, Path.of(System.getProperty("java.home")));
  }

  DaemonControl(ProcessEnvironment user, Optional<Path> distribution, Path javaHome) {
    store = JobStore.of(user);
    launch = new DaemonLaunch(user, distribution, javaHome, store.root());
    autostart = Autostart.of(launch);
  }

  /// Returns whether a daemon runs the user's jobs, however it was started.
  public boolean isRunning() throws IOException {
    return store.isDaemonRunning();
  }

  /// Starts the daemon unless it is running, and waits up to a minute until it runs.
  public Outcome start() throws IOException {
    if (isRunning()) {
      return new Outcome(true, Optional.empty());
    }
    store.createDirectories();
    if (autostart.enable()) {
      if (!await(this::isRunning)) {
        throw new IOException("the sync daemon did not start; see: " + autostart.log());
      }
      return new Outcome(false, Optional.of(autostart.description()));
    }
    Process daemon = launch.startDetached();
    if (!await(() -> isRunning() || !daemon.isAlive()) || !isRunning()) {
      daemon.destroy();
      throw new IOException("the sync daemon did not start; see " + launch.log());
    }
    return new Outcome(false, Optional.empty());
  }

  /// Stops the daemon, however it was started, and keeps the system from starting it again.
  public Outcome stop() throws IOException {
    boolean wasRunning = isRunning();
    boolean disabled = autostart.disable();
    try {
      if (!await(this::requestStop)) {
        throw new IOException("the sync daemon for " + store.root() + " has not stopped");
      }
    } finally {
      Files.deleteIfExists(store.stopRequest());
    }
    return new Outcome(
        wasRunning, disabled ? Optional.of(autostart.description()) : Optional.empty());
  }

  /// Returns whether the daemon has stopped. One that is just starting discards the request.
  private boolean requestStop() throws IOException {
    if (!isRunning()) {
      return true;
    }
    if (!Files.exists(store.stopRequest())) {
      Files.write(store.stopRequest(), new byte[0]);
    }
    return false;
  }

  private static boolean await(Condition condition) throws IOException {
    long start = System.nanoTime();
    while (!condition.holds()) {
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
