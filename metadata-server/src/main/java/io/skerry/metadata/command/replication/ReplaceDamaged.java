package io.skerry.metadata.command.replication;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Debt;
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
public record ReplaceDamaged(int node, List<Copy> copies) implements Command {
  /// Copies that one command decides about.
  public static final int COPIES_MAX = 256;

  /// What a node says it holds.
  public record Copy(int pg, ChunkId chunk) {}

  public ReplaceDamaged {
    copies = List.copyOf(copies);
  }

  @Override
  public Outcome decide(Overlay state) {
    return Outcome.done(
        copies.stream()
            .limit(COPIES_MAX)
            .filter(copy -> owe(state, node, copy.pg(), copy.chunk()))
            .count());
  }

  /// Makes what a member should have and has not a debt with replacement, unless it is one.
  static boolean owe(Overlay state, int node, int pg, ChunkId chunk) {
    boolean wanted = wanted(state, node, new Copy(pg, chunk));
    if (wanted) {
      state.put(new Debt(node, pg, chunk, true));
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
        && state.get(Debt.key(node, pg, copy.chunk())).filter(Debt::replace).isEmpty();
  }
}
