package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.MissingReplica;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// The redundancy that a worker's new chunk needs before it replaces extents (P6): that of the best
/// protected chunk among them, unless the namespace's policy now specifies less.
///
/// @param losses number of storage node losses that the new chunk must tolerate
/// @param sites number of sites that must store it
public record RewriteRedundancy(Namespace.Policy policy, int losses, int sites) {
  /// @param extents at least one; those whose chunks no longer exist are ignored
  public static RewriteRedundancy of(StateReader state, List<Extent> extents) {
    Namespace.Policy policy =
        state.get(Namespace.key(extents.getFirst().namespace())).orElseThrow().policy();
    List<Chunk> chunks =
        extents.stream()
            .map(Extent::chunk)
            .distinct()
            .flatMap(id -> state.get(Chunk.key(id)).stream())
            .toList();
    int losses =
        chunks.stream()
            .mapToInt(chunk -> Math.min(tolerated(state, policy, chunk), target(policy, chunk)))
            .reduce(0, Math::max);
    int sites = chunks.stream().mapToInt(chunk -> sites(state, policy, chunk)).reduce(1, Math::max);
    return new RewriteRedundancy(policy, losses, sites);
  }

  /// Returns the scheme with which the new chunk must be committed, or empty if replicas suffice.
  public Optional<ErasureScheme> requiredScheme() {
    return policy
        .erasureRule()
        .map(Namespace.ErasureRule::scheme)
        .filter(any -> losses >= policy.replicas());
  }

  /// Checks the new chunk. An inline chunk passes, because it depends on no storage node.
  ///
  /// @throws RejectedException `NOT_ENOUGH_REPLICAS` if it tolerates too few losses
  public void require(StateReader state, ChunkId id) throws RejectedException {
    Chunk chunk = state.get(Chunk.key(id)).orElseThrow();
    if (chunk.isInline()) {
      return;
    }
    long tolerated =
        chunk.shardSet().isPresent()
            ? ErasureCodedChunks.availableShards(state, chunk)
                - chunk.shardSet().get().scheme().data()
            : tolerated(state, policy, chunk);
    if (tolerated < losses) {
      throw new RejectedException(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          "Chunk %s must tolerate the loss of %d node(s), like the old data; see skerry health"
              .formatted(id, losses));
    }
    if (sites(state, policy, chunk) < sites) {
      throw new RejectedException(
          ErrorCode.NOT_ENOUGH_REPLICAS,
          "Chunk %s must be stored at %d sites, like the old data; see skerry health"
              .formatted(id, sites));
    }
  }

  private static int target(Namespace.Policy policy, Chunk replaced) {
    if (replaced.shardSet().isPresent() && policy.erasureRule().isPresent()) {
      return policy.erasureRule().get().scheme().parity();
    }
    int asynchronous = policy.asyncSites().stream().mapToInt(policy.sites()::replicasAt).sum();
    return policy.replicas() - asynchronous - 1;
  }

  /// Counts only replicas on nodes that are up, so that compaction continues during an outage.
  private static int tolerated(StateReader state, Namespace.Policy policy, Chunk chunk) {
    if (chunk.isExternal()) {
      return target(policy, chunk);
    }
    if (chunk.shardSet().isPresent()) {
      return chunk.shardSet().get().scheme().parity();
    }
    return (int) holders(state, chunk).filter(node -> node.up() && !policy.isAsync(node)).count()
        - 1;
  }

  /// Counts sites up to `minSites`, including those that are down: a rewrite during an outage must
  /// not take away the replicas that such a site already has.
  private static int sites(StateReader state, Namespace.Policy policy, Chunk chunk) {
    if (policy.minSites() == 1
        || chunk.isInline()
        || chunk.isExternal()
        || chunk.shardSet().isPresent()) {
      return policy.minSites();
    }
    return (int)
        holders(state, chunk)
            .map(node -> node.location().site())
            .distinct()
            .limit(policy.minSites())
            .count();
  }

  private static Stream<Node> holders(StateReader state, Chunk chunk) {
    return state.get(PlacementGroup.key(chunk.pg())).stream()
        .flatMap(group -> group.members().stream())
        .filter(member -> isExpectedToStore(member, chunk))
        .flatMap(member -> state.get(Node.key(member.node())).stream())
        .filter(node -> state.get(MissingReplica.key(node.id(), chunk.pg(), chunk.id())).isEmpty());
  }

  private static boolean isExpectedToStore(PlacementGroup.Member member, Chunk chunk) {
    return switch (member.state()) {
      case FULL -> true;
      case BACKFILLING -> chunk.epoch() >= member.since();
      case MOVING, LEAVING -> chunk.epoch() < member.since();
      case SURPLUS -> false;
    };
  }
}
