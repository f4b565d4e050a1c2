package io.skerry.console.traffic;

import io.skerry.client.admin.NodeTelemetry;
import io.skerry.client.admin.NodeTelemetry.Calls;
import java.time.Duration;
import java.util.Optional;

/// The increase per second of the counters in [NodeTelemetry], for one server or several.
public record Rates(double readBytes, double writtenBytes, Load reads, Load writes, Load requests) {
  /// An average over a longer period would not describe the current load.
  static final Duration MAX_INTERVAL = Duration.ofSeconds(10);

  /// Calls completed per second, and their total duration. The quotient is the mean latency.
  public record Load(double calls, double seconds) {
    private static Load between(Calls before, Calls after, double elapsed) {
      return new Load(
          (after.count() - before.count()) / elapsed,
          (after.seconds() - before.seconds()) / elapsed);
    }

    private Load plus(Load other) {
      return new Load(calls + other.calls, seconds + other.seconds);
    }
  }

  /// Returns empty if the server has restarted, has not reported again, or was silent for too long.
  static Optional<Rates> between(NodeTelemetry before, NodeTelemetry after) {
    Duration interval = after.uptime().minus(before.uptime());
    if (before.instance() != after.instance()
        || !interval.isPositive()
        || interval.compareTo(MAX_INTERVAL) > 0) {
      return Optional.empty();
    }
    double elapsed = interval.toMillis() / 1e3;
    return Optional.of(
        new Rates(
            (after.readBytes() - before.readBytes()) / elapsed,
            (after.writtenBytes() - before.writtenBytes()) / elapsed,
            Load.between(before.reads(), after.reads(), elapsed),
            Load.between(before.writes(), after.writes(), elapsed),
            Load.between(before.requests(), after.requests(), elapsed)));
  }

  Rates plus(Rates other) {
    return new Rates(
        readBytes + other.readBytes,
        writtenBytes + other.writtenBytes,
        reads.plus(other.reads),
        writes.plus(other.writes),
        requests.plus(other.requests));
  }
}
