package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;

/// A storage node has read copies of its own and found them damaged. Each becomes a debt with
/// replacement: it counts as good for nothing any more, and the node drops it only after it has
/// read all of a good one. So the worst that a report can do is to have a chunk copied again.
/// Outcome: debts added.
public record ReplaceCorruptReplicas(int node, List<Copy> replicas) implements Command {
  /// Copies that one command decides about.
  public static final int MAX_REPLICAS = 256;

  /// What a node says it holds.
  public record Copy(int pg, ChunkId chunk) {}

  public ReplaceCorruptReplicas {
    replicas = List.copyOf(replicas);
  }

  @Override
  public Outcome decide(Overlay state) {
    return Outcome.done(
        replicas.stream()
            .limit(MAX_REPLICAS)
            .filter(copy -> owe(state, node, copy.pg(), copy.chunk()))
            .count());
  }

  /// Makes what a member should have and has not a debt with replacement, unless it is one.
  static boolean owe(Overlay state, int node, int pg, ChunkId chunk) {
    boolean wanted = wanted(state, node, new Copy(pg, chunk));
    if (wanted) {
      state.put(new MissingReplica(node, pg, chunk, true));
    }
    return wanted;
  }

  /// Whether the node should hold a good copy, and nobody has noted yet that it does not. A member
  /// that is being replaced should, for others copy from it.
  public static boolean wanted(StateReader state, int node, Copy copy) {
    int pg = copy.pg();
    return state.get(Chunk.key(copy.chunk())).filter(row -> row.pg() == pg).isPresent()
        && state
            .get(PlacementGroup.key(pg))
            .flatMap(group -> group.member(node))
            .filter(member -> member.state() != State.SURPLUS)
            .isPresent()
        && state
            .get(MissingReplica.key(node, pg, copy.chunk()))
            .filter(MissingReplica::replace)
            .isEmpty();
  }
}
