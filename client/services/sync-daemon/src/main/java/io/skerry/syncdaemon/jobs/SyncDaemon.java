package io.skerry.syncdaemon.jobs;

import io.skerry.client.config.ProcessEnvironment;
import java.io.Closeable;
import java.io.IOException;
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

  private final ProcessEnvironment user;
  private final JobOutput output;
  private final JobStore store;
  private final Closeable lock;
  private final Map<Job, JobRunner> runners = new ConcurrentHashMap<>();
  private List<String> errors = List.of();

  private SyncDaemon(ProcessEnvironment user, JobOutput output) throws IOException {
    this.user = user;
    this.output = output;
    store = JobStore.of(user);
    lock = store.lockDaemon();
  }

  /// Becomes the user's daemon until [#close].
  ///
  /// @throws IOException if another daemon is running
  public static SyncDaemon open(ProcessEnvironment user, JobOutput output) throws IOException {
    return new SyncDaemon(user, output);
  }

  /// Runs the jobs until the calling thread is interrupted, and then waits for them to stop. From
  /// this call on, [DaemonControl#stop] may send SIGTERM to the process.
  ///
  /// @throws InterruptedException after a second interrupt
  public void run() throws IOException, InterruptedException {
    store.daemonPid().write(ProcessHandle.current().pid());
    output.note("running the sync jobs in " + store.root());
    try {
      watch();
    } finally {
      runners.values().forEach(JobRunner::stop);
      for (JobRunner runner : runners.values()) {
        if (!runner.awaitStopped(STOP_TIMEOUT)) {
          output.error(runner.sample().name() + " did not stop in time");
        }
      }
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
      while (true) {
        reload();
        WatchKey key = events.poll(RELOAD_SECONDS, TimeUnit.SECONDS);
        if (key != null) {
          key.pollEvents();
          key.reset();
        }
      }
    } catch (InterruptedException e) {
      output.note("stopping");
    }
  }

  private void reload() throws IOException {
    List<String> found = new ArrayList<>();
    List<Job> jobs = store.list(found::add);
    found.stream().filter(error -> !errors.contains(error)).forEach(output::error);
    errors = found;
    runners.forEach(
        (job, runner) -> {
          if (!jobs.contains(job)) {
            runners.remove(job);
            runner.stop();
          }
        });
    for (Job job : jobs) {
      if (!runners.containsKey(job)) {
        JobRunner runner = new JobRunner(user, job, output);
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
