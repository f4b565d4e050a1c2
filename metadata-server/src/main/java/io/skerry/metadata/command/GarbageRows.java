package io.skerry.metadata.command;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Debt;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Who still has to delete a chunk.
final class GarbageRows {
  private GarbageRows() {}

  /// The nodes that hold a chunk which is gone are told after a while, and owe it no more.
  static void discard(Overlay state, Chunk chunk, long notBeforeMillis) {
    PlacementGroup group = state.get(PlacementGroup.key(chunk.pg())).orElseThrow();
    note(state, chunk.id(), group, notBeforeMillis);
    for (int node : group.nodes()) {
      if (state.get(Debt.key(node, chunk.pg(), chunk.id())).isPresent()) {
        state.delete(Debt.key(node, chunk.pg(), chunk.id()));
      }
    }
  }

  /// The members of a group are to delete a chunk. Nobody would ever confirm that of a group which
  /// has lost all of them.
  static void note(Overlay state, ChunkId chunk, PlacementGroup group, long notBeforeMillis) {
    if (!group.nodes().isEmpty()) {
      state.put(new Garbage(chunk, group.id(), notBeforeMillis, group.nodes()));
    }
  }

  /// Nothing of the chunk is left on a node.
  ///
  /// @return whether anybody waited for that
  static boolean confirm(Overlay state, ChunkId chunk, int node) {
    Optional<Garbage> row = state.get(Garbage.key(chunk));
    if (row.isEmpty() || !row.get().nodes().contains(node)) {
      return false;
    }
    Garbage garbage = row.get();
    List<Integer> left = garbage.nodes().stream().filter(member -> member != node).toList();
    if (left.isEmpty()) {
      state.delete(garbage.key());
    } else {
      state.put(new Garbage(chunk, garbage.pg(), garbage.notBeforeMillis(), left));
    }
    return true;
  }
}
