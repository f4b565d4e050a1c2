package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.group.Groups;
import io.skerry.metadata.group.RootDirectory;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// The {@link Convergence} of each data group of this server.
public final class Convergences implements AutoCloseable {

  private final Map<Integer, Convergence> groups = new ConcurrentHashMap<>();

  public Convergences(Groups replicas, RootDirectory directory, InstantSource clock) {
    replicas.prepareData(
        replica -> groups.put(replica.group(), new Convergence(replica, directory, clock)));
  }

  /// Group 0 has no chunks.
  public Optional<Convergence> group(int number) {
    return Optional.ofNullable(groups.get(number));
  }

  @Override
  public void close() {
    groups.values().forEach(Convergence::close);
  }
}
