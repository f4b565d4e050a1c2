package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// A consistent view of one metadata group: its rows and the chunk tracker at the same log index.
///
/// @param index last log entry reflected in the rows
/// @param bound lowest chunk ID that has not been allocated yet
public record DigestSnapshot(
    StateReader rows,
    ChunkTracker tracker,
    long index,
    ChunkId bound,
    Map<Integer, PlacementGroup> placementGroups) {

  /// Returns a snapshot, or empty if the group has not imported the cluster identity yet.
  public static Optional<DigestSnapshot> of(
      StateReader rows, ChunkTracker tracker, long index, int group) {
    Optional<ClusterIdentity> cluster = rows.get(ClusterIdentity.singletonKey());
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    long last = rows.counter(Counter.Kind.CHUNK, 0);
    Map<Integer, PlacementGroup> groups = new TreeMap<>();
    rows.scan(PlacementGroup.all(), Integer.MAX_VALUE).forEach(row -> groups.put(row.id(), row));
    ChunkId bound = ChunkId.of(cluster.get().incarnation(), group, last + 1);
    return Optional.of(new DigestSnapshot(rows, tracker, index, bound, groups));
  }

  /// Returns new "unverified" rows for all full members. Existing rows are left unchanged.
  public List<Inconsistency> unverified(long nowMillis, int max) {
    return placementGroups.values().stream()
        .flatMap(
            group ->
                group.fullNodes().stream()
                    .map(node -> Inconsistency.unverified(group.id(), node, nowMillis)))
        .filter(row -> rows.get(row.key()).isEmpty())
        .limit(max)
        .toList();
  }

  /// Counts the rows that mark a live node as unverified, scanning at most `max` rows.
  public long countUnverified(int max) {
    return rows.scan(Inconsistency.all(), max).stream()
        .filter(Inconsistency::isUnverified)
        .filter(row -> rows.get(Node.key(row.node())).filter(Node::up).isPresent())
        .count();
  }

  /// Returns whether unreferenced chunks from earlier incarnations may be deleted.
  boolean canDeleteOldIncarnations() {
    return rows.get(ClusterIdentity.singletonKey())
        .filter(cluster -> cluster.orphanPolicy() == ClusterIdentity.OrphanPolicy.DELETE)
        .isPresent();
  }

  /// Returns the placement groups in which the node is a full member, so that its expected chunks
  /// are known exactly.
  List<Integer> fullMemberships(int node) {
    return placementGroups.keySet().stream().filter(pg -> role(node, pg) == Role.FULL).toList();
  }

  /// A node's relationship to a placement group.
  enum Role {
    /// Stores every chunk except those recorded as missing replicas.
    FULL,
    /// Joining or leaving, so its set of chunks is in flux.
    MOVING,
    /// Should store no chunks.
    NON_MEMBER
  }

  Role role(int node, int pg) {
    PlacementGroup group = placementGroups.get(pg);
    Optional<PlacementGroup.Member> member = group == null ? Optional.empty() : group.member(node);
    if (member.isEmpty()) {
      return Role.NON_MEMBER;
    }
    return member.get().state() == PlacementGroup.State.FULL ? Role.FULL : Role.MOVING;
  }

  /// Changes with every change of the placement group.
  int epoch(int pg) {
    PlacementGroup group = placementGroups.get(pg);
    return group == null ? 0 : group.epoch();
  }
}
