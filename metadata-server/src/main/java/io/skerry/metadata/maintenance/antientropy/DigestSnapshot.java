package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// A consistent view of one metadata group: its rows and the chunk tracker at the same log index.
///
/// @param index last log entry reflected in the rows
/// @param bound lowest chunk ID that has not been allocated yet
public record DigestSnapshot(
    StateReader rows, ChunkTracker tracker, long index, ChunkId bound, Memberships memberships) {

  /// @param memberships those of `rows`
  public static Optional<DigestSnapshot> of(
      StateReader rows, ChunkTracker tracker, long index, int group, Memberships memberships) {
    Optional<ClusterIdentity> cluster = rows.get(ClusterIdentity.singletonKey());
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    long last = rows.counter(Counter.Kind.CHUNK, 0);
    ChunkId bound = ChunkId.of(cluster.get().incarnation(), group, last + 1);
    return Optional.of(new DigestSnapshot(rows, tracker, index, bound, memberships));
  }

  /// Returns new "unverified" rows for all full members. Existing rows are left unchanged.
  public List<Inconsistency> unverified(long nowMillis, int max) {
    return memberships.all().stream()
        .flatMap(group ->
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
    Optional<PlacementGroup.Member> member = memberships.group(pg).flatMap(it -> it.member(node));
    if (member.isEmpty()) {
      return Role.NON_MEMBER;
    }
    return member.get().state() == PlacementGroup.State.FULL ? Role.FULL : Role.MOVING;
  }

  /// Changes with every change of the placement group.
  int epoch(int pg) {
    return memberships.group(pg).map(PlacementGroup::epoch).orElse(0);
  }
}
