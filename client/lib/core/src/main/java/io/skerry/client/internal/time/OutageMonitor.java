package io.skerry.client.internal.time;

import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Tracks the calls that outlast the call timeout because the client retries indefinitely, and logs
/// the start and end of each outage once. Thread-safe.
public final class OutageMonitor {
  private final Duration callTimeout;
  private final Optional<Consumer<String>> log;
  private final Map<Servers, Integer> overdueCalls = new EnumMap<>(Servers.class);

  /// What a call waits for.
  public enum Servers {
    METADATA("metadata servers"),
    STORAGE("storage nodes");

    private final String label;

    Servers(String label) {
      this.label = label;
    }
  }

  /// @param log present if the client retries indefinitely
  public OutageMonitor(Duration callTimeout, Optional<Consumer<String>> log) {
    this.callTimeout = callTimeout;
    this.log = log;
  }

  /// Returns whether calls retry indefinitely.
  public boolean isHard() {
    return log.isPresent();
  }

  /// Returns whether any call has been retrying for longer than the call timeout.
  public synchronized boolean hasOverdueCalls() {
    return overdueCalls.values().stream().anyMatch(count -> count > 0);
  }

  /// Starts timing a call.
  public Wait begin(Servers servers) {
    return new Wait(servers);
  }

  private synchronized void addOverdue(Servers servers, String reason) {
    if (overdueCalls.merge(servers, 1, Integer::sum) == 1) {
      log.orElseThrow().accept(servers.label + " not responding, still trying (" + reason + ')');
    }
  }

  private synchronized void removeOverdue(Servers servers, boolean responded) {
    if (overdueCalls.merge(servers, -1, Integer::sum) == 0 && responded) {
      log.orElseThrow().accept(servers.label + " OK");
    }
  }

  /// The retries of one call. Not thread-safe.
  public final class Wait implements AutoCloseable {
    private final Servers servers;
    private final long startNanos = System.nanoTime();
    private boolean overdue;
    private boolean responded;

    private Wait(Servers servers) {
      this.servers = servers;
    }

    /// Records a failed attempt that will be retried.
    public void onRetry(String reason) {
      if (isHard() && !overdue && System.nanoTime() - startNanos >= callTimeout.toNanos()) {
        overdue = true;
        addOverdue(servers, reason);
      }
    }

    /// Records that the call ends with a response, rather than by cancellation.
    public void onResponse() {
      responded = true;
    }

    @Override
    public void close() {
      if (overdue) {
        removeOverdue(servers, responded);
      }
    }
  }
}
