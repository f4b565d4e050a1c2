package io.skerry.metadata.rpc.node;

import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles storage nodes' reports of corrupt replicas. A node repeats a report until the replica is
/// repaired; only new reports are written to the Raft log.
final class CorruptionReports {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionReports.class);

  private final GroupCalls calls;
  private final Mutations mutations;

  CorruptionReports(GroupCalls calls, Mutations mutations) {
    this.calls = calls;
    this.mutations = mutations;
  }

  /// Schedules the replacement of the reported replicas for which a healthy source exists. Blocks
  /// until that is committed.
  void take(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getDamagedCount() == 0) {
      return;
    }
    if (request.getDamagedCount() > ReplaceCorruptReplicas.MAX_REPLICAS) {
      throw RequestMapper.invalid(
          "a heartbeat can report at most " + ReplaceCorruptReplicas.MAX_REPLICAS + " corrupt replicas");
    }
    List<ReplaceCorruptReplicas.Copy> named =
        request.getDamagedList().stream()
            .map(
                copy ->
                    new ReplaceCorruptReplicas.Copy(
                        copy.getPg(), RequestMapper.chunk(copy.getChunk())))
            .toList();
    List<ReplaceCorruptReplicas.Copy> news =
        calls.readApplied(
            replica,
            view ->
                named.stream()
                    .filter(copy -> ReplaceCorruptReplicas.wanted(view, node.id(), copy))
                    .toList());
    if (!news.isEmpty()) {
      mutations.submitFree(replica, Caller.SERVICE, new ReplaceCorruptReplicas(node.id(), news));
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("node", node.name())
          .addKeyValue("replicas", news.size())
          .addKeyValue("firstChunk", news.get(0).chunk())
          .log("node reported corrupt replicas");
    }
  }
}
