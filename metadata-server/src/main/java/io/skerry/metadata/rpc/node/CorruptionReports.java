package io.skerry.metadata.rpc.node;

import io.skerry.metadata.command.replication.ReplaceCorruptReplicas;
import io.skerry.metadata.command.tiering.SuspectPacks;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkId;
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
  void handle(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getCorruptCount() == 0) {
      return;
    }
    if (request.getCorruptCount() > ReplaceCorruptReplicas.MAX_REPLICAS) {
      throw RpcException.invalid(
          "a heartbeat can report at most "
              + ReplaceCorruptReplicas.MAX_REPLICAS
              + " corrupt replicas");
    }
    List<ReplaceCorruptReplicas.Replica> reported =
        request.getCorruptList().stream()
            .map(corrupt ->
                new ReplaceCorruptReplicas.Replica(
                    corrupt.getPg(), RequestMapper.chunk(corrupt.getChunk())))
            .toList();
    List<ReplaceCorruptReplicas.Replica> unrecorded =
        calls.readApplied(
            replica,
            view ->
                reported.stream()
                    .filter(
                        corrupt -> ReplaceCorruptReplicas.needsMarking(view, node.id(), corrupt))
                    .toList());
    if (!unrecorded.isEmpty()) {
      mutations.submitWithoutSession(
          replica, Caller.SERVICE, new ReplaceCorruptReplicas(node.id(), unrecorded));
      LOG.atWarn()
          .addKeyValue("group", replica.group())
          .addKeyValue("node", node.name())
          .addKeyValue("replicas", unrecorded.size())
          .addKeyValue("firstChunk", unrecorded.get(0).chunk())
          .log("node reported corrupt replicas");
    }
  }

  /// Has workers check the packs that the node found missing or corrupt.
  void handlePacks(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getSuspectPacksCount() == 0) {
      return;
    }
    List<ChunkId> packs =
        calls.readApplied(
            replica,
            view ->
                request.getSuspectPacksList().stream()
                    .flatMap(id -> view.get(Pack.key(RequestMapper.chunk(id))).stream())
                    .filter(pack -> pack.state() == Pack.State.STORED)
                    .map(Pack::id)
                    .toList());
    if (!packs.isEmpty()) {
      mutations.submitWithoutSession(
          replica, Caller.SERVICE, new SuspectPacks(mutations.nowMillis(), packs));
      LOG.atWarn()
          .addKeyValue("node", node.name())
          .addKeyValue("packs", packs.size())
          .addKeyValue("firstPack", packs.getFirst())
          .log("node reported missing or corrupt packs");
    }
  }
}
