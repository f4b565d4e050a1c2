package io.skerry.metadata.backup;

import io.skerry.metadata.command.deletion.UnregisterNamespace;
import io.skerry.metadata.command.keys.RewrapFileKeys;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.MapVersion;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.keys.RetiredKey;
import io.skerry.metadata.model.namespace.DeletedNamespace;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Reconciles metadata groups that were recovered at different points in time after quorum loss
/// (ADR 0026). In a regular backup the root group is the newest and contains everything the data
/// groups reference. After quorum loss it may lag behind and must be updated from them.
public final class RecoveredRows {
  private RecoveredRows() {}

  /// Copies into the root group the rows that data groups imported from a newer cluster map.
  public static void catchUp(Overlay root, List<? extends StateReader> data) {
    long rootVersion = version(root);
    List<StateReader> ahead = new ArrayList<>(data);
    ahead.removeIf(group -> version(group) <= rootVersion);
    ahead.sort(Comparator.comparingLong(RecoveredRows::version));
    for (StateReader group : ahead) {
      root.put(new MapVersion(version(group)));
      group.get(ClusterIdentity.singletonKey()).ifPresent(root::put);
      for (Node node : group.scan(Node.all(), Integer.MAX_VALUE)) {
        put(root, node, Counter.Kind.NODE, node.id());
      }
      for (PlacementGroup placementGroup : group.scan(PlacementGroup.all(), Integer.MAX_VALUE)) {
        put(root, placementGroup, Counter.Kind.PLACEMENT_GROUP, placementGroup.id());
      }
      group.scan(Namespace.all(), Integer.MAX_VALUE).forEach(newer -> mergeNamespace(root, newer));
    }
  }

  /// Completes the deletions of namespaces that only data groups have recorded. Call after
  /// [#catchUp], which may have added a namespace of the same name.
  public static void completeDeletions(
      Overlay root, List<? extends StateReader> data, long nowMillis) {
    for (StateReader group : data) {
      for (DeletedNamespace deleted : group.scanAll(DeletedNamespace.all())) {
        put(root, deleted, Counter.Kind.NAMESPACE, deleted.id());
        var _ = new UnregisterNamespace(nowMillis, deleted).execute(root);
      }
    }
  }

  /// Marks as destroyed the namespace key versions that files may still need but that the root
  /// group has dropped. Key rotations and backups would otherwise wait for them forever.
  ///
  /// @return whether any version was missing
  public static boolean markMissingKeysDestroyed(
      Overlay root, StateReader data, Namespace namespace) {
    List<Integer> missingVersions = RewrapFileKeys.missingVersions(root, data, namespace);
    missingVersions.forEach(
        version -> root.put(new RetiredKey(namespace.id(), version, new byte[0])));
    return !missingVersions.isEmpty();
  }

  private static void mergeNamespace(Overlay root, Namespace newer) {
    root.get(newer.key())
        .filter(known -> known.keyVersion() < newer.keyVersion())
        .ifPresent(
            known -> root.put(new RetiredKey(known.id(), known.keyVersion(), known.wrappedKey())));
    if (newer.isErased()) {
      root.scan(RetiredKey.of(newer.id()), Integer.MAX_VALUE)
          .forEach(key -> root.put(new RetiredKey(key.namespace(), key.version(), new byte[0])));
    }
    // The data group may have the same key wrapped by a master key newer than the root group's.
    Namespace merged =
        root.get(newer.key())
            .filter(known -> known.keyVersion() == newer.keyVersion() && !newer.isErased())
            .map(known -> newer.withKey(known.wrappedKey(), known.keyVersion()))
            .orElse(newer);
    put(root, merged, Counter.Kind.NAMESPACE, newer.id());
  }

  private static void put(Overlay root, Row row, Counter.Kind idCounter, int id) {
    root.put(row);
    if (root.counter(idCounter, 0) < id) {
      root.put(new Counter(idCounter, 0, id));
    }
  }

  private static long version(StateReader group) {
    return group.get(MapVersion.singletonKey()).map(MapVersion::version).orElse(0L);
  }
}
