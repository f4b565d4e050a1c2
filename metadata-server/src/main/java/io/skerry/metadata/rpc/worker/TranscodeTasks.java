package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.maintenance.erasure.TranscodeScheduler;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.rpc.ClaimTaskRequest;
import io.skerry.proto.types.Job;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Selects file ranges to rewrite because they use a previous erasure scheme (ADR 0019). Workers
/// receive them as ordinary compaction tasks.
final class TranscodeTasks {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Map<Integer, TranscodeScheduler> schedulers = new ConcurrentHashMap<>();

  TranscodeTasks(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  private TranscodeScheduler scheduler(GroupReplica replica) {
    return schedulers.computeIfAbsent(replica.group(), group -> new TranscodeScheduler());
  }

  boolean hasPending(GroupReplica replica) {
    return !resolver.isPaused(Job.ERASURE_CODING)
        && calls.readApplied(
            replica, view -> scheduler(replica).hasWork(view, mutations.nowMillis()));
  }

  /// Returns the next range, first splitting an extent that is too large for a worker's memory.
  Optional<CompactionRange> take(GroupReplica replica) {
    Optional<CompactionRange> found =
        resolver.isPaused(Job.ERASURE_CODING) ? Optional.empty() : next(replica);
    if (found.isEmpty() || fits(found.get())) {
      return found;
    }
    SplitExtent split =
        new SplitExtent(found.get().extents().getFirst(), TranscodeScheduler.MAX_BYTES);
    mutations.submitWithoutSession(replica, Caller.SERVICE, split);
    return next(replica).filter(TranscodeTasks::fits);
  }

  private Optional<CompactionRange> next(GroupReplica replica) {
    return calls.readApplied(replica, view -> scheduler(replica).take(view, mutations.nowMillis()));
  }

  private static boolean fits(CompactionRange range) {
    return range.bytes() <= TranscodeScheduler.MAX_BYTES;
  }

  /// Adds the nodes that are low on free space to the request's nodes to avoid.
  ClaimTaskRequest avoidingFullNodes(GroupReplica replica, ClaimTaskRequest request) {
    return request.toBuilder()
        .addAllAvoidNodes(
            calls.readApplied(
                replica, view -> BackgroundWriteHeadroom.excludedNodes(ClusterMap.of(view))))
        .build();
  }
}
