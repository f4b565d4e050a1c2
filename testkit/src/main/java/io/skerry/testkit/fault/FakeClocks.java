package io.skerry.testkit.fault;

import io.skerry.testkit.cluster.ClusterNode;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Provides an independent [FakeClock] for each server of a cluster.
public final class FakeClocks {
  private final Path directory;
  private final Map<String, FakeClock> clocks = new ConcurrentHashMap<>();

  /// @param directory where the clock offset files are stored
  public FakeClocks(Path directory) {
    this.directory = directory;
  }

  /// Assigns a clock to a server that has not started yet.
  public void install(ClusterNode server) {
    FakeClock clock = FakeClock.in(directory.resolve(server.name()));
    clocks.put(server.name(), clock);
    server.setEnvironment(clock.environment());
  }

  /// Returns the clock of the named server.
  public FakeClock of(String server) {
    return Optional.ofNullable(clocks.get(server))
        .orElseThrow(() -> new IllegalArgumentException("no fake clock for " + server));
  }
}
