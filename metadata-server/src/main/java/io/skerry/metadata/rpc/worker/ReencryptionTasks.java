package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.command.keys.RecordReencryptionFailure;
import io.skerry.metadata.maintenance.erasure.TranscodeScheduler;
import io.skerry.metadata.maintenance.rekey.ReencryptionScheduler;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.extent.CompactionRange;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.MutationReply;
import io.skerry.proto.types.Job;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Selects file ranges to rewrite because they use an old file key, and records failures.
final class ReencryptionTasks {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Map<Integer, ReencryptionScheduler> schedulers = new ConcurrentHashMap<>();

  ReencryptionTasks(HandlerDependencies shared) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
  }

  private ReencryptionScheduler scheduler(GroupReplica replica) {
    return schedulers.computeIfAbsent(replica.group(), group -> new ReencryptionScheduler());
  }

  boolean hasPending(GroupReplica replica) {
    return !resolver.isPaused(Job.REENCRYPTION)
        && calls.readApplied(
            replica, view -> scheduler(replica).hasWork(view, mutations.nowMillis()));
  }

  /// Returns the ranges of the next task. If the next extent is too large for a worker's memory,
  /// splits it instead and returns none.
  List<CompactionRange> take(GroupReplica replica) {
    List<CompactionRange> found =
        calls.readApplied(replica, view -> scheduler(replica).take(view, mutations.nowMillis()));
    if (found.isEmpty() || found.getFirst().bytes() <= TranscodeScheduler.MAX_BYTES) {
      return found;
    }
    SplitExtent split =
        new SplitExtent(found.getFirst().extents().getFirst(), TranscodeScheduler.MAX_BYTES);
    mutations.submitWithoutSession(replica, Caller.SERVICE, split);
    return List.of();
  }

  MutationReply recordFailure(GroupReplica replica, Extent extent, String error) {
    Command command = new RecordReencryptionFailure(extent.namespace(), extent.inode(), error);
    return mutations.submitWithoutSession(replica, Caller.SERVICE, command).toReply();
  }
}
