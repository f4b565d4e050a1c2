package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Chunk;
import io.skerry.metadata.model.Garbage;
import io.skerry.metadata.model.MissingReplica;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.PlacementGroup.Member;
import io.skerry.metadata.model.PlacementGroup.State;
import io.skerry.metadata.model.Sweep;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Determines from the metadata alone whether a chunk is readable. Does not contact storage nodes.
///
/// @param excludedNodes nodes to treat as down
record ChunkAvailability(StateReader state, Set<Integer> without) {
  /// The reason why a chunk may be unreadable.
  enum Kind {
    /// Only members that are being replaced are up, and it is unknown whether they store the chunk.
    UNSURE,
    /// The chunk is on nodes that are down.
    AWAY,
    /// No good replica is known.
    LOST,
    /// Shards are missing, so the original replicas have not been deleted. Readers are not directed
    /// to them.
    FORMER,
    /// The chunk's key has been destroyed.
    ERASED
  }

  /// @param nodes nodes that may store the chunk, or whose recovery would help
  record Trouble(Kind kind, List<Node> nodes) {}

  /// Returns an empty list if the chunk's data is available.
  List<Trouble> troubles(Chunk chunk) {
    if (chunk.inline() || enough(chunk, copy -> copy.sure() && copy.up())) {
      return List.of();
    }
    if (enough(chunk, Copy::up)) {
      return List.of(new Trouble(Kind.UNSURE, nodes(chunk, copy -> copy.up() && !copy.sure())));
    }
    List<Trouble> troubles = new ArrayList<>();
    if (enough(chunk, copy -> true)) {
      troubles.add(new Trouble(Kind.AWAY, nodes(chunk, copy -> !copy.up())));
    }
    List<Node> former = formerHolders(chunk);
    if (!former.isEmpty()) {
      troubles.add(new Trouble(Kind.FORMER, former));
    }
    return troubles.isEmpty() ? List.of(new Trouble(Kind.LOST, List.of())) : troubles;
  }

  /// Returns the nodes that have not yet deleted their replica of an erasure-coded chunk.
  private List<Node> formerHolders(Chunk chunk) {
    return state.get(Garbage.key(chunk.id())).filter(row -> chunk.placeless()).stream()
        .flatMap(row -> row.nodes().stream())
        .flatMap(id -> state.get(Node.key(id)).stream())
        .filter(node -> node.duty() != Node.Duty.REMOVED)
        .toList();
  }

  /// A possible location of a chunk or shard.
  private record Copy(Node node, boolean up, boolean sure) {}

  private boolean enough(Chunk chunk, Predicate<Copy> counts) {
    return replicas(chunk).anyMatch(counts)
        || (chunk.coded().isPresent()
            && shards(chunk).filter(part -> replicas(part).anyMatch(counts)).count()
                >= chunk.coded().get().coding().data());
  }

  private List<Node> nodes(Chunk chunk, Predicate<Copy> which) {
    return Stream.concat(Stream.of(chunk), shards(chunk))
        .flatMap(this::replicas)
        .filter(which)
        .map(Copy::node)
        .toList();
  }

  private Stream<Chunk> shards(Chunk chunk) {
    return chunk.coded().stream()
        .flatMap(coded -> coded.shards().stream())
        .flatMap(id -> state.get(Chunk.key(id)).stream());
  }

  private Stream<Copy> replicas(Chunk chunk) {
    List<Integer> deleting =
        state.get(Garbage.key(chunk.id())).map(Garbage::nodes).orElse(List.of());
    return state.get(PlacementGroup.key(chunk.pg())).stream()
        .flatMap(group -> group.members().stream())
        .filter(member -> mayHave(member, chunk) && !deleting.contains(member.node()))
        .flatMap(
            member ->
                state.get(Node.key(member.node())).map(it -> copy(it, member, chunk)).stream());
  }

  /// A leaving member is uncertain: it may not have finished backfilling, or it may have received a
  /// chunk that was committed only later.
  private Copy copy(Node node, Member member, Chunk chunk) {
    boolean sure =
        member.writes() || (member.state() == State.MOVING && chunk.epoch() < member.since());
    return new Copy(node, node.up() && !without.contains(node.id()), sure);
  }

  private boolean mayHave(Member member, Chunk chunk) {
    boolean should =
        member.state() != State.FILLING || chunk.epoch() >= member.since() || told(member, chunk);
    return should && state.get(MissingReplica.key(member.node(), chunk.pg(), chunk.id())).isEmpty();
  }

  /// Returns whether the member's backfill sweep has passed the chunk.
  private boolean told(Member member, Chunk chunk) {
    return state
        .get(Sweep.key(chunk.pg(), member.node()))
        .filter(sweep -> sweep.isOf(member))
        .filter(sweep -> sweep.done() || sweep.behind().compareTo(chunk.id()) >= 0)
        .isPresent();
  }
}
