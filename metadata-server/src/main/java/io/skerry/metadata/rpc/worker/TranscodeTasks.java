package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.maintenance.erasure.TranscodeScheduler;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.placement.BackgroundWriteHeadroom;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.rpc.TakeTaskRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Selects file ranges to rewrite because they use a previous erasure scheme (ADR 0145). Workers
/// receive them as ordinary compaction tasks.
final class TranscodeTasks {
  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Map<Integer, TranscodeScheduler> desks = new ConcurrentHashMap<>();

  TranscodeTasks(RequestResolver access, GroupCalls calls, Mutations mutations) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
  }

  private TranscodeScheduler desk(GroupReplica replica) {
    return desks.computeIfAbsent(replica.group(), group -> new TranscodeScheduler());
  }

  boolean waiting(GroupReplica replica) {
    return !access.paused(Job.CODING)
        && calls.readApplied(replica, view -> desk(replica).waiting(view, mutations.nowMillis()));
  }

  /// Returns the next range, first splitting an extent that is too large for a worker's memory.
  Optional<CompactionRange> take(GroupReplica replica) {
    Optional<CompactionRange> found = access.paused(Job.CODING) ? Optional.empty() : next(replica);
    if (found.isEmpty() || fits(found.get())) {
      return found;
    }
    SplitExtent split =
        new SplitExtent(found.get().extents().getFirst(), TranscodeScheduler.MAX_BYTES);
    mutations.submitFree(replica, Caller.SERVICE, split);
    return next(replica).filter(TranscodeTasks::fits);
  }

  private Optional<CompactionRange> next(GroupReplica replica) {
    return calls.readApplied(replica, view -> desk(replica).take(view, mutations.nowMillis()));
  }

  private static boolean fits(CompactionRange stretch) {
    return stretch.bytes() <= TranscodeScheduler.MAX_BYTES;
  }

  /// Adds the nodes that are low on free space to the request's nodes to avoid.
  TakeTaskRequest sparing(GroupReplica replica, TakeTaskRequest request) {
    return request.toBuilder()
        .addAllAvoidNodes(
            calls.readApplied(
                replica, view -> BackgroundWriteHeadroom.lacking(ClusterMap.of(view))))
        .build();
  }
}
