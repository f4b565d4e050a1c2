package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Garbage;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.Relocations;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Resolves the differences that anti-entropy found on a storage node: schedules repair of missing
/// replicas and deletion of orphans. Skips findings that no longer match the state. Outcome: the
/// numbers of missing replicas and garbage rows added.
///
/// @param missing committed chunks whose replica on the node is absent or different
/// @param unknown chunks on the node whose IDs this metadata group issued, but that were neither
///   committed nor allocated in some applied state; IDs are never reused, so that is permanent
public record ReconcileReplicas(
    long nowMillis, int node, int pg, List<ChunkId> missing, List<ChunkId> unknown)
    implements Command {
  /// Maximum number of chunks per list and command.
  public static final int MAX_CHUNKS = 256;

  public ReconcileReplicas {
    missing = List.copyOf(missing);
    unknown = List.copyOf(unknown);
  }

  @Override
  public Outcome execute(Overlay state) {
    if (state.get(Node.key(node)).filter(row -> !row.isRemoved()).isEmpty()) {
      return Outcome.done(0L, 0L);
    }
    long missingReplicas =
        missing.stream()
            .limit(MAX_CHUNKS)
            .filter(id -> ReplaceCorruptReplicas.markForReplacement(state, node, pg, id))
            .count();
    long garbage = unknown.stream().limit(MAX_CHUNKS).filter(id -> discard(state, id)).count();
    return Outcome.done(missingReplicas, garbage);
  }

  private boolean discard(Overlay state, ChunkId id) {
    Optional<Garbage> existing = state.get(Garbage.key(id, pg));
    if (existing.filter(row -> row.nodes().contains(node)).isPresent()) {
      return false;
    }
    Optional<Chunk> chunk = state.get(Chunk.key(id));
    if (chunk.isPresent()
        ? !isRedundant(state, chunk.get())
        : !GarbageRows.isCollectable(state, id)) {
      return false;
    }
    long wait = chunk.isPresent() ? state.leases().ttlMillis() : 0;
    long notBefore = Math.max(existing.map(Garbage::notBeforeMillis).orElse(0L), nowMillis + wait);
    state.put(new Garbage(id, pg, notBefore, SweepStep.deletersIncluding(state, id, pg, node)));
    return true;
  }

  /// Returns whether the chunk needs no replicas, or the node has left the placement group and
  /// enough members store it.
  private boolean isRedundant(Overlay state, Chunk chunk) {
    if (chunk.isIn(pg)) {
      return state
          .get(PlacementGroup.key(pg))
          .filter(group ->
              group.member(node).isEmpty() && SweepStep.hasEnoughReplicas(state, group, chunk.id()))
          .isPresent();
    }
    // After a restore, the operator may still switch to an earlier backup that needs the replicas.
    boolean retained =
        ErasureCodedChunks.hasBackupReplicas(chunk)
            && !GarbageRows.isCollectable(state, chunk.id());
    return switch (chunk.location()) {
      case INLINE -> true;
      // NodeTasks checks the redundancy. Here, leftovers in two groups would wait for each other.
      case REPLICAS -> Relocations.mayHaveLeftovers(state, chunk);
      case SHARDS -> !retained && ErasureCodedChunks.allShardsAvailable(state, chunk);
      case EXTERNAL -> !retained && StoredCopies.hasSoundCopy(state, chunk);
    };
  }
}
