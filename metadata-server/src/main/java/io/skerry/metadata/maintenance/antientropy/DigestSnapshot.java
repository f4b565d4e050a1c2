package io.skerry.metadata.maintenance.antientropy;

import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/// One group at one moment: its rows, and the book that was brought to exactly these.
///
/// @param index of the last entry that the rows show
/// @param bound ids from this one on had not been given out
public record DigestSnapshot(
    StateReader rows,
    ChunkDigestIndex book,
    long index,
    ChunkId bound,
    Map<Integer, PlacementGroup> placementGroups) {

  /// @return nothing while the group does not belong to a cluster yet
  public static Optional<DigestSnapshot> of(
      StateReader rows, ChunkDigestIndex book, long index, int group) {
    Optional<ClusterIdentity> cluster = rows.get(ClusterIdentity.only());
    if (cluster.isEmpty()) {
      return Optional.empty();
    }
    long last = rows.get(Counter.key(Counter.Kind.CHUNK, 0)).map(Counter::last).orElse(0L);
    Map<Integer, PlacementGroup> groups = new TreeMap<>();
    rows.scan(PlacementGroup.all(), Integer.MAX_VALUE).forEach(row -> groups.put(row.id(), row));
    ChunkId bound = ChunkId.of(cluster.get().incarnation(), group, last + 1);
    return Optional.of(new DigestSnapshot(rows, book, index, bound, groups));
  }

  /// What is to be written down of full members that the book leaves out. What is known of one
  /// already stays.
  public List<Inconsistency> unverified(long nowMillis, int max) {
    return placementGroups.values().stream()
        .flatMap(
            group ->
                group.full().stream()
                    .filter(book::leftOut)
                    .map(node -> Inconsistency.unverified(group.id(), node, nowMillis)))
        .filter(row -> rows.get(row.key()).isEmpty())
        .limit(max)
        .toList();
  }

  /// How many of so many rows say that a node which is up is not compared.
  public long notedUnverified(int max) {
    return rows.scan(Inconsistency.all(), max).stream()
        .filter(Inconsistency::isUnverified)
        .filter(row -> rows.get(Node.key(row.node())).filter(Node::up).isPresent())
        .count();
  }

  /// Whether chunks of older incarnations may be deleted that no row knows.
  boolean olderMayGo() {
    return rows.get(ClusterIdentity.only())
        .filter(cluster -> cluster.older() == ClusterIdentity.Older.MAY_GO)
        .isPresent();
  }

  /// The placement groups that a node is a full member of: what it should hold of these is known to
  /// the chunk.
  List<Integer> fullOf(int node) {
    List<Integer> full = new ArrayList<>();
    for (PlacementGroup group : placementGroups.values()) {
      if (role(node, group.id()) == Role.FULL) {
        full.add(group.id());
      }
    }
    return full;
  }

  /// What a node is to a placement group.
  enum Role {
    /// It holds every chunk but its debts.
    FULL,
    /// It comes or goes: what it holds changes by itself.
    MOVING,
    /// It should hold nothing.
    STRANGER
  }

  Role role(int node, int pg) {
    PlacementGroup group = placementGroups.get(pg);
    Optional<PlacementGroup.Member> member = group == null ? Optional.empty() : group.member(node);
    if (member.isEmpty()) {
      return Role.STRANGER;
    }
    return member.get().state() == PlacementGroup.State.FULL ? Role.FULL : Role.MOVING;
  }

  /// Changes with every change of the placement group.
  int epoch(int pg) {
    PlacementGroup group = placementGroups.get(pg);
    return group == null ? 0 : group.epoch();
  }
}
