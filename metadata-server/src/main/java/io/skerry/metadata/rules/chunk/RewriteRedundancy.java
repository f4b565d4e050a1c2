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

/// The redundancy that a worker's new chunk needs before it replaces extents (P6): that of the best
/// protected chunk among them, unless the namespace's policy now specifies less.
///
/// @param losses number of storage node losses that the new chunk must tolerate
public record RewriteRedundancy(Namespace.Policy policy, int losses) {
  /// @param extents at least one; those whose chunks no longer exist are ignored
  public static RewriteRedundancy of(StateReader state, List<Extent> extents) {
    Namespace.Policy policy =
        state.get(Namespace.key(extents.getFirst().namespace())).orElseThrow().policy();
    int losses =
        extents.stream()
            .map(Extent::chunk)
            .distinct()
            .flatMap(id -> state.get(Chunk.key(id)).stream())
            .mapToInt(chunk -> Math.min(tolerated(state, policy, chunk), target(policy, chunk)))
            .reduce(0, Math::max);
    return new RewriteRedundancy(policy, losses);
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
    long replicas =
        state.get(PlacementGroup.key(chunk.pg())).stream()
            .flatMap(group -> group.members().stream())
            .filter(member -> isExpectedToStore(member, chunk))
            .flatMap(member -> state.get(Node.key(member.node())).stream())
            .filter(node -> node.up() && !policy.isAsync(node))
            .filter(
                node -> state.get(MissingReplica.key(node.id(), chunk.pg(), chunk.id())).isEmpty())
            .count();
    return (int) replicas - 1;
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
