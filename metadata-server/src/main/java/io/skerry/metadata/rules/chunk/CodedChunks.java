package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Debt;
import io.skerry.metadata.model.Divergence;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Chunks that lie in fragments: who has them, and how they go.
public final class CodedChunks {
  private CodedChunks() {}

  /// Whoever holds something of a chunk, whole or in part, is told to delete it after a while.
  public static void discard(Overlay state, Chunk chunk, long notBeforeMillis) {
    if (!chunk.placeless()) {
      GarbageRows.discard(state, chunk, notBeforeMillis);
    }
    for (Chunk fragment : fragments(state, chunk)) {
      state.delete(fragment.key());
      GarbageRows.discard(state, fragment, notBeforeMillis);
    }
  }

  /// The rows of a chunk's fragments, data first; none if it lies in copies.
  public static List<Chunk> fragments(StateReader state, Chunk chunk) {
    return chunk.coded().stream()
        .flatMap(coded -> coded.fragments().stream())
        .map(id -> state.get(Chunk.key(id)).orElseThrow())
        .toList();
  }

  /// Whether every fragment is on a node that is up, as long as the cluster knows.
  public static boolean whole(StateReader state, Chunk chunk) {
    return chunk
        .coded()
        .filter(it -> fragmentsAtHand(state, chunk) == it.coding().fragments())
        .isPresent();
  }

  /// Of a chunk that has both: whether all fragments are to be had, or enough of them and no copy.
  public static boolean betterThanCopies(StateReader state, Chunk chunk) {
    return chunk.coded().isPresent()
        && (whole(state, chunk)
            || (!atHand(state, chunk)
                && fragmentsAtHand(state, chunk) >= chunk.coded().get().coding().data()));
  }

  private static long fragmentsAtHand(StateReader state, Chunk chunk) {
    return fragments(state, chunk).stream().filter(fragment -> atHand(state, fragment)).count();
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
  public static boolean recoverable(StateReader state, Chunk fragment, int without) {
    Optional<Chunk> chunk = fragment.partOf().flatMap(of -> state.get(Chunk.key(of)));
    return chunk.isPresent()
        && fragments(state, chunk.get()).stream()
                .filter(other -> !other.id().equals(fragment.id()))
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
    return state.get(Debt.key(node, chunk.pg(), id)).isPresent();
  }

  /// Whether a member is known not to hold what the rows say. Until it is found out in what, it
  /// vouches for no chunk.
  public static boolean mayLackChunks(StateReader state, int pg, int node) {
    return state.get(Divergence.key(pg, node)).filter(Divergence::mayLack).isPresent();
  }
}
