package io.skerry.provision.local;

import io.skerry.client.config.ConfigurationException;
import io.skerry.provision.ProvisionException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/// Polls a condition until it holds or a deadline passes.
public final class Deadline {
  /// The condition to poll. Exceptions other than cluster and configuration errors count as false.
  public interface Condition {
    boolean holds() throws Exception;
  }

  private static final long POLL_NANOS = 50_000_000;

  private final long deadlineNanos;
  private final String description;

  public Deadline(Duration timeout, String description) {
    this.deadlineNanos = System.nanoTime() + timeout.toNanos();
    this.description = description;
  }

  /// Waits until the condition holds.
  ///
  /// @param abortCheck runs before each poll and throws if the condition can no longer be met
  /// @throws ProvisionException on timeout or interrupt
  public void await(Condition condition, Runnable abortCheck) {
    String lastError = "";
    while (true) {
      abortCheck.run();
      try {
        if (condition.holds()) {
          return;
        }
      } catch (ProvisionException | ConfigurationException e) {
        throw e;
      } catch (Exception e) {
        lastError = "; last error: " + e.getMessage();
      }
      if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
        throw ProvisionException.of("timed out waiting for " + description + lastError);
      }
      LockSupport.parkNanos(POLL_NANOS);
    }
  }
}
