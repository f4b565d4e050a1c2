package io.skerry.metadata.rpc.admin;

import com.google.protobuf.TextFormat;
import io.grpc.stub.StreamObserver;
import io.skerry.metadata.command.Command;
import io.skerry.metadata.command.cluster.FinalizeUpgrade;
import io.skerry.metadata.command.identity.CreateUser;
import io.skerry.metadata.command.identity.CreateUserGroup;
import io.skerry.metadata.command.identity.RevokeUser;
import io.skerry.metadata.command.identity.SetImpersonation;
import io.skerry.metadata.command.identity.SetUserGroups;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.User;
import io.skerry.metadata.model.UserGroup;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RequestMapper;
import io.skerry.metadata.rpc.Responses;
import io.skerry.metadata.rpc.RpcException;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.identity.JoinTokenIssuer;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.security.KeyRing;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateGroupRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenReply;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.DescribeClusterReply;
import io.skerry.proto.rpc.DescribeClusterRequest;
import io.skerry.proto.rpc.DescribeUpgradeRequest;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.GroupReply;
import io.skerry.proto.rpc.HealthReply;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.ListGroupsReply;
import io.skerry.proto.rpc.ListGroupsRequest;
import io.skerry.proto.rpc.ListJobsReply;
import io.skerry.proto.rpc.ListJobsRequest;
import io.skerry.proto.rpc.ListNamespacesReply;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.ListServersReply;
import io.skerry.proto.rpc.ListServersRequest;
import io.skerry.proto.rpc.ListUsersReply;
import io.skerry.proto.rpc.ListUsersRequest;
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
import io.skerry.proto.rpc.WhoAmIRequest;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.transport.security.PeerIdentity;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/// gRPC handlers for cluster administration, served by the root group's leader.
public final class ClusterHandlers extends ClusterServiceGrpc.ClusterServiceImplBase {
  private final RequestResolver resolver;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final JoinTokenIssuer tokens;
  private final ClusterStatus status;
  private final NodeCalls nodes;
  private final JobCalls jobs;
  private final NamespaceAdministration namespaces;

  /// The sources of cluster status on the root group's leader.
  public record ClusterStatus(
      AdvertisedServers servers,
      HeartbeatTracker heartbeats,
      HealthCheck health,
      ImportedNamespaces importedNamespaces) {}

  public ClusterHandlers(
      RequestResolver resolver,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      ClusterStatus status) {
    this.resolver = resolver;
    this.calls = calls;
    this.mutations = mutations;
    this.status = status;
    this.tokens = new JoinTokenIssuer(resolver, mutations, keys, status.servers());
    this.nodes = new NodeCalls(resolver, mutations, status.heartbeats());
    this.jobs = new JobCalls(resolver, mutations);
    this.namespaces =
        new NamespaceAdministration(resolver, calls, mutations, keys, status.importedNamespaces());
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterReply> observer) {
    serveQuery(
        observer,
        "DescribeCluster",
        rows ->
            ClusterReplies.cluster(
                rows, resolver.groups().all(), status.servers(), status.heartbeats()));
  }

  @Override
  public void health(HealthRequest request, StreamObserver<HealthReply> observer) {
    serveQuery(observer, "Health", rows -> ClusterReplies.health(status.health().report()));
  }

  @Override
  public void listNamespaces(
      ListNamespacesRequest request, StreamObserver<ListNamespacesReply> observer) {
    serveQuery(observer, "ListNamespaces", rows -> namespaces.list());
  }

  @Override
  public void listUsers(ListUsersRequest request, StreamObserver<ListUsersReply> observer) {
    serveQuery(observer, "ListUsers", ClusterReplies::users);
  }

  @Override
  public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsReply> observer) {
    serveQuery(observer, "ListGroups", ClusterReplies::groups);
  }

  @Override
  public void whoAmI(WhoAmIRequest request, StreamObserver<UserReply> observer) {
    serveQuery(
        observer,
        "WhoAmI",
        rows -> {
          PeerIdentity identity = RequestResolver.identity();
          UserInfo user =
              rows.user(identity.name())
                  .map(row -> ClusterReplies.user(row, identity.role().label(), rows))
                  .orElseGet(() -> ClusterReplies.worker(identity.name()));
          return UserReply.newBuilder().setUser(user).build();
        });
  }

  /// Served by any server from local state, because clients use this call to discover the other
  /// servers.
  @Override
  public void listServers(ListServersRequest request, StreamObserver<ListServersReply> observer) {
    Responses.send(
        observer,
        "ListServers",
        () ->
            ListServersReply.newBuilder()
                .setServers(AdvertisedServers.serverList(status.servers().peers()))
                .build());
  }

  private <R> void serveQuery(
      StreamObserver<R> observer, String call, Function<RootGroupSnapshot, R> response) {
    Responses.send(observer, call, () -> response.apply(currentSnapshot()));
  }

  /// Authenticates the caller and returns a linearizable snapshot of the root group.
  private RootGroupSnapshot currentSnapshot() {
    GroupReplica root = resolver.root();
    resolver.caller();
    calls.read(root, view -> view.index());
    return resolver.snapshot();
  }

  @Override
  public void createNamespace(
      CreateNamespaceRequest request, StreamObserver<NamespaceReply> observer) {
    String name = request.getNamespace().getName();
    serveAudited(
        observer, "CreateNamespace", name, () -> namespaces.create(request, nodes.voterLiveness()));
  }

  @Override
  public void updateNamespace(
      UpdateNamespaceRequest request, StreamObserver<NamespaceReply> observer) {
    String patch = TextFormat.printer().emittingSingleLine(true).printToString(request.getPatch());
    String arguments = String.join(",", request.getNamespacesList()) + ' ' + patch.strip();
    serveAudited(
        observer,
        "UpdateNamespace",
        arguments,
        () -> namespaces.update(request, nodes.voterLiveness()));
  }

  @Override
  public void grantRole(GrantRoleRequest request, StreamObserver<NamespaceReply> observer) {
    RoleGrant grant = request.getGrant();
    String role = NamespaceRole.ofNumber(grant.getRole()).map(Object::toString).orElse("?");
    String arguments = request.getNamespace() + ' ' + grant.getGrantee() + ' ' + role;
    serveAudited(observer, "GrantRole", arguments, () -> namespaces.grant(request));
  }

  @Override
  public void transcode(TranscodeRequest request, StreamObserver<TranscodeReply> observer) {
    String arguments = request.getNamespace() + (request.getStop() ? " stop" : "");
    serveAudited(observer, "Transcode", arguments, () -> namespaces.transcode(request));
  }

  @Override
  public void createUser(CreateUserRequest request, StreamObserver<UserReply> observer) {
    changeUser(
        observer,
        new UserCall("CreateUser", request.getName(), request.getGroupsList()),
        request.getId(),
        caller ->
            new CreateUser(caller, request.getName(), request.getUid(), request.getGroupsList()));
  }

  @Override
  public void revokeUser(RevokeUserRequest request, StreamObserver<UserReply> observer) {
    changeUser(
        observer,
        new UserCall("RevokeUser", request.getName(), List.of()),
        request.getId(),
        caller -> new RevokeUser(mutations.nowMillis(), caller, request.getName()));
  }

  @Override
  public void setImpersonation(
      SetImpersonationRequest request, StreamObserver<UserReply> observer) {
    List<String> ranges =
        request.getRangesList().stream().map(it -> it.getFirst() + "-" + it.getLast()).toList();
    changeUser(
        observer,
        new UserCall("SetImpersonation", request.getName(), ranges),
        request.getId(),
        caller ->
            new SetImpersonation(
                caller,
                request.getName(),
                request.getRangesList().stream().map(RequestMapper::range).toList()));
  }

  @Override
  public void setUserGroups(SetUserGroupsRequest request, StreamObserver<UserReply> observer) {
    changeUser(
        observer,
        new UserCall("SetUserGroups", request.getName(), request.getGroupsList()),
        request.getId(),
        caller -> new SetUserGroups(caller, request.getName(), request.getGroupsList()));
  }

  /// @param values the groups or ID ranges assigned to the user, for the audit log
  private record UserCall(String name, String user, List<String> values) {}

  private void changeUser(
      StreamObserver<UserReply> observer,
      UserCall call,
      RequestId id,
      Function<Caller, Command> command) {
    String name = call.user();
    serveAudited(
        observer,
        call.name(),
        call.values().isEmpty() ? name : name + ' ' + call.values(),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.requireAdmin();
          RequestMapper.name(name);
          mutations.submit(root, caller, id, command.apply(caller));
          return UserReply.newBuilder()
              .setUser(ClusterReplies.user(readRow(root, User.key(name)), "", resolver.snapshot()))
              .build();
        });
  }

  @Override
  public void createGroup(CreateGroupRequest request, StreamObserver<GroupReply> observer) {
    serveAudited(
        observer,
        "CreateGroup",
        request.getName(),
        () -> {
          GroupReplica root = resolver.root();
          Caller caller = resolver.requireAdmin();
          RequestMapper.name(request.getName());
          CreateUserGroup command =
              new CreateUserGroup(caller, request.getName(), request.getGid());
          mutations.submit(root, caller, request.getId(), command);
          UserGroup created = readRow(root, UserGroup.key(request.getName()));
          return GroupReply.newBuilder().setGroup(ClusterReplies.group(created)).build();
        });
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenReply> observer) {
    String arguments = request.getRole() + '/' + request.getName();
    serveAudited(observer, "CreateToken", arguments, () -> tokens.create(request));
  }

  @Override
  public void drainNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    serveAudited(observer, "DrainNode", request.getName(), () -> nodes.drain(request));
  }

  @Override
  public void resumeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    serveAudited(observer, "ResumeNode", request.getName(), () -> nodes.resume(request));
  }

  @Override
  public void maintainNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    serveAudited(
        observer, "MaintainNode", request.getName(), () -> nodes.startMaintenance(request));
  }

  @Override
  public void setNodeVote(NodeRequest request, StreamObserver<NodeReply> observer) {
    String arguments = request.getName() + ' ' + request.getVoter();
    serveAudited(observer, "SetNodeVote", arguments, () -> nodes.setVote(request));
  }

  @Override
  public void revokeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    serveAudited(observer, "RevokeNode", request.getName(), () -> nodes.revoke(request));
  }

  @Override
  public void removeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    serveAudited(observer, "RemoveNode", request.getName(), () -> nodes.remove(request));
  }

  @Override
  public void listJobs(ListJobsRequest request, StreamObserver<ListJobsReply> observer) {
    serveQuery(observer, "ListJobs", rows -> jobs.list());
  }

  @Override
  public void pauseJob(PauseJobRequest request, StreamObserver<ListJobsReply> observer) {
    String arguments = request.getJob() + ' ' + request.getDurationMillis();
    serveAudited(observer, "PauseJob", arguments, () -> jobs.pause(request));
  }

  @Override
  public void describeUpgrade(
      DescribeUpgradeRequest request, StreamObserver<UpgradeReply> observer) {
    serveQuery(observer, "DescribeUpgrade", rows -> upgradeStatus());
  }

  @Override
  public void finalizeUpgrade(
      FinalizeUpgradeRequest request, StreamObserver<UpgradeReply> observer) {
    serveAudited(observer, "FinalizeUpgrade", "cluster", () -> raiseFormatLevel(request));
  }

  private <R extends Row> R readRow(GroupReplica root, RowKey<R> key) {
    return calls
        .readApplied(root, view -> view.get(key))
        .orElseThrow(
            () -> new RpcException(ErrorCode.STALE, "the user or group was removed concurrently"));
  }

  /// Runs an administrative change, records it in the audit log and sends the response.
  private static <R> void serveAudited(
      StreamObserver<R> observer, String call, String arguments, Supplier<R> body) {
    Responses.send(observer, call, () -> Audit.recordChange(call + ' ' + arguments, body));
  }

  private UpgradeReply upgradeStatus() {
    RootGroupSnapshot rows = resolver.snapshot();
    return UpgradeReply.newBuilder()
        .setFormatLevel(rows.formatLevel())
        .putAllSupported(status.heartbeats().formatLevels(rows.nodes()))
        .build();
  }

  private UpgradeReply raiseFormatLevel(FinalizeUpgradeRequest request) {
    GroupReplica root = resolver.root();
    Caller caller = resolver.requireAdmin();
    Command command =
        new FinalizeUpgrade(caller, status.heartbeats().formatLevels(resolver.snapshot().nodes()));
    mutations.submit(root, caller, request.getId(), command);
    return upgradeStatus();
  }
}
