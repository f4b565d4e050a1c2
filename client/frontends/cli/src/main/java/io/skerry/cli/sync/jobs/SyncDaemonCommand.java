package io.skerry.cli.sync.jobs;

import io.skerry.cli.shell.CancelOnSignal;
import io.skerry.cli.shell.CommandException;
import io.skerry.cli.shell.ExitCode;
import io.skerry.cli.shell.MetricsEndpoint;
import io.skerry.cli.shell.Subcommand;
import io.skerry.syncdaemon.jobs.JobMetrics;
import io.skerry.syncdaemon.jobs.SyncDaemon;
import io.skerry.transport.net.HostPort;
import java.io.IOException;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/// Runs the sync daemon until it is interrupted.
@Command(
    name = "daemon",
    header = "Run your sync jobs in the foreground.",
    description =
        "Changes to the jobs take effect without a restart. To run the daemon in the background,"
            + " use skerry sync start. To turn off its desktop notifications, add"
            + " \"notifications: false\" to the configuration file.",
    footer = {"  skerry sync daemon", "  skerry sync daemon --metrics-port 9452"})
final class SyncDaemonCommand extends Subcommand {
  @Option(
      names = "--metrics-port",
      paramLabel = "PORT",
      description = "Serve Prometheus metrics at http://127.0.0.1:PORT/metrics.")
  private Optional<Integer> metricsPort = Optional.empty();

  @Override
  public Integer call() throws IOException, InterruptedException {
    metricsPort.ifPresent(
        port -> CommandException.requireInRange("--metrics-port", port, 1, 65_535));
    var globals = context().globals();
    if (Stream.of(globals.cluster(), globals.as(), globals.site(), globals.timeoutSeconds())
        .anyMatch(Optional::isPresent)) {
      terminal().error("warning: each job uses the connection options that sync add was given");
    }
    try (var daemon =
            SyncDaemon.open(context().processEnvironment(), new TerminalOutput(terminal()));
        var _ = serveMetrics(daemon);
        var signal = new CancelOnSignal()) {
      signal.onSignal(Thread.currentThread()::interrupt);
      daemon.run();
    }
    return ExitCode.DONE;
  }

  private @Nullable MetricsEndpoint serveMetrics(SyncDaemon daemon) {
    if (metricsPort.isEmpty()) {
      return null;
    }
    return new MetricsEndpoint(
        new HostPort("127.0.0.1", metricsPort.get()),
        "--metrics-port",
        metrics -> JobMetrics.bind(metrics, daemon::samples));
  }
}
