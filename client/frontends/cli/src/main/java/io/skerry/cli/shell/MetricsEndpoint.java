package io.skerry.cli.shell;

import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.transport.net.HostPort;
import java.util.function.Consumer;

/// Serves the Prometheus metrics of a long-running command.
public final class MetricsEndpoint implements AutoCloseable {
  private final ServerMetrics metrics = new ServerMetrics();
  private final StatusPort port;

  /// @param option the option that gave the address, for error messages
  /// @param definitions registers the command's metrics
  /// @throws CommandException if the address cannot be bound
  public MetricsEndpoint(HostPort listen, String option, Consumer<ServerMetrics> definitions) {
    definitions.accept(metrics);
    try {
      port = new StatusPort(listen, option, metrics::scrape);
    } catch (StartRefusedException e) {
      metrics.close();
      throw CommandException.of(e.line());
    }
  }

  @Override
  public void close() {
    port.close();
    metrics.close();
  }
}
