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

  public AntiEntropyGroups(LocalGroups replicas, RootGroupCache rootCache, InstantSource clock) {
    replicas.addDataGroupInitializer(
        replica -> groups.put(replica.group(), new AntiEntropy(replica, rootCache, clock)));
  }

  /// Returns empty for the root group, which has no chunks.
  public Optional<AntiEntropy> group(int groupId) {
    return Optional.ofNullable(groups.get(groupId));
  }

  @Override
  public void close() {
    groups.values().forEach(AntiEntropy::close);
  }
}
