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
import io.skerry.proto.rpc.RecodeReply;
import io.skerry.proto.rpc.RecodeRequest;
import io.skerry.proto.rpc.RequestId;
import io.skerry.proto.rpc.RevokeUserRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.SetActingRequest;
import io.skerry.proto.rpc.SetUserGroupsRequest;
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
  private final RequestResolver access;
  private final GroupCalls calls;
  private final Mutations mutations;
  private final JoinTokenIssuer tokens;
  private final Sight sight;
  private final NodeCalls nodes;
  private final JobCalls jobs;
  private final NamespaceAdministration namespaces;

  /// The sources of cluster status on the root group's leader.
  public record Sight(
      AdvertisedServers voters,
      HeartbeatTracker ledger,
      HealthCheck health,
      ImportedNamespaces adoption) {}

  public ClusterHandlers(
      RequestResolver access, GroupCalls calls, Mutations mutations, KeyRing keys, Sight sight) {
    this.access = access;
    this.calls = calls;
    this.mutations = mutations;
    this.sight = sight;
    this.tokens = new JoinTokenIssuer(access, mutations, keys, sight.voters());
    this.nodes = new NodeCalls(access, mutations, sight.ledger());
    this.jobs = new JobCalls(access, mutations);
    this.namespaces = new NamespaceAdministration(access, calls, mutations, keys, sight.adoption());
  }

  @Override
  public void describeCluster(
      DescribeClusterRequest request, StreamObserver<DescribeClusterReply> observer) {
    tell(
        observer,
        "DescribeCluster",
        rows ->
            ClusterReplies.cluster(rows, access.groups().all(), sight.voters(), sight.ledger()));
  }

  @Override
  public void health(HealthRequest request, StreamObserver<HealthReply> observer) {
    tell(observer, "Health", rows -> ClusterReplies.health(sight.health().report()));
  }

  @Override
  public void listNamespaces(
      ListNamespacesRequest request, StreamObserver<ListNamespacesReply> observer) {
    tell(observer, "ListNamespaces", rows -> namespaces.list());
  }

  @Override
  public void listUsers(ListUsersRequest request, StreamObserver<ListUsersReply> observer) {
    tell(observer, "ListUsers", ClusterReplies::users);
  }

  @Override
  public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsReply> observer) {
    tell(observer, "ListGroups", ClusterReplies::groups);
  }

  @Override
  public void whoAmI(WhoAmIRequest request, StreamObserver<UserReply> observer) {
    tell(
        observer,
        "WhoAmI",
        rows -> {
          PeerIdentity identity = RequestResolver.identity();
          UserInfo user =
              rows.user(identity.name())
                  .map(row -> ClusterReplies.user(row, identity.role().word(), rows))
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
                .setServers(AdvertisedServers.serverList(sight.voters().peers()))
                .build());
  }

  private <R> void tell(
      StreamObserver<R> observer, String call, Function<RootGroupSnapshot, R> response) {
    Responses.send(observer, call, () -> response.apply(rows()));
  }

  /// Authenticates the caller and returns a linearizable snapshot of the root group.
  private RootGroupSnapshot rows() {
    GroupReplica root = access.root();
    access.caller();
    calls.read(root, view -> view.index());
    return access.rows();
  }

  @Override
  public void createNamespace(
      CreateNamespaceRequest request, StreamObserver<NamespaceReply> observer) {
    String name = request.getNamespace().getName();
    change(observer, "CreateNamespace", name, () -> namespaces.create(request, nodes.electorate()));
  }

  @Override
  public void updateNamespace(
      UpdateNamespaceRequest request, StreamObserver<NamespaceReply> observer) {
    String patch = TextFormat.printer().emittingSingleLine(true).printToString(request.getPatch());
    String what = String.join(",", request.getNamespacesList()) + ' ' + patch.strip();
    change(observer, "UpdateNamespace", what, () -> namespaces.update(request, nodes.electorate()));
  }

  @Override
  public void grantRole(GrantRoleRequest request, StreamObserver<NamespaceReply> observer) {
    RoleGrant grant = request.getGrant();
    String role = NamespaceRole.ofNumber(grant.getRole()).map(Object::toString).orElse("?");
    String what = request.getNamespace() + ' ' + grant.getGrantee() + ' ' + role;
    change(observer, "GrantRole", what, () -> namespaces.grant(request));
  }

  @Override
  public void recode(RecodeRequest request, StreamObserver<RecodeReply> observer) {
    String what = request.getNamespace() + (request.getStop() ? " stop" : "");
    change(observer, "Recode", what, () -> namespaces.transcode(request));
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
  public void setActing(SetActingRequest request, StreamObserver<UserReply> observer) {
    List<String> ranges =
        request.getRangesList().stream().map(it -> it.getFirst() + "-" + it.getLast()).toList();
    changeUser(
        observer,
        new UserCall("SetActing", request.getName(), ranges),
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
    change(
        observer,
        call.name(),
        call.values().isEmpty() ? name : name + ' ' + call.values(),
        () -> {
          GroupReplica root = access.root();
          Caller caller = access.admin();
          RequestMapper.name(name);
          mutations.submit(root, caller, id, command.apply(caller));
          return UserReply.newBuilder()
              .setUser(ClusterReplies.user(row(root, User.key(name)), "", access.rows()))
              .build();
        });
  }

  @Override
  public void createGroup(CreateGroupRequest request, StreamObserver<GroupReply> observer) {
    change(
        observer,
        "CreateGroup",
        request.getName(),
        () -> {
          GroupReplica root = access.root();
          Caller caller = access.admin();
          RequestMapper.name(request.getName());
          CreateUserGroup command =
              new CreateUserGroup(caller, request.getName(), request.getGid());
          mutations.submit(root, caller, request.getId(), command);
          UserGroup made = row(root, UserGroup.key(request.getName()));
          return GroupReply.newBuilder().setGroup(ClusterReplies.group(made)).build();
        });
  }

  @Override
  public void createToken(CreateTokenRequest request, StreamObserver<CreateTokenReply> observer) {
    String what = request.getRole() + '/' + request.getName();
    change(observer, "CreateToken", what, () -> tokens.create(request));
  }

  @Override
  public void drainNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    change(observer, "DrainNode", request.getName(), () -> nodes.drain(request));
  }

  @Override
  public void resumeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    change(observer, "ResumeNode", request.getName(), () -> nodes.resume(request));
  }

  @Override
  public void maintainNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    change(observer, "MaintainNode", request.getName(), () -> nodes.maintain(request));
  }

  @Override
  public void setNodeVote(NodeRequest request, StreamObserver<NodeReply> observer) {
    String what = request.getName() + ' ' + request.getVotes();
    change(observer, "SetNodeVote", what, () -> nodes.setVote(request));
  }

  @Override
  public void revokeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    change(observer, "RevokeNode", request.getName(), () -> nodes.revoke(request));
  }

  @Override
  public void removeNode(NodeRequest request, StreamObserver<NodeReply> observer) {
    change(observer, "RemoveNode", request.getName(), () -> nodes.remove(request));
  }

  @Override
  public void listJobs(ListJobsRequest request, StreamObserver<ListJobsReply> observer) {
    tell(observer, "ListJobs", rows -> jobs.list());
  }

  @Override
  public void pauseJob(PauseJobRequest request, StreamObserver<ListJobsReply> observer) {
    String what = request.getJob() + ' ' + request.getMillis();
    change(observer, "PauseJob", what, () -> jobs.pause(request));
  }

  @Override
  public void describeUpgrade(
      DescribeUpgradeRequest request, StreamObserver<UpgradeReply> observer) {
    tell(observer, "DescribeUpgrade", rows -> upgradeStatus());
  }

  @Override
  public void finalizeUpgrade(
      FinalizeUpgradeRequest request, StreamObserver<UpgradeReply> observer) {
    change(observer, "FinalizeUpgrade", "cluster", () -> raiseFormatLevel(request));
  }

  private <R extends Row> R row(GroupReplica root, RowKey<R> key) {
    return calls
        .readApplied(root, view -> view.get(key))
        .orElseThrow(() -> new RpcException(ErrorCode.STALE, "the user or group was removed concurrently"));
  }

  /// Runs an administrative change, records it in the audit log and sends the response.
  private static <R> void change(
      StreamObserver<R> observer, String call, String what, Supplier<R> body) {
    Responses.send(observer, call, () -> Audit.change(call + ' ' + what, body));
  }

  private UpgradeReply upgradeStatus() {
    RootGroupSnapshot rows = access.rows();
    return UpgradeReply.newBuilder()
        .setFormatLevel(rows.formatLevel())
        .putAllSupported(sight.ledger().formatLevels(rows.nodes()))
        .build();
  }

  private UpgradeReply raiseFormatLevel(FinalizeUpgradeRequest request) {
    GroupReplica root = access.root();
    Caller caller = access.admin();
    Command command =
        new FinalizeUpgrade(caller, sight.ledger().formatLevels(access.rows().nodes()));
    mutations.submit(root, caller, request.getId(), command);
    return upgradeStatus();
  }
}
