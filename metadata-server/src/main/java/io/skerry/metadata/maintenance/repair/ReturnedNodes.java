package io.skerry.metadata.maintenance.repair;

import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// After a restore, re-adds storage nodes that joined a placement group after the backup was taken.
/// They hold chunks that the restored members may lack. They rejoin as backfilling members, so that
/// readers and the other members can find those chunks.
final class ReturnedNodes {
  private static final int MAX_ROWS = 10_000;
  private static final int MAX_CHANGES = 64;

  private ReturnedNodes() {}

  /// Returns the placement groups to which such nodes are added, with their new membership.
  ///
  /// @param data one reader per data group
  static List<PlacementGroup> plan(RootGroupSnapshot snapshot, List<? extends StateReader> data) {
    boolean restored =
        snapshot
            .cluster()
            .filter(it -> it.orphanPolicy() != ClusterIdentity.OrphanPolicy.NONE)
            .isPresent();
    if (!restored) {
      return List.of();
    }
    Map<Integer, PlacementGroup> changed = new TreeMap<>();
    for (StateReader state : data) {
      for (Inconsistency row : state.scan(Inconsistency.all(), MAX_ROWS)) {
        snapshot
            .topology()
            .placementGroup(row.pg())
            .filter(group -> changed.size() < MAX_CHANGES && shouldRejoin(snapshot, group, row))
            .ifPresent(group -> changed.putIfAbsent(group.id(), withMember(group, row.node())));
      }
    }
    return List.copyOf(changed.values());
  }

  /// Returns whether the node is an eligible non-member that stores chunks of a degraded group.
  private static boolean shouldRejoin(
      RootGroupSnapshot snapshot, PlacementGroup group, Inconsistency row) {
    return row.differs()
        && group.member(row.node()).isEmpty()
        && group.fullNodes().size() < group.replicas()
        && snapshot
            .topology()
            .node(row.node())
            .filter(node -> node.up() && node.acceptsData())
            .filter(node -> group.sites().allows(node.location().site()))
            .isPresent();
  }

  private static PlacementGroup withMember(PlacementGroup group, int node) {
    List<Member> members = new ArrayList<>(group.members());
    members.add(new Member(node, State.BACKFILLING, group.epoch() + 1));
    return group.withMembers(members);
  }
}
