package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Inconsistency;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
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
    if (!chunk.placeless()) {
      GarbageRows.discard(state, chunk, notBeforeMillis);
    }
    for (Chunk shard : shards(state, chunk)) {
      state.delete(shard.key());
      GarbageRows.discard(state, shard, notBeforeMillis);
    }
  }

  /// Returns a chunk's shards, data shards first; empty if it is not erasure-coded.
  public static List<Chunk> shards(StateReader state, Chunk chunk) {
    return chunk.coded().stream()
        .flatMap(coded -> coded.shards().stream())
        .map(id -> state.get(Chunk.key(id)).orElseThrow())
        .toList();
  }

  /// Returns whether, according to the metadata, every shard is on a node that is up.
  public static boolean whole(StateReader state, Chunk chunk) {
    return chunk
        .coded()
        .filter(it -> shardsAtHand(state, chunk) == it.coding().shards())
        .isPresent();
  }

  /// For a chunk with both replicas and shards, returns whether all shards are available, or enough
  /// to decode while no replica is.
  public static boolean betterThanReplicas(StateReader state, Chunk chunk) {
    return chunk.coded().isPresent()
        && (whole(state, chunk)
            || (!atHand(state, chunk)
                && shardsAtHand(state, chunk) >= chunk.coded().get().coding().data()));
  }

  private static long shardsAtHand(StateReader state, Chunk chunk) {
    return shards(state, chunk).stream().filter(shard -> atHand(state, shard)).count();
  }

  private static boolean atHand(StateReader state, Chunk chunk) {
    return holders(state, chunk).stream()
        .filter(node -> !mayLackChunks(state, chunk.pg(), node))
        .anyMatch(node -> state.get(Node.key(node)).filter(Node::up).isPresent());
  }

  /// Returns whether the replicas were retained for a backup that predates the shards.
  public static boolean keptForBackup(Chunk chunk) {
    return chunk.coded().filter(coded -> coded.backup() != 0).isPresent();
  }

  /// Returns whether a shard can be reconstructed from the other shards.
  ///
  /// @param lostNode a node to exclude as a source
  public static boolean recoverable(StateReader state, Chunk shard, int without) {
    Optional<Chunk> chunk = shard.partOf().flatMap(of -> state.get(Chunk.key(of)));
    return chunk.isPresent()
        && shards(state, chunk.get()).stream()
                .filter(other -> !other.id().equals(shard.id()))
                .filter(
                    other ->
                        holders(state, other).stream()
                            .anyMatch(
                                node -> node != without && !mayLackChunks(state, other.pg(), node)))
                .count()
            >= chunk.get().coded().orElseThrow().coding().data();
  }

  /// Returns the nodes that are certain to store the chunk. A leaving member is excluded because it
  /// may never have finished backfilling.
  public static List<Integer> holders(StateReader state, Chunk chunk) {
    List<Integer> deleting =
        state.get(Garbage.key(chunk.id())).map(Garbage::nodes).orElse(List.of());
    return state.get(PlacementGroup.key(chunk.pg())).stream()
        .flatMap(group -> group.members().stream())
        .filter(
            member ->
                switch (member.state()) {
                  case FULL -> true;
                  case MOVING -> chunk.epoch() < member.since();
                  case FILLING, LEAVING, SURPLUS -> false;
                })
        .map(PlacementGroup.Member::node)
        .filter(node -> !deleting.contains(node) && !owes(state, node, chunk))
        .toList();
  }

  private static boolean owes(StateReader state, int node, Chunk chunk) {
    ChunkId id = chunk.id();
    return state.get(MissingReplica.key(node, chunk.pg(), id)).isPresent();
  }

  /// Returns whether anti-entropy found a mismatch on the member. Until it is resolved, none of the
  /// member's replicas can be relied on.
  public static boolean mayLackChunks(StateReader state, int pg, int node) {
    return state.get(Inconsistency.key(pg, node)).filter(Inconsistency::mayLack).isPresent();
  }
}
