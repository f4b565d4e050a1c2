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

/// What storage nodes say of copies that they have found damaged. They repeat it while it is so;
/// only what is new costs an entry of the log.
final class CorruptionReports {
  private static final Logger LOG = LoggerFactory.getLogger(CorruptionReports.class);

  private final GroupCalls calls;
  private final Mutations mutations;

  CorruptionReports(GroupCalls calls, Mutations mutations) {
    this.calls = calls;
    this.mutations = mutations;
  }

  /// Has the copies replaced, as far as others have better ones. When it returns, that is
  /// committed.
  void take(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getDamagedCount() == 0) {
      return;
    }
    if (request.getDamagedCount() > ReplaceCorruptReplicas.MAX_REPLICAS) {
      throw RequestMapper.invalid(
          "a heartbeat names at most " + ReplaceCorruptReplicas.MAX_REPLICAS + " damaged copies");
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
          .addKeyValue("copies", news.size())
          .addKeyValue("first", news.get(0).chunk())
          .log("a node has found copies damaged");
    }
  }
}
