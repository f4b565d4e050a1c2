package io.skerry.metadata.fsck;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.chunk.PlacementGroup.Member;
import io.skerry.metadata.model.chunk.PlacementGroup.State;
import io.skerry.metadata.model.chunk.Sweep;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.rules.chunk.GarbageRows;
import io.skerry.metadata.rules.chunk.SuspectReplicas;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Determines from the metadata alone whether a chunk is readable from storage nodes. Does not
/// contact them.
///
/// @param excludedNodes nodes to treat as down
public record ChunkAvailability(StateReader state, Set<Integer> excludedNodes) {
  /// The reason why a chunk may be unreadable.
  enum Kind {
    /// Only members that are being replaced are up, and it is unknown whether they store the chunk.
    UNCERTAIN,
    /// The chunk is on nodes that are down.
    UNAVAILABLE,
    /// No good replica is known.
    LOST,
    /// Shards are missing, so the original replicas have not been deleted. Readers are not directed
    /// to them.
    OLD_REPLICAS,
    /// The chunk's intact copy is in an external store that cannot be read.
    STORE_UNAVAILABLE,
    /// The chunk's copy in an external store is missing or corrupt.
    COPY_DAMAGED,
    /// The chunk's key has been destroyed.
    ERASED
  }

  /// @param nodes nodes that may store the chunk, or whose recovery would help
  record Problem(Kind kind, List<Node> nodes) {}

  /// Returns whether a chunk has no intact copy in a store, and no good replica on a storage node
  /// that is up or may return. The chunk must not be inline.
  public static boolean isLost(StateReader state, Chunk chunk) {
    return chunk.intactCopies().isEmpty()
        && !new ChunkAvailability(state, Collections.emptySet())
            .isReadableFrom(chunk, replica -> !replica.node().isRemoved());
  }

  /// Returns the names of the nodes that are down, if the chunk cannot be read without them.
  public static List<String> awaitedNodes(StateReader state, Chunk chunk) {
    var availability = new ChunkAvailability(state, Collections.emptySet());
    return !chunk.intactCopies().isEmpty() || availability.isReadableFrom(chunk, Replica::up)
        ? List.of()
        : availability
            .nodes(chunk, replica -> !replica.up() && !replica.node().isRemoved())
            .stream()
            .map(Node::name)
            .distinct()
            .toList();
  }

  /// Returns an empty list if the chunk's data is available.
  List<Problem> problems(Chunk chunk) {
    if (chunk.isInline() || isReadableFrom(chunk, replica -> replica.certain() && replica.up())) {
      return List.of();
    }
    if (isReadableFrom(chunk, Replica::up)) {
      return List.of(
          new Problem(Kind.UNCERTAIN, nodes(chunk, replica -> replica.up() && !replica.certain())));
    }
    List<Problem> problems = new ArrayList<>();
    if (isReadableFrom(chunk, replica -> true)) {
      problems.add(new Problem(Kind.UNAVAILABLE, nodes(chunk, replica -> !replica.up())));
    }
    List<Node> former = formerHolders(chunk);
    if (!former.isEmpty()) {
      problems.add(new Problem(Kind.OLD_REPLICAS, former));
    }
    return problems.isEmpty() ? List.of(new Problem(Kind.LOST, List.of())) : problems;
  }

  /// Returns the nodes that have not yet deleted their replica of an erasure-coded chunk.
  private List<Node> formerHolders(Chunk chunk) {
    return GarbageRows.latest(state, chunk.id()).filter(row -> !chunk.hasReplicas()).stream()
        .flatMap(row -> row.nodes().stream())
        .flatMap(id -> state.get(Node.key(id)).stream())
        .filter(node -> !node.isRemoved())
        .toList();
  }

  /// A possible location of a chunk or shard.
  private record Replica(Node node, boolean up, boolean certain) {}

  private boolean isReadableFrom(Chunk chunk, Predicate<Replica> usable) {
    return replicas(chunk).anyMatch(usable)
        || (chunk.shardSet().isPresent()
            && shards(chunk).filter(shard -> replicas(shard).anyMatch(usable)).count()
                >= chunk.shardSet().get().scheme().data());
  }

  private List<Node> nodes(Chunk chunk, Predicate<Replica> filter) {
    return Stream.concat(Stream.of(chunk), shards(chunk))
        .flatMap(this::replicas)
        .filter(filter)
        .map(Replica::node)
        .toList();
  }

  private Stream<Chunk> shards(Chunk chunk) {
    return chunk.shardSet().stream()
        .flatMap(shardSet -> shardSet.shards().stream())
        .flatMap(id -> state.get(Chunk.key(id)).stream());
  }

  private Stream<Replica> replicas(Chunk chunk) {
    List<Integer> deleting = GarbageRows.deleters(state, chunk.id(), chunk.pg());
    return state.get(PlacementGroup.key(chunk.pg())).stream()
        .flatMap(group -> {
          Set<Integer> suspect = SuspectReplicas.of(state, group, chunk.id());
          return group.members().stream().filter(member -> !suspect.contains(member.node()));
        })
        .filter(member -> mayHave(member, chunk) && !deleting.contains(member.node()))
        .flatMap(member ->
            state.get(Node.key(member.node())).map(it -> replicaOn(it, member, chunk)).stream());
  }

  /// A leaving member is uncertain: it may not have finished backfilling, or it may have received a
  /// chunk that was committed only later.
  private Replica replicaOn(Node node, Member member, Chunk chunk) {
    boolean certain =
        member.acceptsWrites()
            || (member.state() == State.MOVING && chunk.epoch() < member.since());
    return new Replica(node, node.up() && !excludedNodes.contains(node.id()), certain);
  }

  private boolean mayHave(Member member, Chunk chunk) {
    return member.state() != State.BACKFILLING
        || chunk.epoch() >= member.since()
        || isSwept(member, chunk);
  }

  /// Returns whether the member's backfill sweep has passed the chunk.
  private boolean isSwept(Member member, Chunk chunk) {
    return state
        .get(Sweep.key(chunk.pg(), member.node()))
        .filter(sweep -> sweep.appliesTo(member))
        .filter(sweep -> sweep.done() || sweep.cursor().compareTo(chunk.id()) >= 0)
        .isPresent();
  }
}
