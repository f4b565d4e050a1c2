package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.DigestQuestion;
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

  /// Heartbeat interval while anti-entropy is narrowing down a difference.
  private static final int NEXT_MILLIS_BUSY = 100;

  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final CapabilityIssuer grants;
  private final MembershipHandlers.Leader leader;
  private final CorruptionReports damage;
  private final NodeTaskMessages instructions;
  private final ProgressTokens marks;

  GroupHeartbeats(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer grants,
      MembershipHandlers.Leader leader) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.grants = grants;
    this.leader = leader;
    this.damage = new CorruptionReports(calls, mutations);
    this.instructions =
        new NodeTaskMessages(access, mutations, grants, leader.cluster(), leader.convergences());
    this.marks = new ProgressTokens(access, calls, keys, leader.setBack());
  }

  GroupHeartbeatReply answer(GroupHeartbeatRequest request) {
    GroupReplica replica = access.leader(request.getGroup());
    access.refuseGone();
    Node node = checkNode(request, RequestResolver.identity());
    ByteString mark = marks.exchange(replica, request.getMark());
    confirm(replica, node, request);
    damage.take(replica, node, request);
    List<DigestQuestion> questions =
        leader
            .convergences()
            .group(replica.group())
            .map(it -> DigestMessages.exchange(it, node.id(), request))
            .orElse(List.of());
    GroupHeartbeatReply reply =
        calls.readApplied(replica, view -> instructions.of(view, replica, node));
    return with(questions, reply).setMark(mark).build();
  }

  private static GroupHeartbeatReply.Builder with(
      List<DigestQuestion> questions, GroupHeartbeatReply reply) {
    boolean searching = !questions.stream().allMatch(DigestQuestion::getWhole);
    return reply.toBuilder()
        .addAllQuestions(questions)
        .setNextMillis(searching ? NEXT_MILLIS_BUSY : reply.getNextMillis());
  }

  private Node checkNode(GroupHeartbeatRequest request, PeerIdentity identity) {
    if (request.getIncarnation() != leader.incarnation()) {
      throw new RpcException(
          ErrorCode.WRONG_CLUSTER, "incarnation mismatch: the cluster is at incarnation " + leader.incarnation());
    }
    return access
        .find(rows -> rows.node(request.getNode()))
        .filter(node -> node.role() == Role.STORAGE && identity.role() == Role.STORAGE)
        .filter(node -> node.name().equals(identity.name()))
        .orElseThrow(
            () ->
                new RpcException(
                    ErrorCode.ROLE_REFUSED,
                    identity.principal() + " is not node " + request.getNode()));
  }

  private void confirm(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    int reports = request.getDeletedCount() + request.getFetchedCount();
    if (reports > MAX_REPORTS || request.getFailedCount() > MAX_REPORTS) {
      throw RequestMapper.invalid("a heartbeat can report at most " + MAX_REPORTS + " tasks");
    }
    if (request.getFailedCount() > 0) {
      LOG.atWarn()
          .addKeyValue("node", node.name())
          .addKeyValue("failed", request.getFailedCount())
          .addKeyValue("firstError", request.getFailed(0).getReason())
          .log("node reported failed tasks");
    }
    if (reports > 0) {
      List<ChunkReceipt> fetched =
          grants.verified(request.getFetchedList(), access.rows()).stream()
              .filter(receipt -> receipt.node() == node.id())
              .toList();
      mutations.submitFree(
          replica,
          Caller.SERVICE,
          new ConfirmTasks(
              node.id(),
              request.getDeletedList().stream().map(RequestMapper::chunk).toList(),
              fetched));
    }
  }
}
