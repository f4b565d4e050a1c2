package io.skerry.metadata.rpc.node;

import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.command.replication.RejectSources;
import io.skerry.metadata.command.replication.ReplaceCorruptReplicas.Replica;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ChunkDigestRequest;
import io.skerry.proto.rpc.GroupHeartbeatReply;
import io.skerry.proto.rpc.GroupHeartbeatRequest;
import io.skerry.proto.types.ChunkReceipt;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.PeerIdentity;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles a storage node's heartbeat to the leader of a data group: accepts task results,
/// corruption reports and digests, and responds with new tasks.
final class GroupHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(GroupHeartbeats.class);
  private static final int MAX_REPORTS = 4_096;
  private static final int MAX_SUSPECTS = 256;

  /// Heartbeat interval while anti-entropy is narrowing down a difference.
  private static final int BUSY_INTERVAL_MILLIS = 100;

  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CapabilityIssuer capabilities;
  private final MembershipHandlers.LeaderContext leader;
  private final CorruptionReports corruptionReports;
  private final NodeTaskMessages tasks;

  GroupHeartbeats(HandlerDependencies shared, MembershipHandlers.LeaderContext leader) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.capabilities = shared.capabilities();
    this.leader = leader;
    this.corruptionReports = new CorruptionReports(calls, mutations);
    this.tasks =
        new NodeTaskMessages(
            resolver, mutations, capabilities, leader.cluster(), leader.antiEntropy());
  }

  GroupHeartbeatReply handle(GroupHeartbeatRequest request) {
    GroupReplica replica = resolver.leader(request.getGroup());
    resolver.authentication().requireNotRevoked();
    Node node = checkNode(request, CurrentCall.identity());
    checkLimits(request);
    // First, because a receipt ends the fetch and may permit a deletion.
    rejectSources(replica, node, request);
    confirmTasks(replica, node, request);
    corruptionReports.handle(replica, node, request);
    corruptionReports.handlePacks(replica, node, request);
    List<ChunkDigestRequest> digestRequests =
        leader
            .antiEntropy()
            .group(replica.group())
            .map(it -> DigestMessages.exchange(it, node.id(), request))
            .orElse(List.of());
    GroupHeartbeatReply reply =
        calls.readApplied(replica, view -> tasks.buildReply(view, replica, node, request));
    return withDigestRequests(digestRequests, reply)
        .setRollbackMillis(resolver.snapshot().rollback().detectedMillis())
        .build();
  }

  private static GroupHeartbeatReply.Builder withDigestRequests(
      List<ChunkDigestRequest> digestRequests, GroupHeartbeatReply reply) {
    boolean searching = !digestRequests.stream().allMatch(ChunkDigestRequest::getFromStart);
    return reply.toBuilder()
        .addAllDigestQueries(digestRequests)
        .setNextHeartbeatMillis(searching ? BUSY_INTERVAL_MILLIS : reply.getNextHeartbeatMillis());
  }

  private Node checkNode(GroupHeartbeatRequest request, PeerIdentity identity) {
    if (request.getIncarnation() != leader.incarnation()) {
      throw new RpcException(
          ErrorCode.WRONG_CLUSTER,
          "incarnation mismatch: the cluster is at incarnation " + leader.incarnation());
    }
    return resolver
        .find(rows -> rows.topology().node(request.getNode()))
        .filter(node -> node.role() == Role.STORAGE && identity.role() == Role.STORAGE)
        .filter(node -> node.name().equals(identity.name()))
        .orElseThrow(() ->
            new RpcException(
                ErrorCode.ROLE_REFUSED,
                identity.principal() + " is not node " + request.getNode()));
  }

  private static void checkLimits(GroupHeartbeatRequest request) {
    if (request.getDeletedCount() + request.getFetchedCount() > MAX_REPORTS
        || request.getFailedCount() > MAX_REPORTS
        || request.getReadBackCount() > MAX_REPORTS
        || request.getRejectedCount() > MAX_REPORTS) {
      throw RpcException.invalid("a heartbeat can report at most " + MAX_REPORTS + " tasks");
    }
    if (request.getSuspectCount() > MAX_SUSPECTS || request.getSuspectPacksCount() > MAX_SUSPECTS) {
      throw RpcException.invalid(
          "a heartbeat can report at most " + MAX_SUSPECTS + " suspect replicas or packs");
    }
  }

  private void rejectSources(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getRejectedCount() == 0) {
      return;
    }
    List<RejectSources.Source> reported =
        request.getRejectedList().stream()
            .map(it ->
                new RejectSources.Source(
                    it.getNode(),
                    it.getReplica().getPg(),
                    RequestMapper.chunk(it.getReplica().getChunk())))
            .toList();
    List<RejectSources.Source> sources =
        calls.readApplied(
            replica,
            view ->
                reported.stream().filter(it -> RejectSources.isNew(view, node.id(), it)).toList());
    if (!sources.isEmpty()) {
      mutations.submitWithoutSession(
          replica, Caller.SERVICE, new RejectSources(node.id(), sources));
      LOG.atWarn()
          .addKeyValue("node", node.name())
          .addKeyValue(
              "sources",
              sources.stream()
                  .flatMap(it -> resolver.snapshot().topology().node(it.node()).stream())
                  .map(Node::name)
                  .distinct()
                  .toList())
          .addKeyValue("firstChunk", sources.getFirst().chunk())
          .log("node received data that does not match the committed digest");
    }
  }

  private void confirmTasks(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    if (request.getFailedCount() > 0) {
      LOG.atWarn()
          .addKeyValue("node", node.name())
          .addKeyValue("failed", request.getFailedCount())
          .addKeyValue("firstError", request.getFailed(0).getReason())
          .log("node reported failed tasks");
    }
    if (request.getDeletedCount() + request.getFetchedCount() > 0) {
      List<ChunkReceipt> fetched =
          capabilities.verifyReceipts(request.getFetchedList(), resolver.snapshot()).stream()
              .filter(receipt -> receipt.node() == node.id())
              .toList();
      mutations.submitWithoutSession(
          replica,
          Caller.SERVICE,
          new ConfirmTasks(
              node.id(),
              request.getDeletedList().stream()
                  .map(it -> new Replica(it.getPg(), RequestMapper.chunk(it.getChunk())))
                  .toList(),
              fetched));
    }
  }
}
