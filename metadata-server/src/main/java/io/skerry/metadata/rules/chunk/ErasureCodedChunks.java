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

/// Chunks that lie in fragments: who has them, and how they go.
public final class ErasureCodedChunks {
  private ErasureCodedChunks() {}

  /// Whoever holds something of a chunk, whole or in part, is told to delete it after a while.
  public static void discard(Overlay state, Chunk chunk, long notBeforeMillis) {
    if (!chunk.placeless()) {
      GarbageRows.discard(state, chunk, notBeforeMillis);
    }
    for (Chunk shard : shards(state, chunk)) {
      state.delete(shard.key());
      GarbageRows.discard(state, shard, notBeforeMillis);
    }
  }

  /// The rows of a chunk's fragments, data first; none if it lies in copies.
  public static List<Chunk> shards(StateReader state, Chunk chunk) {
    return chunk.coded().stream()
        .flatMap(coded -> coded.shards().stream())
        .map(id -> state.get(Chunk.key(id)).orElseThrow())
        .toList();
  }

  /// Whether every fragment is on a node that is up, as long as the cluster knows.
  public static boolean whole(StateReader state, Chunk chunk) {
    return chunk
        .coded()
        .filter(it -> shardsAtHand(state, chunk) == it.coding().shards())
        .isPresent();
  }

  /// Of a chunk that has both: whether all fragments are to be had, or enough of them and no copy.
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

  /// Whether copies of a chunk were kept for a backup when it was cut into fragments. That backup
  /// knows nothing but them.
  public static boolean keptForBackup(Chunk chunk) {
    return chunk.coded().filter(coded -> coded.backup() != 0).isPresent();
  }

  /// Whether a fragment can be made of others, without a node.
  ///
  /// @param without a node that is lost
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

  /// Nodes that surely have a fragment. One that leaves may have been filled before, and not with
  /// everything.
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

  /// Whether a member is known not to hold what the rows say. Until it is found out in what, it
  /// vouches for no chunk.
  public static boolean mayLackChunks(StateReader state, int pg, int node) {
    return state.get(Inconsistency.key(pg, node)).filter(Inconsistency::mayLack).isPresent();
  }
}
