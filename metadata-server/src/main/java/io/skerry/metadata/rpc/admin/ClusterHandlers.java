package io.skerry.metadata.rpc.admin;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.skerry.metadata.command.ClientCommand;
import io.skerry.metadata.command.cluster.FinalizeUpgrade;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetImpersonation;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.health.MassRewrite;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.account.User;
import io.skerry.metadata.model.account.UserGroup;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.CurrentCall;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.MentionLookup;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.identity.ActivityCalls;
import io.skerry.metadata.rpc.identity.JoinTokenIssuer;
import io.skerry.metadata.rpc.identity.MirrorIdentityCalls;
import io.skerry.metadata.rpc.identity.UserCertificates;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateGroupRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenReply;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.DescribeClusterReply;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.GroupReply;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.ListJobsReply;
import io.skerry.proto.rpc.ListServersReply;
import io.skerry.proto.rpc.ListUsersReply;
import io.skerry.proto.rpc.NamespaceReply;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.rpc.PauseJobRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RevokeUserRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.SetImpersonationRequest;
import io.skerry.proto.rpc.SetUserGroupsRequest;
import io.skerry.proto.rpc.TranscodeReply;
import io.skerry.proto.rpc.TranscodeRequest;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.rpc.UpgradeReply;
import io.skerry.proto.rpc.UserInfo;
import io.skerry.proto.rpc.UserReply;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.PosixId;
import io.skerry.proto.types.Role;
import io.skerry.proto.wire.WireEnum;
import io.skerry.transport.security.PeerIdentity;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;

/// gRPC handlers for cluster administration, served by the root group's leader.
public final class ClusterHandlers implements BindableService {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final JoinTokenIssuer tokens;
  private final UserCertificates certificates;
  private final MirrorIdentityCalls mirrors;
  private final ClusterStatus status;
  private final NodeCalls nodes;
  private final JobCalls jobs;
  private final MentionLookup mentions;
  private final OwnerCalls owners;
  private final DeletionCalls deletions;
  private final NamespaceAdministration namespaces;

  /// The sources of cluster status.
  public record ClusterStatus(
      AdvertisedServers servers,
      HeartbeatTracker heartbeats,
      HealthCheck health,
      ImportedNamespaces importedNamespaces,
      ServerDescriber localServer) {}

  public ClusterHandlers(HandlerDependencies shared, ClusterStatus status) {
    this.resolver = shared.resolver();
    this.calls = shared.calls();
    this.mutations = shared.mutations();
    this.status = status;
    this.tokens = new JoinTokenIssuer(shared, status.servers());
    this.certificates = new UserCertificates(shared);
    this.mirrors = new MirrorIdentityCalls(shared);
    this.nodes = new NodeCalls(resolver, mutations, status.heartbeats());
    this.deletions = new DeletionCalls(shared);
    this.mentions = new MentionLookup(shared);
    this.owners = new OwnerCalls(shared);
    this.jobs = new JobCalls(resolver, mutations);
    this.namespaces = new NamespaceAdministration(shared, status.importedNamespaces());
  }

  @Override
  public ServerServiceDefinition bindService() {
    return new ServiceBuilder(ClusterServiceGrpc.getServiceDescriptor())
        .unary(ClusterServiceGrpc.getDescribeClusterMethod(), query(this::describeCluster))
        .unary(ClusterServiceGrpc.getHealthMethod(), query(_ -> health()))
        .unary(ClusterServiceGrpc.getListNamespacesMethod(), query(_ -> namespaces.list()))
        .unary(ClusterServiceGrpc.getListUsersMethod(), query(this::listUsers))
        .unary(ClusterServiceGrpc.getListGroupsMethod(), query(ClusterReplies::groups))
        .unary(ClusterServiceGrpc.getWhoAmIMethod(), query(this::whoAmI))
        .unary(ClusterServiceGrpc.getRenewCertificateMethod(), certificates::renew)
        .unary(ClusterServiceGrpc.getListServersMethod(), _ -> listServers())
        .unary(
            ClusterServiceGrpc.getDescribeServerMethod(),
            _ -> status.localServer().describe(resolver))
        .unary(ClusterServiceGrpc.getCreateNamespaceMethod(), this::createNamespace)
        .unary(ClusterServiceGrpc.getUpdateNamespaceMethod(), this::updateNamespace)
        .unary(ClusterServiceGrpc.getGrantRoleMethod(), this::grantRole)
        .unary(ClusterServiceGrpc.getTranscodeMethod(), this::transcode)
        .include(deletions::bindTo)
        .unary(ClusterServiceGrpc.getCreateUserMethod(), this::createUser)
        .include(owners::bindTo)
        .unary(ClusterServiceGrpc.getRevokeUserMethod(), this::revokeUser)
        .unary(ClusterServiceGrpc.getSetImpersonationMethod(), this::setImpersonation)
        .unary(ClusterServiceGrpc.getSetUserGroupsMethod(), this::setUserGroups)
        .unary(ClusterServiceGrpc.getCreateGroupMethod(), this::createGroup)
        .unary(ClusterServiceGrpc.getCreateTokenMethod(), this::createToken)
        .unary(ClusterServiceGrpc.getListMirrorIdentitiesMethod(), query(mirrors::list))
        .include(mirrors::bindTo)
        .unary(ClusterServiceGrpc.getDrainNodeMethod(), audited("DrainNode", nodes::drain))
        .unary(ClusterServiceGrpc.getResumeNodeMethod(), audited("ResumeNode", nodes::resume))
        .unary(
            ClusterServiceGrpc.getMaintainNodeMethod(),
            audited("MaintainNode", nodes::startMaintenance))
        .unary(ClusterServiceGrpc.getSetNodeVoteMethod(), this::setNodeVote)
        .unary(ClusterServiceGrpc.getRevokeNodeMethod(), audited("RevokeNode", nodes::revoke))
        .unary(ClusterServiceGrpc.getRemoveNodeMethod(), audited("RemoveNode", nodes::remove))
        .unary(ClusterServiceGrpc.getListJobsMethod(), query(_ -> jobs.list()))
        .unary(ClusterServiceGrpc.getPauseJobMethod(), this::pauseJob)
        .unary(ClusterServiceGrpc.getDescribeUpgradeMethod(), query(_ -> upgradeStatus()))
        .unary(ClusterServiceGrpc.getFinalizeUpgradeMethod(), this::finalizeUpgrade)
        .build();
  }

  private DescribeClusterReply describeCluster(RootGroupSnapshot rows) {
    DescribeClusterReply reply =
        ClusterReplies.cluster(
            rows, resolver.groups().all(), status.servers(), status.heartbeats());
    return CurrentCall.identity().role() == Role.ADMIN || CurrentCall.isOperator()
        ? ClusterReplies.withTelemetry(reply, status.heartbeats().telemetry())
        : reply;
  }

  private ListUsersReply listUsers(RootGroupSnapshot rows) {
    ListUsersReply users = ClusterReplies.users(rows);
    return CurrentCall.identity().role() == Role.ADMIN || CurrentCall.isOperator()
        ? calls.scan(
            resolver.root(), view -> ActivityCalls.describe(view, users, mutations.nowMillis()))
        : users;
  }

  private HealthReply health() {
    return ClusterReplies.health(
        status.health().report(), CurrentCall.identity().role() == Role.ADMIN, this::maySee);
  }

  private boolean maySee(MassRewrite rewrite) {
    Role role = CurrentCall.identity().role();
    Namespace namespace = rewrite.namespace();
    if ((role != Role.USER && role != Role.ADMIN)
        || !resolver.authorization().isInScope(namespace.name())) {
      return false;
    }
    Caller caller = resolver.caller();
    return resolver
        .replica(namespace.group())
        .readApplied(view -> rewrite.isVisibleTo(view, caller.in(view, namespace)));
  }

  private UserReply whoAmI(RootGroupSnapshot rows) {
    PeerIdentity identity = CurrentCall.identity();
    UserInfo user =
        rows.accounts()
            .account(identity.role(), identity.name())
            .map(row ->
                ClusterReplies.user(row, rows).toBuilder()
                    .setRole(WireEnum.ROLE.encode(identity.role()))
                    .build())
            .orElseGet(() -> ClusterReplies.worker(identity.name()));
    if (CurrentCall.credential().filter(it -> it.scope().isPrivileged()).isPresent()) {
      UserInfo.Builder anyUid = user.toBuilder().clearImpersonationRanges();
      anyUid.addImpersonationRangesBuilder().setLast(PosixId.INVALID - 1);
      user = anyUid.build();
    }
    return UserReply.newBuilder().setUser(user).build();
  }

  /// Served by any server from local state, because clients use this call to discover the other
  /// servers.
  private ListServersReply listServers() {
    return ListServersReply.newBuilder()
        .setServers(AdvertisedServers.serverList(status.servers().peers()))
        .build();
  }

  /// Returns a handler that responds from the current snapshot, regardless of the request.
  private <Q, R> Function<Q, R> query(Function<RootGroupSnapshot, R> response) {
    return _ -> response.apply(currentSnapshot());
  }

  private static Function<NodeRequest, NodeReply> audited(
      String call, Function<NodeRequest, NodeReply> handler) {
    return request ->
        Audit.recordChange(call + ' ' + request.getName(), () -> handler.apply(request));
  }

  /// Authenticates the caller and returns a linearizable snapshot of the root group.
  private RootGroupSnapshot currentSnapshot() {
    GroupReplica root = resolver.root();
    resolver.caller();
    calls.read(root, view -> view.index());
    return resolver.snapshot();
  }

  private NamespaceReply createNamespace(CreateNamespaceRequest request) {
    String name = request.getName();
    return Audit.recordChange(
        "CreateNamespace " + name, () -> namespaces.create(request, nodes.voterLiveness()));
  }

  private NamespaceReply updateNamespace(UpdateNamespaceRequest request) {

    String arguments =
        String.join(",", request.getNamespacesList())
            + ' '
            + new TreeMap<>(request.getSettingsMap());
    return Audit.recordChange(
        "UpdateNamespace " + arguments, () -> namespaces.update(request, nodes.voterLiveness()));
  }

  private NamespaceReply grantRole(GrantRoleRequest request) {
    RoleGrant grant = request.getGrant();
    String role = NamespaceRole.ofNumber(grant.getRole()).map(Object::toString).orElse("?");
    String arguments = request.getNamespace() + ' ' + grant.getGrantee() + ' ' + role;
    return Audit.recordChange("GrantRole " + arguments, () -> namespaces.grant(request));
  }

  private TranscodeReply transcode(TranscodeRequest request) {
    String arguments = request.getNamespace() + (request.getStop() ? " stop" : "");
    return Audit.recordChange("Transcode " + arguments, () -> namespaces.transcode(request));
  }

  private UserReply createUser(CreateUserRequest request) {
    return changeUser(
        "CreateUser",
        request.getName(),
        request.getGroupsList(),
        request.getId(),
        caller ->
            new CreateUser(
                caller,
                request.getName(),
                request.getUid(),
                request.getGroupsList(),
                mentions.all()));
  }

  private UserReply revokeUser(RevokeUserRequest request) {
    return changeUser(
        "RevokeUser",
        request.getName(),
        List.of(),
        request.getId(),
        caller -> new RevokeUser(mutations.nowMillis(), caller, request.getName()));
  }

  private UserReply setImpersonation(SetImpersonationRequest request) {
    List<String> ranges =
        request.getRangesList().stream().map(it -> it.getFirst() + "-" + it.getLast()).toList();
    return changeUser(
        "SetImpersonation",
        request.getName(),
        ranges,
        request.getId(),
        caller ->
            new SetImpersonation(
                caller,
                request.getName(),
                request.getRangesList().stream().map(RequestMapper::range).toList()));
  }

  private UserReply setUserGroups(SetUserGroupsRequest request) {
    return changeUser(
        "SetUserGroups",
        request.getName(),
        request.getGroupsList(),
        request.getId(),
        caller -> new SetUserGroups(caller, request.getName(), request.getGroupsList()));
  }

  /// @param values the groups or ID ranges assigned to the user, for the audit log
  private UserReply changeUser(
      String call,
      String name,
      List<String> values,
      RequestId id,
      Function<Caller, ClientCommand> command) {
    return Audit.recordChange(
        call + ' ' + (values.isEmpty() ? name : name + ' ' + values),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          RequestMapper.name(name);
          mutations.submit(root, caller, id, command.apply(caller));
          return UserReply.newBuilder()
              .setUser(ClusterReplies.user(readRow(root, User.key(name)), resolver.snapshot()))
              .build();
        });
  }

  private GroupReply createGroup(CreateGroupRequest request) {
    return Audit.recordChange(
        "CreateGroup " + request.getName(),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.authorization().requireAdmin();
          RequestMapper.name(request.getName());
          CreateUserGroup command =
              new CreateUserGroup(caller, request.getName(), request.getGid(), mentions.all());
          mutations.submit(root, caller, request.getId(), command);
          UserGroup created = readRow(root, UserGroup.key(request.getName()));
          return GroupReply.newBuilder().setGroup(ClusterReplies.group(created)).build();
        });
  }

  private CreateTokenReply createToken(CreateTokenRequest request) {
    String arguments =
        WireEnum.ROLE.find(request.getRole()).map(Role::label).orElse("?")
            + '/'
            + request.getName();
    return Audit.recordChange("CreateToken " + arguments, () -> tokens.create(request));
  }

  private NodeReply setNodeVote(NodeRequest request) {
    String arguments = request.getName() + ' ' + request.getVoter();
    return Audit.recordChange("SetNodeVote " + arguments, () -> nodes.setVote(request));
  }

  private ListJobsReply pauseJob(PauseJobRequest request) {
    String arguments =
        WireEnum.JOB.find(request.getJob()).map(Job::label).orElse("?")
            + ' '
            + request.getDurationMillis();
    return Audit.recordChange("PauseJob " + arguments, () -> jobs.pause(request));
  }

  private UpgradeReply finalizeUpgrade(FinalizeUpgradeRequest request) {
    return Audit.recordChange("FinalizeUpgrade cluster", () -> raiseFormatLevel(request));
  }

  private <R extends Row> R readRow(GroupReplica root, RowKey<R> key) {
    return calls
        .readApplied(root, view -> view.get(key))
        .orElseThrow(() -> RpcException.stale("the user or group was removed concurrently"));
  }

  private UpgradeReply upgradeStatus() {
    RootGroupSnapshot rows = resolver.snapshot();
    return UpgradeReply.newBuilder()
        .setFormatLevel(rows.formatLevel())
        .putAllSupported(status.heartbeats().formatLevels(rows.topology().nodes()))
        .putAllVersions(status.heartbeats().versions(rows.topology().nodes()))
        .build();
  }

  private UpgradeReply raiseFormatLevel(FinalizeUpgradeRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.authorization().requireAdmin();
    ClientCommand command =
        new FinalizeUpgrade(
            caller, status.heartbeats().formatLevels(resolver.snapshot().topology().nodes()));
    mutations.submit(root, caller, request.getId(), command);
    return upgradeStatus();
  }
}
