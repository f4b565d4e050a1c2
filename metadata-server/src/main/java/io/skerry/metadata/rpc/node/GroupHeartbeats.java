package io.skerry.metadata.rpc.node;

import com.google.protobuf.ByteString;
import io.skerry.metadata.command.replication.ConfirmTasks;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.Failure;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.Translation;
import io.skerry.metadata.rpc.auth.Access;
import io.skerry.metadata.rpc.auth.Grants;
import io.skerry.metadata.rpc.auth.Mutations;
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

/// What a storage node tells the leader of a data group, and what it is told.
final class GroupHeartbeats {
  private static final Logger LOG = LoggerFactory.getLogger(GroupHeartbeats.class);
  private static final int REPORTS_MAX = 4_096;

  /// While there is more to do than fits into one answer.
  private static final int NEXT_MILLIS_BUSY = 100;

  private final Access access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final Grants grants;
  private final MembershipHandlers.Leader leader;
  private final DamageReports damage;
  private final Instructions instructions;
  private final ProgressMarks marks;

  GroupHeartbeats(
      Access access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      Grants grants,
      MembershipHandlers.Leader leader) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.grants = grants;
    this.leader = leader;
    this.damage = new DamageReports(calls, mutations);
    this.instructions =
        new Instructions(access, mutations, grants, leader.cluster(), leader.convergences());
    this.marks = new ProgressMarks(access, calls, keys, leader.setBack());
  }

  GroupHeartbeatReply answer(GroupHeartbeatRequest request) {
    GroupReplica replica = access.leader(request.getGroup());
    access.refuseGone();
    Node node = checkNode(request, Access.identity());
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
      throw new Failure(ErrorCode.WRONG_CLUSTER, "this is incarnation " + leader.incarnation());
    }
    return access
        .find(rows -> rows.node(request.getNode()))
        .filter(node -> node.role() == Role.STORAGE && identity.role() == Role.STORAGE)
        .filter(node -> node.name().equals(identity.name()))
        .orElseThrow(
            () ->
                new Failure(
                    ErrorCode.ROLE_REFUSED,
                    identity.principal() + " is not node " + request.getNode()));
  }

  private void confirm(GroupReplica replica, Node node, GroupHeartbeatRequest request) {
    int reports = request.getDeletedCount() + request.getFetchedCount();
    if (reports > REPORTS_MAX || request.getFailedCount() > REPORTS_MAX) {
      throw Translation.invalid("a heartbeat reports at most " + REPORTS_MAX + " tasks");
    }
    if (request.getFailedCount() > 0) {
      LOG.atWarn()
          .addKeyValue("node", node.name())
          .addKeyValue("failed", request.getFailedCount())
          .addKeyValue("first", request.getFailed(0).getReason())
          .log("node could not do its tasks");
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
              request.getDeletedList().stream().map(Translation::chunk).toList(),
              fetched));
    }
  }
}
