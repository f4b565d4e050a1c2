package io.skerry.localcluster;

import io.skerry.client.config.ConfigurationException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Polls a condition until it holds or a deadline passes.
public final class Deadline {
  /// The condition to poll. Exceptions other than cluster and configuration errors count as false.
  public interface Condition {
    boolean holds() throws Exception;
  }

  private static final long PAUSE_NANOS = 50_000_000;

  private final long end;
  private final String what;

  public Deadline(Duration atMost, String what) {
    this.end = System.nanoTime() + atMost.toNanos();
    this.what = what;
  }

  /// Waits until the condition holds.
  ///
  /// @param abortCheck runs before each poll and throws if the condition can no longer be met
  /// @throws LocalClusterException on timeout or interrupt
  public void await(Condition condition, Runnable alive) {
    String last = "";
    while (true) {
      alive.run();
      try {
        if (condition.holds()) {
          return;
        }
      } catch (LocalClusterException | ConfigurationException e) {
        throw e;
      } catch (Exception e) {
        last = "; last error: " + e.getMessage();
      }
      if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
        throw LocalClusterException.of("timed out waiting for " + what + last);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
