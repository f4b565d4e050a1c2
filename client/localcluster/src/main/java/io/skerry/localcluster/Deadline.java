package io.skerry.localcluster;

import io.skerry.client.config.ConfigurationException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Waits for a condition of other processes, looking again and again, never longer than allowed.
public final class Deadline {
  /// Looks whether it is so.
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

  /// Returns when it is so.
  ///
  /// @param alive fails when waiting has become pointless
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
        last = "; last: " + e.getMessage();
      }
      if (System.nanoTime() - end > 0 || Thread.currentThread().isInterrupted()) {
        throw LocalClusterException.of(what + " did not happen in time" + last);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }
}
