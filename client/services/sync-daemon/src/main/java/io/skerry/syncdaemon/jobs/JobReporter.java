package io.skerry.syncdaemon.jobs;

import io.skerry.client.IdentityRenewer;
import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.error.SkerryException;
import io.skerry.client.spi.FailureText;
import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.proto.types.ErrorCode;
import io.skerry.sync.SyncStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Maintains the cluster's record of one job. Each report has its own connection, so that it also
/// works for a job that cannot start. Thread-safe.
final class JobReporter {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  static final Duration INTERVAL = Duration.ofMinutes(2);
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(1_000, 30_000);

  private final ProcessEnvironment user;
  private final JobStore store;
  private final Job job;
  private final Semaphore changes = new Semaphore(0);
  private List<String> lastWarnings = List.of();

  JobReporter(ProcessEnvironment user, Job job) {
    this.user = user;
    this.job = job;
    store = JobStore.of(user);
  }

  private Skerry connect() {
    return Skerry.connect(job.selection().config(user).withCallTimeout(TIMEOUT));
  }

  /// Sends the current status, unless the job's definition has changed.
  void report(Supplier<SyncStatus> status) throws IOException {
    try (var _ = store.lockReport(job.name());
        Skerry client = connect()) {
      if (store.isCurrent(job)) {
        client.cluster().syncJobs().report(job.toReport(status.get()));
      }
    }
  }

  /// Removes the record, if there is one.
  void remove() throws IOException {
    try (var _ = store.lockReport(job.name());
        Skerry client = connect()) {
      client.cluster().syncJobs().remove(job.id());
    } catch (SkerryException e) {
      if (e.errorCode() != ErrorCode.NOT_FOUND) {
        throw e;
      }
    }
  }

  /// Makes [#run] report early, or notice that it is stopped.
  void wake() {
    changes.release();
  }

  /// Reports periodically and after [#wake], less promptly the more often that is called. Also
  /// renews the certificate, which a paused or failed job must not let expire either.
  ///
  /// @param warnings receives each new failure, except an unreachable cluster
  void run(Supplier<SyncStatus> status, CountDownLatch stopped, Consumer<String> warnings) {
    int repeats = 0;
    try {
      while (stopped.getCount() > 0) {
        boolean failing =
            status.get().state() != SyncStatus.State.OFFLINE && !contactCluster(status, warnings);
        boolean _ = stopped.await(BACKOFF.after(repeats).toMillis(), TimeUnit.MILLISECONDS);
        boolean frequent = failing || changes.availablePermits() > 0;
        repeats = frequent ? repeats + 1 : 0;
        boolean _ = changes.tryAcquire(failing ? 0 : INTERVAL.toSeconds(), TimeUnit.SECONDS);
        changes.drainPermits();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean contactCluster(Supplier<SyncStatus> status, Consumer<String> warnings) {
    List<String> found = new ArrayList<>();
    boolean reported = false;
    try {
      report(status);
      reported = true;
    } catch (IOException | RuntimeException e) {
      if (e instanceof SkerryException failure && failure.errorCode() == ErrorCode.UNAVAILABLE) {
        return false;
      }
      found.add("cannot report to the cluster: " + FailureText.describe(e));
    }
    try {
      IdentityRenewer.renewIfDue(job.selection().config(user));
    } catch (IOException | RuntimeException e) {
      found.add("cannot renew the certificate: " + FailureText.describe(e));
    }
    found.stream().filter(warning -> !lastWarnings.contains(warning)).forEach(warnings);
    lastWarnings = found;
    return reported;
  }
}
