package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupCache;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Holds the {@link AntiEntropy} instance of each local data group.
public final class AntiEntropyGroups implements AutoCloseable {

  private final Map<Integer, AntiEntropy> groups = new ConcurrentHashMap<>();

  public AntiEntropyGroups(LocalGroups replicas, RootGroupCache directory, InstantSource clock) {
    replicas.prepareData(
        replica -> groups.put(replica.group(), new AntiEntropy(replica, directory, clock)));
  }

  /// Returns empty for the root group, which has no chunks.
  public Optional<AntiEntropy> group(int number) {
    return Optional.ofNullable(groups.get(number));
  }

  @Override
  public void close() {
    groups.values().forEach(AntiEntropy::close);
  }
}
