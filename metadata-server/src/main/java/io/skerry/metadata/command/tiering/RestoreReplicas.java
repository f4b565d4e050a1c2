package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.placement.Placement;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Assigns external chunks that belong on storage nodes to placement groups, whose members then
/// fetch them like any missing replica. Outcome: the chunks that were assigned.
///
/// @param seed breaks ties between placement groups
public record RestoreReplicas(long nowMillis, int namespace, List<ChunkId> chunks, long seed)
    implements Command {
  public RestoreReplicas {
    chunks = List.copyOf(chunks);
  }

  /// Returns whether a chunk should and can be assigned. It waits until its former replicas are
  /// deleted, so that no outstanding task deletes a new one.
  public static boolean isDue(StateReader state, Namespace namespace, Chunk chunk, long nowMillis) {
    return chunk.liveBytes() > 0
        && chunk.isExternal()
        && StoredCopies.belongsOnNodes(namespace, chunk, nowMillis)
        && StoredCopies.hasSoundCopy(state, chunk)
        && state.scan(Garbage.of(chunk.id()), 1).isEmpty();
  }

  /// Returns the placement groups whose writable members leave enough space for clients.
  public static List<PlacementGroup> candidates(ClusterMap map, Namespace.Policy policy) {
    List<Integer> excluded = BackgroundWriteHeadroom.excludedNodes(map);
    return Placement.candidates(map, policy, excluded).stream()
        .filter(group ->
            group.writers().stream().filter(node -> !excluded.contains(node)).count()
                >= policy.minReplicas())
        .toList();
  }

  @Override
  public Outcome execute(Overlay state) {
    Namespace row = state.get(Namespace.key(namespace)).orElse(null);
    if (row == null) {
      return Outcome.done();
    }
    List<PlacementGroup> groups = candidates(state.clusterMap(), row.policy());
    List<ChunkId> assigned = new ArrayList<>();
    for (ChunkId id : chunks) {
      Optional<Chunk> chunk =
          state
              .get(Chunk.key(id))
              .filter(it -> it.namespace() == namespace && isDue(state, row, it, nowMillis));
      Optional<PlacementGroup> group = Placement.pick(groups, seed + assigned.size());
      if (chunk.isPresent() && group.isPresent()) {
        StoredCopies.update(state, chunk.get(), chunk.get().withReplicas(group.get()));
        for (int node : group.get().writers()) {
          state.put(new MissingReplica(node, group.get().id(), id));
        }
        Relocations.startUnlessSuited(state, namespace, group.get());
        assigned.add(id);
      }
    }
    return new Outcome.Done(List.of(), assigned);
  }
}
