package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.Inconsistency;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Availability checks and deletion for erasure-coded chunks.
public final class ErasureCodedChunks {
  private ErasureCodedChunks() {}

  /// Schedules the deletion of all replicas and shards of a chunk.
  public static void discard(Overlay state, Chunk chunk, long notBeforeMillis) {
    if (chunk.hasReplicas()) {
      GarbageRows.discard(state, chunk, notBeforeMillis);
    }
    GarbageRows.discardSecondaries(state, chunk, notBeforeMillis);
    for (Chunk shard : shards(state, chunk)) {
      state.delete(shard.key());
      GarbageRows.discardSecondaries(state, shard, notBeforeMillis);
      GarbageRows.discard(state, shard, notBeforeMillis);
    }
  }

  /// Returns a chunk's shards, data shards first; empty if it is not erasure-coded.
  public static List<Chunk> shards(StateReader state, Chunk chunk) {
    return chunk.shardSet().stream()
        .flatMap(shardSet -> shardSet.shards().stream())
        .map(id -> state.get(Chunk.key(id)).orElseThrow())
        .toList();
  }

  /// Returns whether, according to the metadata, every shard is on a node that is up.
  public static boolean allShardsAvailable(StateReader state, Chunk chunk) {
    return chunk
        .shardSet()
        .filter(it -> availableShards(state, chunk) == it.scheme().shards())
        .isPresent();
  }

  /// For a chunk with both replicas and shards, returns whether all shards are available, or enough
  /// to decode while no replica is.
  public static boolean shouldReadShards(StateReader state, Chunk chunk) {
    return chunk.shardSet().isPresent()
        && (allShardsAvailable(state, chunk)
            || (!isAvailable(state, chunk)
                && availableShards(state, chunk) >= chunk.shardSet().get().scheme().data()));
  }

  static long availableShards(StateReader state, Chunk chunk) {
    return shards(state, chunk).stream().filter(shard -> isAvailable(state, shard)).count();
  }

  private static boolean isAvailable(StateReader state, Chunk chunk) {
    return availableReplicas(state, chunk) > 0;
  }

  /// Returns the number of nodes that are up and can be relied on to store the chunk.
  public static long availableReplicas(StateReader state, Chunk chunk) {
    return holders(state, chunk).stream()
        .filter(node -> !mayLackChunks(state, chunk.pg(), node))
        .filter(node -> state.get(Node.key(node)).filter(Node::up).isPresent())
        .count();
  }

  /// Returns whether a backup that predates the shards or the external copy may need the replicas.
  public static boolean hasBackupReplicas(Chunk chunk) {
    return chunk.isExternal()
        || chunk.shardSet().filter(shardSet -> shardSet.backup() != 0).isPresent();
  }

  /// Returns whether a shard can be reconstructed from the other shards.
  ///
  /// @param lostNode a node to exclude as a source
  public static boolean isRecoverable(StateReader state, Chunk shard, int lostNode) {
    Optional<Chunk> chunk = shard.partOf().flatMap(parent -> state.get(Chunk.key(parent)));
    return chunk.isPresent()
        && shards(state, chunk.get()).stream()
                .filter(other -> !other.id().equals(shard.id()))
                .filter(other ->
                    holders(state, other).stream()
                        .anyMatch(
                            node -> node != lostNode && !mayLackChunks(state, other.pg(), node)))
                .count()
            >= chunk.get().shardSet().orElseThrow().scheme().data();
  }

  /// Returns the nodes that are certain to store the chunk. A leaving member is excluded because it
  /// may never have finished backfilling.
  public static List<Integer> holders(StateReader state, Chunk chunk) {
    List<Integer> deleting = GarbageRows.deleters(state, chunk.id(), chunk.pg());
    return state.get(PlacementGroup.key(chunk.pg())).stream()
        .flatMap(group -> group.members().stream())
        .filter(member ->
            switch (member.state()) {
              case FULL -> true;
              case MOVING -> chunk.epoch() < member.since();
              case BACKFILLING, LEAVING, SURPLUS -> false;
            })
        .map(PlacementGroup.Member::node)
        .filter(node -> !deleting.contains(node) && !isMissing(state, node, chunk))
        .toList();
  }

  private static boolean isMissing(StateReader state, int node, Chunk chunk) {
    ChunkId id = chunk.id();
    return state.get(MissingReplica.key(node, chunk.pg(), id)).isPresent();
  }

  /// Returns whether anti-entropy found a mismatch on the member. Until it is resolved, none of the
  /// member's replicas can be relied on.
  public static boolean mayLackChunks(StateReader state, int pg, int node) {
    return state
        .get(Inconsistency.key(pg, node))
        .filter(Inconsistency::mayBeMissingChunks)
        .isPresent();
  }
}
