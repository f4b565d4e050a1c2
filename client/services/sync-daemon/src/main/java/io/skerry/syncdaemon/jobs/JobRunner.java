package io.skerry.syncdaemon.jobs;

import io.skerry.client.Skerry;
import io.skerry.client.config.ProcessEnvironment;
import io.skerry.client.spi.FailureText;
import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.sync.Conflict;
import io.skerry.sync.SyncReport;
import io.skerry.sync.SyncStatus;
import io.skerry.sync.folder.FolderSync;
import io.skerry.syncdaemon.folder.ContinuousSync;
import io.skerry.syncdaemon.folder.SyncText;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Runs one definition of a job in the daemon, and records its status and log. Thread-safe.
///
/// After a failure it reopens the folder and the connection, because the disk may have been mounted
/// again or the credentials replaced.
final class JobRunner implements ContinuousSync.Listener {
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(1_000, 15_000);

  /// Keeps a large pass from displacing the rest of the log.
  private static final int LOGGED_CHANGES_PER_PASS = 200;

  private final ProcessEnvironment user;
  private final JobOutput output;
  private final JobStore store;
  private final Job job;
  private final JobReporter reporter;
  private final Alerts alerts;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final Thread thread = Thread.ofPlatform().daemon().name("sync-job").unstarted(this::run);
  private volatile @Nullable ContinuousSync sync;
  private volatile SyncStatus status;
  private int failures;
  private List<String> problems = List.of();
  private long changes;
  private long uploadedBytes;
  private long downloadedBytes;

  JobRunner(ProcessEnvironment user, Job job, JobOutput output, Alerts alerts) {
    this.alerts = alerts;
    this.user = user;
    this.output = output;
    this.job = job;
    store = JobStore.of(user);
    reporter = new JobReporter(user, job);
    status = store.status(job).withState(SyncStatus.State.STARTING, "");
  }

  void start() {
    thread.start();
    Thread.ofPlatform()
        .daemon()
        .name("sync-report")
        .start(() -> reporter.run(() -> status, stopped, this::notice));
  }

  /// Does not wait for the job to stop.
  void stop() {
    stopped.countDown();
    reporter.wake();
    ContinuousSync running = sync;
    if (running != null) {
      running.stop();
    }
  }

  boolean awaitStopped(Duration timeout) throws InterruptedException {
    return thread.join(timeout);
  }

  synchronized JobMetrics.Sample sample() {
    return new JobMetrics.Sample(job.name(), job.paused(), status, uploadedBytes, downloadedBytes);
  }

  private void run() {
    try {
      while (!job.paused() && stopped.getCount() > 0) {
        try (var _ = store.lockRun(job.name())) {
          if (store.isCurrent(job)) {
            attempt();
          }
        } catch (IOException e) {
          printError(e);
        }
        boolean _ = stopped.await(nextBackoffSeconds(), TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized long nextBackoffSeconds() {
    return BACKOFF.after(failures++).toSeconds();
  }

  private void attempt() {
    if (status.state() == SyncStatus.State.STARTING) {
      log("info", "synchronizing " + job.settings().folder() + " with " + job.settings().path());
      status(status);
    }
    var folder = new ContinuousSync.Folder(job.settings(), Set.of(FolderSync.Flag.EXISTING), user);
    try (Skerry client = Skerry.connect(job.selection().config(user));
        ContinuousSync opened = new ContinuousSync(client, folder, job.every(), this)) {
      sync = opened;
      if (stopped.getCount() > 0) {
        opened.run();
      }
    } catch (IOException | RuntimeException | Error e) {
      failed(e);
      status(status.withState(SyncStatus.State.FAILED, FailureText.describe(e)));
    }
    sync = null;
    if (stopped.getCount() == 0) {
      log("info", "stopped");
    }
  }

  @Override
  public synchronized void status(SyncStatus next) {
    SyncStatus before = status;
    status =
        new SyncStatus(
            next.state(),
            next.lastSuccess().or(before::lastSuccess),
            next.pendingFiles(),
            next.pendingBytes(),
            next.errors(),
            next.conflicts(),
            next.message());
    boolean entered = next.state() != before.state();
    if (next.state() == SyncStatus.State.FAILED) {
      if (entered || !next.message().equals(before.message())) {
        log("error", next.message());
      }
    } else if (entered && next.state() == SyncStatus.State.OFFLINE) {
      log("warning", "offline, will retry: " + next.message());
    } else if (entered
        && Set.of(SyncStatus.State.OFFLINE, SyncStatus.State.FAILED).contains(before.state())) {
      log("info", "synchronizing again");
    }
    try {
      store.writeStatus(job, status);
    } catch (IOException e) {
      printError(e);
    }
    if (entered || next.errors() != before.errors() || next.conflicts() != before.conflicts()) {
      reporter.wake();
    }
  }

  @Override
  public synchronized void passed(SyncReport report) {
    alerts.passed(job, report.problems());
    failures = 0;
    uploadedBytes += report.uploaded().bytes();
    downloadedBytes += report.downloaded().bytes();
    if (changes > LOGGED_CHANGES_PER_PASS) {
      append("info", (changes - LOGGED_CHANGES_PER_PASS) + " more changes are not listed");
    }
    if (changes > 0) {
      log("info", SyncText.summary(report));
    }
    changes = 0;
    Set<String> known = Set.copyOf(problems);
    problems = SyncText.problems(report.problems(), job.settings().folder());
    problems.stream().filter(line -> !known.contains(line)).forEach(line -> log("warning", line));
  }

  @Override
  public synchronized void changed(Change change) {
    if (++changes <= LOGGED_CHANGES_PER_PASS) {
      append("info", SyncText.change(change));
    }
  }

  @Override
  public void conflict(Conflict conflict) {
    log("warning", SyncText.conflict(conflict));
  }

  @Override
  public void unresolved(List<Conflict> conflicts) {
    alerts.unresolved(job, conflicts);
  }

  @Override
  public void failed(Throwable failure) {
    if (stopped.getCount() > 0) {
      alerts.failed(job, failure);
    }
  }

  @Override
  public void notice(String message) {
    log("warning", message);
  }

  private void log(String level, String message) {
    output.note(job.name() + ": " + message);
    append(level, message);
  }

  private synchronized void append(String level, String message) {
    try {
      store.log(job.name()).append(level, message);
    } catch (IOException e) {
      printError(e);
    }
  }

  private void printError(IOException failure) {
    output.error(job.name() + ": " + FailureText.describe(failure));
  }
}
