package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.MetricsEndpoint;
import io.skerry.cli.shell.Subcommand;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Keeps one [JobRunner] for each job definition until it is interrupted.
@Command(
    name = "daemon",
    header = "Run your sync jobs in the foreground.",
    description =
        "Changes to the jobs take effect without a restart. To run the daemon in the background,"
            + " use skerry sync start.",
    footer = {"  skerry sync daemon", "  skerry sync daemon --metrics-port 9432"})
final class SyncDaemon extends Subcommand {
  /// For file systems that deliver no events.
  private static final long RELOAD_SECONDS = 10;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "Serve Prometheus metrics at http://127.0.0.1:PORT/metrics.")
  private Optional<Integer> metricsPort = Optional.empty();

  private final Map<Job, JobRunner> runners = new ConcurrentHashMap<>();
  private List<String> errors = List.of();

  @Override
  public Integer call() throws IOException, InterruptedException {
    metricsPort.ifPresent(
        port -> CommandException.requireInRange("--metrics-port", port, 1, 65_535));
    var globals = context().globals();
    if (Stream.of(globals.cluster(), globals.as(), globals.site(), globals.timeoutSeconds())
        .anyMatch(Optional::isPresent)) {
      terminal().error("warning: each job uses the connection options that sync add was given");
    }
    JobStore store = JobStore.of(context());
    try (var _ = store.lockDaemon();
        var _ = serveMetrics();
        var signal = new CancelOnSignal()) {
      signal.onSignal(Thread.currentThread()::interrupt);
      store.daemonPid().write(ProcessHandle.current().pid());
      terminal().note("running the sync jobs in " + store.root());
      try {
        watch(store);
      } finally {
        runners.values().forEach(JobRunner::stop);
        for (JobRunner runner : runners.values()) {
          if (!runner.awaitStopped(STOP_TIMEOUT)) {
            terminal().error(runner.sample().name() + " did not stop in time");
          }
        }
      }
    }
    return ExitCode.DONE;
  }

  private @Nullable MetricsEndpoint serveMetrics() {
    if (metricsPort.isEmpty()) {
      return null;
    }
    return new MetricsEndpoint(
        new HostPort("127.0.0.1", metricsPort.get()),
        "--metrics-port",
        metrics ->
            JobMetrics.bind(
                metrics, () -> runners.values().stream().map(JobRunner::sample).toList()));
  }

  private void watch(JobStore store) throws IOException {
    try (WatchService events = store.root().getFileSystem().newWatchService()) {
      store
          .definitions()
          .register(
              events, StandardWatchEventKinds.ENTRY_CREATE, StandardWatchEventKinds.ENTRY_DELETE);
      while (true) {
        reload(store);
        WatchKey key = events.poll(RELOAD_SECONDS, TimeUnit.SECONDS);
        if (key != null) {
          key.pollEvents();
          key.reset();
        }
      }
    } catch (InterruptedException e) {
      terminal().note("stopping");
    }
  }

  private void reload(JobStore store) throws IOException {
    List<String> found = new ArrayList<>();
    List<Job> jobs = store.list(found::add);
    found.stream().filter(error -> !errors.contains(error)).forEach(terminal()::error);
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
        JobRunner runner = new JobRunner(context(), job);
        runners.put(job, runner);
        runner.start();
      }
    }
  }
}
