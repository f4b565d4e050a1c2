package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.Set;
import java.util.TreeSet;

/// Finds the replicas of a chunk that do not count as good.
public final class SuspectReplicas {
  private SuspectReplicas() {}

  /// Returns the members whose replica is missing or corrupt, or was rejected by a member that is
  /// still fetching it. A rejected member's own receipt does not override the rejection.
  public static Set<Integer> of(StateReader state, PlacementGroup group, ChunkId chunk) {
    Set<Integer> suspect = new TreeSet<>();
    for (int node : group.nodes()) {
      state
          .get(MissingReplica.key(node, group.id(), chunk))
          .ifPresent(row -> {
            suspect.add(node);
            if (group.writers().contains(node)) {
              suspect.addAll(row.rejectedSources());
            }
          });
    }
    return suspect;
  }
}
