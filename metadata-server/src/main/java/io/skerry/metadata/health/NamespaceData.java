package io.skerry.metadata.health;

import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Tier;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.ExternalStore;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.DataLocation;
import io.skerry.proto.types.MirrorConfig;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// How much data a namespace has, and where it is.
///
/// @param fileBytes the size of its files without holes, and of the data that only history uses
/// @param mirrored whether another cluster holds a mirror of it
public record NamespaceData(
    Namespace namespace, long fileBytes, List<TierData> tiers, boolean mirrored) {
  private static final int MAX_NAMES = 3;

  /// The chunks of one tier.
  ///
  /// @param oldestMillis their earliest commit time
  record TierData(Tier tier, long bytes, long oldestMillis) {
    static TierData of(TierTotal total, StateReader state) {
      return new TierData(
          total.tier(),
          total.bytes(),
          state.scan(total.entries(), 1).stream()
              .mapToLong(TierIndex::committedAtMillis)
              .findFirst()
              .orElse(0));
    }
  }

  /// Reads the totals of all namespaces from the local replicas.
  static List<NamespaceData> all(RootGroupSnapshot snapshot, LocalGroups groups) {
    return snapshot.namespaces().stream().map(namespace -> of(namespace, groups)).toList();
  }

  /// Reads the totals from the local replica. They are zero if its group is still being created.
  public static NamespaceData of(Namespace namespace, LocalGroups groups) {
    return groups
        .group(namespace.group())
        .map(replica -> replica.readApplied(view -> of(namespace, view)))
        .orElseGet(() -> new NamespaceData(namespace, 0, List.of(), false));
  }

  static NamespaceData of(Namespace namespace, StateReader state) {
    int id = namespace.id();
    String cluster =
        state.get(ClusterIdentity.singletonKey()).map(ClusterIdentity::cluster).orElse("");
    return new NamespaceData(
        namespace,
        state.counter(Counter.Kind.BYTES_LIVE, id) + state.counter(Counter.Kind.HISTORY_BYTES, id),
        state.scanAll(TierTotal.of(id)).stream().map(it -> TierData.of(it, state)).toList(),
        state.mirrors(id).stream()
            .filter(link -> !link.config().peer().clusterId().equals(cluster))
            .anyMatch(link ->
                link.role() == MirrorConfig.Role.PEER
                    || link.snapshots().recoveryPoint().isPresent()));
  }

  /// Returns the size of the chunks in the selected tiers.
  long bytes(Predicate<Tier> filter) {
    return tiers.stream().filter(it -> filter.test(it.tier())).mapToLong(TierData::bytes).sum();
  }

  /// Returns the earliest commit time in the selected tiers.
  OptionalLong oldestMillis(Predicate<Tier> filter) {
    return tiers.stream()
        .filter(it -> filter.test(it.tier()))
        .mapToLong(TierData::oldestMillis)
        .min();
  }

  /// Returns the location of its chunks, except inline ones.
  public DataLocation location(RootGroupSnapshot snapshot) {
    Map<String, Long> stores = new TreeMap<>();
    for (ExternalStore store : snapshot.stores()) {
      stores.put(store.name(), bytes(tier -> tier.stores().contains(store.id())));
    }
    stores.values().removeIf(bytes -> bytes == 0);
    return new DataLocation(bytes(Tier::local), bytes(tier -> !tier.local()), stores);
  }

  /// Lists the first few namespaces by path.
  static String names(List<NamespaceData> all) {
    return all.stream()
            .limit(MAX_NAMES)
            .map(it -> "/" + it.namespace().name())
            .collect(Collectors.joining(", "))
        + (all.size() > MAX_NAMES ? " and " + (all.size() - MAX_NAMES) + " more" : "");
  }
}
