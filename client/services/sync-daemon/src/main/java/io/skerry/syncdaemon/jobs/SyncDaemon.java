package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ProcessEnvironment;
import io.skerry.syncdaemon.desktop.DaemonLaunch;
import java.io.Closeable;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// Runs the jobs of one user, and follows changes to their definitions. One thread runs the daemon;
/// any thread may call [#samples].
public final class SyncDaemon implements Closeable {
  /// For file systems that deliver no events.
  private static final long RELOAD_SECONDS = 10;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private static final long MAX_OUTPUT_BYTES = 1 << 20;

  private final ProcessEnvironment user;
  private final JobOutput output;
  private final JobStore store;
  private final Closeable lock;
  private final Alerts alerts;
  private final Map<Job, JobRunner> runners = new ConcurrentHashMap<>();
  private List<String> errors = List.of();

  private SyncDaemon(ProcessEnvironment user, JobOutput output) throws IOException {
    this.user = user;
    this.output = output;
    store = JobStore.of(user);
    lock = store.lockDaemon();
    alerts = new Alerts(store.announced(), System::nanoTime);
  }

  /// Becomes the user's daemon until [#close].
  ///
  /// @throws IOException if another daemon is running
  public static SyncDaemon open(ProcessEnvironment user, JobOutput output) throws IOException {
    return new SyncDaemon(user, output);
  }

  /// Runs the jobs until the calling thread is interrupted or a process calls [DaemonControl#stop],
  /// and then waits for them to stop.
  ///
  /// @throws InterruptedException if that wait is interrupted
  public void run() throws IOException, InterruptedException {
    Files.deleteIfExists(store.stopRequest());
    output.note("running the sync jobs in " + store.root());
    Thread notifications =
        Thread.ofPlatform().daemon().name("sync-notify").start(new AlertSender(user, alerts));
    try {
      watch();
    } finally {
      output.note("stopping");
      notifications.interrupt();
      runners.values().forEach(JobRunner::stop);
      long deadline = System.nanoTime() + STOP_TIMEOUT.toNanos();
      for (JobRunner runner : runners.values()) {
        if (!runner.awaitStopped(Duration.ofNanos(deadline - System.nanoTime()))) {
          output.error(runner.sample().name() + " did not stop in time");
        }
      }
      boolean _ = notifications.join(STOP_TIMEOUT);
    }
  }

  /// Returns the current values of each job, for [JobMetrics#bind].
  public List<JobMetrics.Sample> samples() {
    return runners.values().stream().map(JobRunner::sample).toList();
  }

  private void watch() throws IOException {
    try (WatchService events = store.root().getFileSystem().newWatchService()) {
      store
          .definitions()
          .register(
              events, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
      store.root().register(events, StandardWatchEventKinds.ENTRY_CREATE);
      while (!Files.exists(store.stopRequest())) {
        reload();
        limitOutput();
        WatchKey key = events.poll(RELOAD_SECONDS, TimeUnit.SECONDS);
        if (key != null) {
          key.pollEvents();
          key.reset();
        }
      }
    } catch (InterruptedException e) {
      // A signal has asked the daemon to stop.
    }
  }

  /// Nothing else rotates the file to which a background daemon's output is appended.
  private void limitOutput() {
    File log = store.root().resolve(DaemonLaunch.LOG).toFile();
    if (log.length() > MAX_OUTPUT_BYTES) {
      try {
        new FileOutputStream(log).close();
      } catch (IOException e) {
        // The next reload tries again.
      }
    }
  }

  private void reload() throws IOException {
    List<String> found = new ArrayList<>();
    List<Job> jobs = store.list(found::add);
    found.stream().filter(error -> !errors.contains(error)).forEach(output::error);
    errors = found;
    runners.forEach((job, runner) -> {
      if (!jobs.contains(job)) {
        runners.remove(job);
        runner.stop();
      }
    });
    alerts.retain(jobs);
    for (Job job : jobs) {
      if (!runners.containsKey(job)) {
        JobRunner runner = new JobRunner(user, job, output, alerts);
        runners.put(job, runner);
        runner.start();
      }
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
