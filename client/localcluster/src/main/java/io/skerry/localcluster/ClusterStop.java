package io.skerry.localcluster;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/// Stops servers concurrently with SIGTERM, escalating to SIGKILL after a timeout.
public final class ClusterStop {
  private static final Duration POLITE = Duration.ofSeconds(20);
  private static final Duration FORCED = Duration.ofSeconds(30);

  private ClusterStop() {}

  /// Stops the servers and returns the names of those that had to be killed.
  public static List<String> stop(List<ServerProcess> processes) throws IOException {
    return stop(processes, POLITE);
  }

  /// Stops the servers, killing any still running after `timeout`, and returns the names of those
  /// killed.
  public static List<String> stop(List<ServerProcess> processes, Duration timeout)
      throws IOException {
    List<ServerProcess> living = processes.stream().filter(ServerProcess::alive).toList();
    for (ServerProcess process : living) {
      process.signal("TERM");
      // A paused process cannot handle SIGTERM.
      process.signal("CONT");
    }
    List<ServerProcess> stubborn = wait(living, timeout);
    kill(stubborn);
    for (ServerProcess process : processes) {
      process.pidFile().delete();
    }
    return stubborn.stream().map(process -> process.node().name()).toList();
  }

  /// Sends SIGKILL and waits until the processes have exited.
  ///
  /// @throws LocalClusterException if one still runs after 30 seconds
  public static void kill(List<ServerProcess> processes) throws IOException {
    for (ServerProcess process : processes) {
      process.signal("KILL");
    }
    if (!wait(processes, FORCED).isEmpty()) {
      throw LocalClusterException.of("killed servers did not exit in time");
    }
  }

  private static List<ServerProcess> wait(List<ServerProcess> processes, Duration atMost) {
    List<ServerProcess> left = new ArrayList<>(processes);
    long end = System.nanoTime() + atMost.toNanos();
    while (!left.isEmpty() && System.nanoTime() - end < 0) {
      LockSupport.parkNanos(10_000_000);
      left.removeIf(process -> !process.alive());
    }
    return left;
  }
}
