package io.skerry.localcluster;

import io.skerry.provision.ProvisionException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Stops servers concurrently with SIGTERM, escalating to SIGKILL after a timeout.
public final class ClusterStop {
  private static final Duration GRACEFUL_TIMEOUT = Duration.ofSeconds(20);
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(30);

  private ClusterStop() {}

  /// Stops the servers and returns the names of those that had to be killed.
  public static List<String> stop(List<ServerProcess> processes) throws IOException {
    return stop(processes, GRACEFUL_TIMEOUT);
  }

  /// Stops the servers, killing any still running after `timeout`, and returns the names of those
  /// killed.
  public static List<String> stop(List<ServerProcess> processes, Duration timeout)
      throws IOException {
    List<ServerProcess> running = processes.stream().filter(ServerProcess::isAlive).toList();
    for (ServerProcess process : running) {
      process.signal("TERM");
      // A paused process cannot handle SIGTERM.
      process.signal("CONT");
    }
    List<ServerProcess> unresponsive = awaitExit(running, timeout);
    kill(unresponsive);
    for (ServerProcess process : processes) {
      process.pidFile().delete();
    }
    return unresponsive.stream().map(process -> process.node().name()).toList();
  }

  /// Sends SIGKILL and waits until the processes have exited.
  ///
  /// @throws ProvisionException if one still runs after 30 seconds
  public static void kill(List<ServerProcess> processes) throws IOException {
    for (ServerProcess process : processes) {
      process.signal("KILL");
    }
    if (!awaitExit(processes, KILL_TIMEOUT).isEmpty()) {
      throw ProvisionException.of("killed servers did not exit in time");
    }
  }

  private static List<ServerProcess> awaitExit(List<ServerProcess> processes, Duration timeout) {
    List<ServerProcess> remaining = new ArrayList<>(processes);
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!remaining.isEmpty() && System.nanoTime() - deadline < 0) {
      LockSupport.parkNanos(10_000_000);
      remaining.removeIf(process -> !process.isAlive());
    }
    return remaining;
  }
}
