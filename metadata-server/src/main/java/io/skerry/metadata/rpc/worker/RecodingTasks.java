package io.skerry.metadata.rpc.worker;

import io.skerry.metadata.command.compaction.SplitExtent;
import io.skerry.metadata.maintenance.erasure.RecodingDesk;
import io.skerry.metadata.model.Job;
import io.skerry.metadata.placement.SpareRoom;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.auth.Access;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.extent.Stretch;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.ClusterMap;
import io.skerry.proto.rpc.TakeTaskRequest;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// Stretches of files that workers write anew since they lie in fragments of a former coding. To a
/// worker they are compactions: see docs/adr/0145-recoding.md.
final class RecodingTasks {
  private final Access access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Map<Integer, RecodingDesk> desks = new ConcurrentHashMap<>();

  RecodingTasks(Access access, GroupCalls calls, Mutations mutations) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
  }

  private RecodingDesk desk(GroupReplica replica) {
    return desks.computeIfAbsent(replica.group(), group -> new RecodingDesk());
  }

  boolean waiting(GroupReplica replica) {
    return !access.paused(Job.CODING)
        && calls.readApplied(replica, view -> desk(replica).waiting(view, mutations.nowMillis()));
  }

  /// The next one, no longer than a worker can hold.
  Optional<Stretch> take(GroupReplica replica) {
    Optional<Stretch> found = access.paused(Job.CODING) ? Optional.empty() : next(replica);
    if (found.isEmpty() || fits(found.get())) {
      return found;
    }
    SplitExtent split = new SplitExtent(found.get().extents().getFirst(), RecodingDesk.BYTES_MAX);
    mutations.submitFree(replica, Caller.SERVICE, split);
    return next(replica).filter(RecodingTasks::fits);
  }

  private Optional<Stretch> next(GroupReplica replica) {
    return calls.readApplied(replica, view -> desk(replica).take(view, mutations.nowMillis()));
  }

  private static boolean fits(Stretch stretch) {
    return stretch.bytes() <= RecodingDesk.BYTES_MAX;
  }

  /// The request of a worker, who is to avoid nodes without spare room, too.
  TakeTaskRequest sparing(GroupReplica replica, TakeTaskRequest request) {
    return request.toBuilder()
        .addAllAvoidNodes(
            calls.readApplied(replica, view -> SpareRoom.lacking(ClusterMap.of(view))))
        .build();
  }
}
