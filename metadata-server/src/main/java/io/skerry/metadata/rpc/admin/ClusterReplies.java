package io.skerry.metadata.rpc.admin;

import io.skerry.metadata.command.policy.GrantRole;
import io.skerry.metadata.command.policy.StoredSettings;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.health.MassRewrite;
import io.skerry.metadata.health.RollbackReport;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.TelemetryReports;
import io.skerry.metadata.model.account.ProviderAccount;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.chunk.PlacementGroup;
import io.skerry.metadata.model.cluster.ClusterIdentity;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.namespace.Roles;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.proto.health.AsyncSiteStatus;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.ProblemCode;
import io.skerry.proto.rpc.AsyncSiteInfo;
import io.skerry.proto.rpc.DescribeClusterReply;
import io.skerry.proto.rpc.GroupInfo;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.ListGroupsReply;
import io.skerry.proto.rpc.ListUsersReply;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NodeInfo;
import io.skerry.proto.rpc.PlacementGroupInfo;
import io.skerry.proto.rpc.ProviderAccountInfo;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.UserInfo;
import io.skerry.proto.rpc.WireNodeState;
import io.skerry.proto.types.AccountState;
import io.skerry.proto.types.AdminState;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NodeState;
import io.skerry.proto.types.PlacementState;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.HealthMessages;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.PeerIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Converts root group rows to the protobuf responses of administrative calls.
final class ClusterReplies {
  private ClusterReplies() {}

  static DescribeClusterReply cluster(
      RootGroupSnapshot rows,
      List<GroupReplica> replicas,
      AdvertisedServers servers,
      HeartbeatTracker heartbeats) {
    DescribeClusterReply.Builder reply =
        DescribeClusterReply.newBuilder()
            .setCluster(servers.cluster())
            .setIncarnation(rows.cluster().map(ClusterIdentity::incarnation).orElse(0L))
            .setMapVersion(rows.topology().mapVersion());
    for (GroupReplica replica : replicas) {
      reply.addGroups(
          GroupInfo.newBuilder()
              .setGroup(replica.group())
              .setLeader(replica.leaderAddress().map(servers::nameOf).orElse(""))
              .addAllMembers(replica.voters().stream().map(servers::nameOf).toList())
              .setAppliedIndex(replica.appliedIndex()));
    }
    heartbeats
        .voters()
        .forEach(voter -> reply.addNodes(node(voter, adminState(voter.peer(), replicas, rows))));
    rows.topology().nodes().forEach(node -> reply.addNodes(node(node, heartbeats)));
    rows.topology().placementGroups().stream()
        .filter(group -> !group.isTombstone())
        .forEach(group -> reply.addPlacementGroups(placementGroup(group)));
    return reply.build();
  }

  /// Adds the telemetry of the servers that are up.
  static DescribeClusterReply withTelemetry(
      DescribeClusterReply cluster, TelemetryReports reports) {
    DescribeClusterReply.Builder reply = cluster.toBuilder();
    for (NodeInfo.Builder node : reply.getNodesBuilderList()) {
      if (WireEnum.NODE_STATE.decode(node.getState()) == NodeState.UP) {
        reports
            .get(WireEnum.ROLE.decode(node.getRole()).label() + '/' + node.getName())
            .ifPresent(node::setTelemetry);
      }
    }
    return reply.build();
  }

  private static PlacementGroupInfo placementGroup(PlacementGroup group) {
    PlacementGroupInfo.Builder info =
        PlacementGroupInfo.newBuilder()
            .setPg(group.id())
            .setEpoch(group.epoch())
            .setReplicas(group.replicas())
            .setStripe(group.stripe());
    for (PlacementGroup.Member member : group.members()) {
      info.addNodes(member.node()).addStates(WireEnum.PLACEMENT_STATE.encode(state(member)));
    }
    return info.build();
  }

  private static PlacementState state(PlacementGroup.Member member) {
    return switch (member.state()) {
      case FULL -> PlacementState.FULL;
      case BACKFILLING -> PlacementState.BACKFILLING;
      case MOVING -> PlacementState.MOVING;
      case LEAVING -> PlacementState.LEAVING;
      case SURPLUS -> PlacementState.SURPLUS;
    };
  }

  private static WireNodeState state(boolean up) {
    return WireEnum.NODE_STATE.encode(up ? NodeState.UP : NodeState.DOWN);
  }

  private static NodeInfo node(HeartbeatTracker.Voter voter, AdminState adminState) {
    Peer peer = voter.peer();
    return NodeInfo.newBuilder()
        .setName(peer.name())
        .setRole(WireEnum.ROLE.encode(Role.METADATA))
        .setSite(peer.location().site())
        .setRack(peer.location().rack())
        .setAddress(peer.address())
        .setState(state(voter.up()))
        .setLastSeenMillisAgo(voter.heartbeatAge().toMillis())
        .setAdminState(WireEnum.ADMIN_STATE.encode(adminState))
        .build();
  }

  private static AdminState adminState(
      Peer peer, List<GroupReplica> replicas, RootGroupSnapshot rows) {
    if (!peer.isActive()) {
      return AdminState.LEAVING;
    }
    boolean joinedAllGroups =
        replicas.stream()
            .filter(replica -> !replica.voters().isEmpty())
            .allMatch(replica -> rows.topology().hasDesiredRole(peer, replica));
    AdminState voting = peer.tieBreaker() ? AdminState.TIE_BREAKER : AdminState.SERVING;
    AdminState joinedState = peer.isVoter() ? voting : AdminState.LEARNER;
    return joinedAllGroups ? joinedState : AdminState.JOINING;
  }

  static NodeInfo node(Node node, HeartbeatTracker heartbeats) {
    Node.Space space = heartbeats.space(node.id()).orElse(node.space());
    return NodeInfo.newBuilder()
        .setNode(node.id())
        .setName(node.name())
        .setRole(WireEnum.ROLE.encode(node.role()))
        .setSite(node.location().site())
        .setRack(node.location().rack())
        .setAddress(node.address())
        .setState(state(node.up()))
        .setCapacityBytes(space.capacityBytes())
        .setFreeBytes(space.freeBytes())
        .setLastSeenMillisAgo(heartbeats.heartbeatAge(node.id()).toMillis())
        .setAdminState(WireEnum.ADMIN_STATE.encode(adminState(node, heartbeats)))
        .build();
  }

  private static AdminState adminState(Node node, HeartbeatTracker heartbeats) {
    return switch (node.adminState()) {
      case SERVING ->
          heartbeats.remainingMaintenance(node.id()).isZero()
              ? AdminState.SERVING
              : AdminState.MAINTENANCE;
      case DRAINING -> AdminState.DRAINING;
      case REMOVED -> AdminState.REMOVED;
    };
  }

  /// @param visible whether the caller may see who made a mass rewrite, and where
  static HealthReply health(
      HealthCheck.Report report, boolean administrator, Predicate<MassRewrite> visible) {
    Stream<HealthProblem> rewrites =
        report.rewrites().stream()
            .map(it -> visible.test(it) ? it.problem() : it.anonymousProblem());
    Stream<HealthProblem> others =
        report.problems().stream().filter(it -> it.code() != ProblemCode.MASS_REWRITE);
    return HealthReply.newBuilder()
        .setStatus(WireEnum.HEALTH_STATUS.encode(report.status()))
        .setMissingReplicas(report.missingReplicas())
        .setInconsistent(report.inconsistent())
        .addAllProblems(
            Stream.concat(rewrites, others)
                .map(it -> administrator ? it : RollbackReport.forOrdinaryUser(it))
                .distinct()
                .map(HealthMessages::encode)
                .toList())
        .addAllActivities(report.activities().stream().map(HealthMessages::encode).toList())
        .addAllWarnings(report.warnings().stream().map(HealthMessages::encode).toList())
        .addAllMovements(report.movements().stream().map(HealthMessages::encode).toList())
        .setProtection(HealthMessages.encode(report.protection()))
        .build();
  }

  static NamespaceInfo namespace(Namespace namespace, RootGroupSnapshot rows) {
    return NamespaceInfo.newBuilder()
        .setId(namespace.id())
        .setName(namespace.name())
        .setOwner(rows.accounts().userName(namespace.uid()))
        .setGroup(rows.accounts().groupName(namespace.gid()))
        .setMode(namespace.rootMode())
        .setMetadataGroup(namespace.group())
        .setBlockBytes(namespace.policy().blockBytes())
        .setChunkBytes(namespace.policy().chunkBytes())
        .putAllSettings(
            StoredSettings.read(namespace, rows.topology().metadataGroup(namespace.group()))
                .texts())
        .addAllRoles(roles(namespace, rows))
        .build();
  }

  static AsyncSiteInfo asyncSite(AsyncSiteStatus site) {
    AsyncSiteInfo.Builder info =
        AsyncSiteInfo.newBuilder()
            .setSite(site.site())
            .setBacklogBytes(site.backlogBytes())
            .setBacklogSeconds(site.backlogSeconds())
            .setLowerBound(site.lowerBound())
            .addAllWarnings(site.warnings().stream().map(HealthMessages::encode).toList());
    site.recoveryPoint()
        .ifPresent(it ->
            info.setRecoveryPoint(it.snapshot()).setRecoveryPointMillis(it.time().toEpochMilli()));
    return info.build();
  }

  private static List<RoleGrant> roles(Namespace namespace, RootGroupSnapshot rows) {
    Roles roles = namespace.roles().withUser(namespace.uid(), NamespaceRole.OWNER);
    List<RoleGrant> all = new ArrayList<>();
    roles
        .users()
        .forEach(
            (uid, role) -> all.add(grant(GrantRole.USER + rows.accounts().userName(uid), role)));
    roles
        .groups()
        .forEach(
            (gid, role) -> all.add(grant(GrantRole.GROUP + rows.accounts().groupName(gid), role)));
    for (String home : roles.audience()) {
      if (!home.equals(Roles.LOCAL) && roles.defaultRole() != NamespaceRole.NONE) {
        all.add(
            grant(
                GrantRole.EVERYBODY + '@' + rows.accounts().siteOfHome(home), roles.defaultRole()));
      }
    }
    all.add(grant(GrantRole.EVERYBODY, roles.defaultRoleAt(Set.of(Roles.LOCAL))));
    return all;
  }

  private static RoleGrant grant(String grantee, NamespaceRole role) {
    return RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
  }

  static UserInfo user(User user, RootGroupSnapshot rows) {
    UserInfo.Builder info = UserInfo.newBuilder();
    PeerIdentity caller = CurrentCall.identity();
    if (caller.role() == Role.ADMIN
        || caller.role() == Role.OPERATOR
        || caller.name().equals(user.name())) {
      rows.accounts()
          .providerAccount(user.name())
          .ifPresent(it -> info.setProvider(providerAccount(it, rows)));
    }
    return info.setName(user.name())
        .setUid(user.uid())
        .setGid(user.gid())
        .setGroup(rows.accounts().groupName(user.gid()))
        .addAllGroups(user.groups().stream().map(rows.accounts()::groupName).toList())
        .setHomeSite(homeSite(rows, false, user.uid()))
        .setRevokedAtMillis(user.revokedAtMillis())
        .addAllImpersonationRanges(
            user.impersonatedUids().stream().map(RequestMapper::range).toList())
        .build();
  }

  private static ProviderAccountInfo providerAccount(
      ProviderAccount account, RootGroupSnapshot rows) {
    AccountState state = account.state(rows.accounts().provider(), System.currentTimeMillis());
    boolean leased =
        (state == AccountState.ACTIVE || state == AccountState.EXPIRED)
            && account.lease().confirmedAtMillis() > 0;
    return ProviderAccountInfo.newBuilder()
        .setIssuer(account.person().issuer())
        .setSubject(account.person().subject())
        .setState(WireEnum.ACCOUNT_STATE.encode(state))
        .setValidUntilMillis(
            leased ? account.validUntilMillis(rows.accounts().provider().orElseThrow()) : 0)
        .setRenewing(account.isRenewing())
        .setRole(WireEnum.ROLE.encode(account.role(rows.accounts().provider())))
        .addAllMappedGroups(account.mappedGroups(rows.accounts().provider()))
        .addAllManualGroups(
            account.manualGroups().stream().map(rows.accounts()::groupName).toList())
        .build();
  }

  /// Describes a worker, which has no user row.
  static UserInfo worker(String name) {
    return UserInfo.newBuilder().setName(name).setRole(WireEnum.ROLE.encode(Role.WORKER)).build();
  }

  static ListUsersReply users(RootGroupSnapshot rows) {
    ListUsersReply.Builder reply = ListUsersReply.newBuilder();
    rows.accounts().users().forEach(user -> reply.addUsers(user(user, rows)));
    return reply.build();
  }

  static ListGroupsReply groups(RootGroupSnapshot rows) {
    ListGroupsReply.Builder reply = ListGroupsReply.newBuilder();
    rows.accounts()
        .userGroups()
        .forEach(group ->
            reply.addGroups(
                group(group).toBuilder().setHomeSite(homeSite(rows, true, group.gid()))));
    return reply.build();
  }

  private static String homeSite(RootGroupSnapshot rows, boolean isGroup, int id) {
    return rows.accounts()
        .linkedAccount(isGroup, id)
        .filter(it -> !it.hasHome(rows.clusterId()))
        .map(it -> it.origin().site())
        .orElse("");
  }

  static UserGroupInfo group(UserGroup group) {
    return UserGroupInfo.newBuilder().setName(group.name()).setGid(group.gid()).build();
  }
}
