package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.membership.HealthProblem;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.ClusterIdentity;
import io.skerry.metadata.model.Namespace;
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.model.PlacementGroup;
import io.skerry.metadata.model.Roles;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.proto.rpc.CodingInfo;
import io.skerry.proto.rpc.DescribeClusterReply;
import io.skerry.proto.rpc.GroupInfo;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.ListGroupsReply;
import io.skerry.proto.rpc.ListUsersReply;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.PlacementGroupInfo;
import io.skerry.proto.rpc.Problem;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.UserInfo;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.Role;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/// Converts root group rows to the protobuf responses of administrative calls.
final class ClusterReplies {
  private ClusterReplies() {}

  static DescribeClusterReply cluster(
      RootGroupSnapshot rows,
      List<GroupReplica> replicas,
      AdvertisedServers voters,
      HeartbeatTracker ledger) {
    DescribeClusterReply.Builder reply =
        DescribeClusterReply.newBuilder()
            .setCluster(voters.cluster())
            .setIncarnation(rows.cluster().map(ClusterIdentity::incarnation).orElse(0L))
            .setMapVersion(rows.mapVersion());
    for (GroupReplica replica : replicas) {
      reply.addGroups(
          GroupInfo.newBuilder()
              .setGroup(replica.group())
              .setLeader(replica.leaderAddress().map(voters::nodeOf).orElse(""))
              .addAllMembers(replica.members().stream().map(voters::nodeOf).toList())
              .setAppliedIndex(replica.appliedIndex()));
    }
    ledger
        .voters()
        .forEach(voter -> reply.addNodes(node(voter, duty(voter.peer(), replicas, rows))));
    rows.nodes().forEach(node -> reply.addNodes(node(node, ledger)));
    rows.placementGroups().stream()
        .filter(group -> !group.dissolved())
        .forEach(group -> reply.addPlacementGroups(placementGroup(group)));
    return reply.build();
  }

  private static PlacementGroupInfo placementGroup(PlacementGroup group) {
    PlacementGroupInfo.Builder info =
        PlacementGroupInfo.newBuilder()
            .setPg(group.id())
            .setEpoch(group.epoch())
            .setCopies(group.replicas())
            .setStripe(group.stripe());
    for (PlacementGroup.Member member : group.members()) {
      info.addNodes(member.node()).addStates(member.state().name().toLowerCase(Locale.ROOT));
    }
    return info.build();
  }

  private static NodeInfo node(HeartbeatTracker.Voter voter, String duty) {
    Peer peer = voter.peer();
    return NodeInfo.newBuilder()
        .setName(peer.name())
        .setRole(Role.METADATA.word())
        .setSite(peer.place().site())
        .setRack(peer.place().rack())
        .setAddress(peer.address())
        .setState(voter.up() ? "up" : "down")
        .setLastSeenMillisAgo(voter.silence().toMillis())
        .setDuty(duty)
        .build();
  }

  private static String duty(Peer peer, List<GroupReplica> replicas, RootGroupSnapshot rows) {
    if (!peer.wanted()) {
      return "leaving";
    }
    boolean everywhere =
        replicas.stream()
            .filter(replica -> !replica.members().isEmpty())
            .allMatch(replica -> rows.seated(peer, replica));
    String there = peer.votes() ? "serving" : "learner";
    return everywhere ? there : "joining";
  }

  static NodeInfo node(Node node, HeartbeatTracker ledger) {
    Node.Space space = ledger.space(node.id()).orElse(node.space());
    return NodeInfo.newBuilder()
        .setNode(node.id())
        .setName(node.name())
        .setRole(node.role().word())
        .setSite(node.place().site())
        .setRack(node.place().rack())
        .setAddress(node.address())
        .setState(node.up() ? "up" : "down")
        .setCapacityBytes(space.capacityBytes())
        .setFreeBytes(space.freeBytes())
        .setLastSeenMillisAgo(ledger.silence(node.id()).toMillis())
        .setDuty(duty(node, ledger))
        .build();
  }

  private static String duty(Node node, HeartbeatTracker ledger) {
    boolean away = node.duty() == Node.Duty.SERVING && !ledger.absence(node.id()).isZero();
    return away ? "maintenance" : node.duty().name().toLowerCase(Locale.ROOT);
  }

  static HealthReply health(HealthCheck.Report report) {
    HealthReply.Builder reply =
        HealthReply.newBuilder()
            .setStatus(report.status().name().toLowerCase(Locale.ROOT))
            .setDebts(report.missingReplicas())
            .setDivergent(report.inconsistent())
            .addAllActivities(report.activities())
            .addAllWarnings(report.warnings());
    for (HealthProblem problem : report.problems()) {
      reply.addProblems(
          Problem.newBuilder()
              .setSubject(problem.subject())
              .setWhat(problem.what())
              .setDoing(problem.doing())
              .setTodo(problem.todo()));
    }
    return reply.build();
  }

  static NamespaceInfo namespace(Namespace namespace, RootGroupSnapshot rows) {
    NamespaceInfo.Builder info = NamespaceInfo.newBuilder();
    namespace
        .policy()
        .coding()
        .ifPresent(
            rule ->
                info.setCoding(
                    CodingInfo.newBuilder()
                        .setData(rule.coding().data())
                        .setParity(rule.coding().parity())
                        .setAfterSeconds(rule.afterSeconds())));
    return info.setId(namespace.id())
        .setName(namespace.name())
        .setOwner(rows.userName(namespace.uid()))
        .setGroup(rows.groupName(namespace.gid()))
        .setMode(namespace.mode())
        .setMetadataGroup(namespace.group())
        .setCopies(namespace.policy().replicas())
        .setMinCopies(namespace.policy().minReplicas())
        .setBlockBytes(namespace.policy().blockBytes())
        .setChunkBytes(namespace.policy().chunkBytes())
        .setInlineBytes(namespace.policy().inlineBytes())
        .setHomeSite(namespace.homeSite())
        .addAllVoters(rows.metadataGroup(namespace.group()).voters())
        .addAllRoles(roles(namespace, rows))
        .addAllSites(namespace.policy().sites().ofReplicas())
        .setQuotaBytes(namespace.quota().bytes())
        .setQuotaInodes(namespace.quota().inodes())
        .setTrashSeconds(namespace.trashSeconds())
        .setCompression(namespace.policy().compression().number())
        .build();
  }

  private static List<RoleGrant> roles(Namespace namespace, RootGroupSnapshot rows) {
    Roles roles = namespace.roles().withUser(namespace.uid(), NamespaceRole.OWNER);
    List<RoleGrant> all = new ArrayList<>();
    roles.users().forEach((uid, role) -> all.add(grant(GrantRole.USER + rows.userName(uid), role)));
    roles
        .groups()
        .forEach((gid, role) -> all.add(grant(GrantRole.GROUP + rows.groupName(gid), role)));
    all.add(grant(GrantRole.EVERYBODY, roles.everybody()));
    return all;
  }

  private static RoleGrant grant(String grantee, NamespaceRole role) {
    return RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
  }

  /// @param role the role in the caller's certificate, or empty
  static UserInfo user(User user, String role, RootGroupSnapshot rows) {
    return UserInfo.newBuilder()
        .setName(user.name())
        .setUid(user.uid())
        .setGid(user.gid())
        .setGroup(rows.groupName(user.gid()))
        .addAllGroups(user.groups().stream().map(rows::groupName).toList())
        .setRole(role)
        .setRevokedAtMillis(user.revokedAtMillis())
        .addAllActsFor(user.actsFor().stream().map(RequestMapper::range).toList())
        .build();
  }

  /// Describes a worker, which has no user row.
  static UserInfo worker(String name) {
    return UserInfo.newBuilder().setName(name).setRole(Role.WORKER.word()).build();
  }

  static ListUsersReply users(RootGroupSnapshot rows) {
    ListUsersReply.Builder reply = ListUsersReply.newBuilder();
    rows.users().forEach(user -> reply.addUsers(user(user, "", rows)));
    return reply.build();
  }

  static ListGroupsReply groups(RootGroupSnapshot rows) {
    ListGroupsReply.Builder reply = ListGroupsReply.newBuilder();
    rows.userGroups().forEach(group -> reply.addGroups(group(group)));
    return reply.build();
  }

  static UserGroupInfo group(UserGroup group) {
    return UserGroupInfo.newBuilder().setName(group.name()).setGid(group.gid()).build();
  }
}
