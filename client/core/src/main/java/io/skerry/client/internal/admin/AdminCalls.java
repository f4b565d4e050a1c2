package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.AccessTokenStatus;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.NodeRevocation;
import io.skerry.client.admin.UpgradeStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.proto.rpc.AccessTokenServiceGrpc;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateAccessTokenReply;
import io.skerry.proto.rpc.CreateAccessTokenRequest;
import io.skerry.proto.rpc.CreateGroupRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.DescribeClusterRequest;
import io.skerry.proto.rpc.DescribeUpgradeRequest;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.ListAccessTokensRequest;
import io.skerry.proto.rpc.ListGroupsRequest;
import io.skerry.proto.rpc.ListJobsReply;
import io.skerry.proto.rpc.ListJobsRequest;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.ListUsersRequest;
import io.skerry.proto.rpc.NameList;
import io.skerry.proto.rpc.NamespaceInfo;
import io.skerry.proto.rpc.NamespacePatch;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.rpc.PauseJobRequest;
import io.skerry.proto.rpc.RevokeAccessTokenReply;
import io.skerry.proto.rpc.RevokeAccessTokenRequest;
import io.skerry.proto.rpc.RevokeUserRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.SetImpersonationRequest;
import io.skerry.proto.rpc.SetUserGroupsRequest;
import io.skerry.proto.rpc.TranscodeRequest;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.WhoAmIRequest;
import io.skerry.proto.types.Compression;
import io.skerry.proto.types.ErasureScheme;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NamespaceUpdate;
import io.skerry.proto.types.TokenScope;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/// Implements [ClusterAdmin] with requests to the leader of the root group.
public final class AdminCalls implements ClusterAdmin {
  private final BackupCalls backups;
  private final Keys keys;
  private final MetadataCalls calls;

  public AdminCalls(MetadataCalls calls) {
    this.calls = calls;
    this.backups = new BackupCalls(calls);
    this.keys = new KeyCalls(calls);
  }

  @Override
  public Backups backups() {
    return backups;
  }

  @Override
  public Keys keys() {
    return keys;
  }

  @Override
  public long fsck(Consumer<FsckFinding> onFinding) throws SkerryException {
    return backups.check(onFinding);
  }

  @Override
  public long fsckData(List<String> assumedDown, Consumer<FsckFinding> onFinding)
      throws SkerryException {
    return backups.checkData(assumedDown, onFinding);
  }

  @Override
  public ClusterDescription describe() throws SkerryException {
    return ClusterMapper.description(
        calls.queryCluster(
            ClusterServiceGrpc.getDescribeClusterMethod(),
            DescribeClusterRequest.getDefaultInstance()));
  }

  @Override
  public HealthReport health() throws SkerryException {
    return ClusterMapper.health(
        calls.queryCluster(
            ClusterServiceGrpc.getHealthMethod(), HealthRequest.getDefaultInstance()));
  }

  @Override
  public NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException {
    NamespaceInfo.Builder namespace =
        NamespaceInfo.newBuilder()
            .setName(spec.name())
            .setOwner(spec.owner())
            .setGroup(spec.group())
            .setMode(spec.mode())
            .setReplicas(spec.replicas())
            .addAllSites(spec.sites().replicaSites())
            .setMinReplicas(spec.minReplicas())
            .setBlockBytes(spec.blockBytes())
            .setChunkBytes(spec.chunkBytes());
    if (spec.dedicatedGroup()) {
      // Fails on servers so old that they would silently ignore this option.
      UpgradeStatus unused = upgradeStatus();
    }
    spec.inlineBytes().ifPresent(namespace::setInlineBytes);
    spec.compression().ifPresent(compression -> namespace.setCompression(compression.number()));
    return ClusterMapper.namespace(
        calls
            .mutateCluster(
                "namespace " + spec.name(),
                ClusterServiceGrpc.getCreateNamespaceMethod(),
                id ->
                    CreateNamespaceRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setDedicatedGroup(spec.dedicatedGroup())
                        .build())
            .getNamespace());
  }

  @Override
  public NamespaceStatus updateNamespace(List<String> names, NamespaceUpdate update)
      throws SkerryException {
    UpdateNamespaceRequest template =
        UpdateNamespaceRequest.newBuilder()
            .addAllNamespaces(names)
            .setPatch(encode(update))
            .build();
    return ClusterMapper.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getUpdateNamespaceMethod(),
                id -> template.toBuilder().setId(id).build())
            .getNamespace());
  }

  private static NamespacePatch encode(NamespaceUpdate update) {
    NamespacePatch.Builder patch = NamespacePatch.newBuilder();
    update.replicas().ifPresent(patch::setReplicas);
    update.minReplicas().ifPresent(patch::setMinReplicas);
    update
        .sites()
        .ifPresent(it -> patch.setSites(NameList.newBuilder().addAllNames(it.replicaSites())));
    update.erasureCoding().map(ErasureScheme::toString).ifPresent(patch::setErasureCoding);
    if (update.disableErasureCoding()) {
      patch.setErasureCoding("");
    }
    update.erasureCodingAfter().ifPresent(it -> patch.setErasureCodingAfterSeconds(it.toSeconds()));
    update.compression().map(Compression::number).ifPresent(patch::setCompression);
    update.inlineThreshold().ifPresent(patch::setInlineThreshold);
    update.trash().ifPresent(it -> patch.setTrashSeconds(it.toSeconds()));
    update.quotaBytes().ifPresent(patch::setQuotaBytes);
    update.quotaInodes().ifPresent(patch::setQuotaInodes);
    update.leaderSite().ifPresent(patch::setLeaderSite);
    update.voters().ifPresent(it -> patch.setVoters(NameList.newBuilder().addAllNames(it)));
    return patch.build();
  }

  @Override
  public long startTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace).build());
  }

  private long transcode(TranscodeRequest template) throws SkerryException {
    return calls
        .administer(
            template.getNamespace(),
            ClusterServiceGrpc.getTranscodeMethod(),
            id -> template.toBuilder().setId(id).build())
        .getBytes();
  }

  @Override
  public long stopTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace).setStop(true).build());
  }

  @Override
  public NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    RoleGrant grant = RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
    return ClusterMapper.namespace(
        calls
            .administer(
                ClusterServiceGrpc.getGrantRoleMethod(),
                id ->
                    GrantRoleRequest.newBuilder()
                        .setId(id)
                        .setNamespace(namespace)
                        .setGrant(grant)
                        .build())
            .getNamespace());
  }

  @Override
  public List<NamespaceStatus> namespaces() throws SkerryException {
    return calls
        .queryCluster(
            ClusterServiceGrpc.getListNamespacesMethod(),
            ListNamespacesRequest.getDefaultInstance())
        .getNamespacesList()
        .stream()
        .map(ClusterMapper::namespace)
        .toList();
  }

  @Override
  public UserAccount revokeUser(String name) throws SkerryException {
    return ClusterMapper.user(
        calls
            .administer(
                ClusterServiceGrpc.getRevokeUserMethod(),
                id -> RevokeUserRequest.newBuilder().setId(id).setName(name).build())
            .getUser());
  }

  @Override
  public UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException {
    return ClusterMapper.user(
        calls
            .mutateCluster(
                "user " + name,
                ClusterServiceGrpc.getCreateUserMethod(),
                id ->
                    CreateUserRequest.newBuilder()
                        .setId(id)
                        .setName(name)
                        .setUid(uid)
                        .addAllGroups(groups)
                        .build())
            .getUser());
  }

  @Override
  public UserAccount setImpersonation(String name, List<IdRange> ranges) throws SkerryException {
    SetImpersonationRequest.Builder template = SetImpersonationRequest.newBuilder().setName(name);
    ranges.forEach(
        range -> template.addRangesBuilder().setFirst(range.first()).setLast(range.last()));
    return ClusterMapper.user(
        calls
            .administer(
                ClusterServiceGrpc.getSetImpersonationMethod(),
                id -> template.clone().setId(id).build())
            .getUser());
  }

  @Override
  public UserAccount setUserGroups(String name, List<String> groups) throws SkerryException {
    SetUserGroupsRequest.Builder template =
        SetUserGroupsRequest.newBuilder().setName(name).addAllGroups(groups);
    return ClusterMapper.user(
        calls
            .administer(
                ClusterServiceGrpc.getSetUserGroupsMethod(),
                id -> template.clone().setId(id).build())
            .getUser());
  }

  @Override
  public List<UserAccount> users() throws SkerryException {
    return calls
        .queryCluster(
            ClusterServiceGrpc.getListUsersMethod(), ListUsersRequest.getDefaultInstance())
        .getUsersList()
        .stream()
        .map(ClusterMapper::user)
        .toList();
  }

  @Override
  public UserGroup createGroup(String name, int gid) throws SkerryException {
    UserGroupInfo group =
        calls
            .mutateCluster(
                "group " + name,
                ClusterServiceGrpc.getCreateGroupMethod(),
                id -> CreateGroupRequest.newBuilder().setId(id).setName(name).setGid(gid).build())
            .getGroup();
    return new UserGroup(group.getName(), group.getGid());
  }

  @Override
  public List<UserGroup> groups() throws SkerryException {
    return calls
        .queryCluster(
            ClusterServiceGrpc.getListGroupsMethod(), ListGroupsRequest.getDefaultInstance())
        .getGroupsList()
        .stream()
        .map(group -> new UserGroup(group.getName(), group.getGid()))
        .toList();
  }

  @Override
  public String createJoinToken(String role, String name, String site, String rack, Duration ttl)
      throws SkerryException {
    int ttlSeconds = Math.toIntExact(ttl.toSeconds());
    CreateTokenRequest template =
        CreateTokenRequest.newBuilder()
            .setRole(role)
            .setName(name)
            .setSite(site)
            .setRack(rack)
            .setTtlSeconds(ttlSeconds)
            .build();
    return calls
        .administer(
            ClusterServiceGrpc.getCreateTokenMethod(), id -> template.toBuilder().setId(id).build())
        .getToken();
  }

  @Override
  public NewAccessToken createAccessToken(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    int ttlSeconds = Math.toIntExact(ttl.toSeconds());
    CreateAccessTokenRequest template =
        CreateAccessTokenRequest.newBuilder()
            .setUser(user)
            .setNote(note)
            .setTtlSeconds(ttlSeconds)
            .setReadOnly(scope.readOnly())
            .setNamespace(scope.namespace())
            .build();
    CreateAccessTokenReply reply =
        calls.administer(
            AccessTokenServiceGrpc.getCreateAccessTokenMethod(),
            id -> template.toBuilder().setId(id).build());
    return new NewAccessToken(reply.getToken(), ClusterMapper.accessToken(reply.getInfo()));
  }

  @Override
  public List<AccessTokenStatus> accessTokens(String user) throws SkerryException {
    return calls
        .queryCluster(
            AccessTokenServiceGrpc.getListAccessTokensMethod(),
            ListAccessTokensRequest.newBuilder().setUser(user).build())
        .getTokensList()
        .stream()
        .map(ClusterMapper::accessToken)
        .toList();
  }

  @Override
  public void revokeAccessToken(String user, String tokenId) throws SkerryException {
    RevokeAccessTokenReply unused =
        calls.administer(
            AccessTokenServiceGrpc.getRevokeAccessTokenMethod(),
            id ->
                RevokeAccessTokenRequest.newBuilder()
                    .setId(id)
                    .setUser(user)
                    .setTokenId(tokenId)
                    .build());
  }

  @Override
  public int drainNode(String name) throws SkerryException {
    return sendNodeRequest(name, ClusterServiceGrpc.getDrainNodeMethod(), false)
        .getPlacementGroups();
  }

  private NodeReply sendNodeRequest(
      String name, MethodDescriptor<NodeRequest, NodeReply> method, boolean lost)
      throws SkerryException {
    return calls.administer(
        method, id -> NodeRequest.newBuilder().setId(id).setName(name).setLost(lost).build());
  }

  @Override
  public void startNodeMaintenance(String name, Duration duration) throws SkerryException {
    NodeReply unused =
        calls.administer(
            ClusterServiceGrpc.getMaintainNodeMethod(),
            id ->
                NodeRequest.newBuilder()
                    .setId(id)
                    .setName(name)
                    .setMaintenanceMillis(duration.toMillis())
                    .build());
  }

  @Override
  public void setNodeVote(String name, boolean voter) throws SkerryException {
    NodeReply unused =
        calls.administer(
            ClusterServiceGrpc.getSetNodeVoteMethod(),
            id -> NodeRequest.newBuilder().setId(id).setName(name).setVoter(voter).build());
  }

  @Override
  public List<BackgroundJob> jobs() throws SkerryException {
    ListJobsRequest request = ListJobsRequest.getDefaultInstance();
    return calls
        .queryCluster(ClusterServiceGrpc.getListJobsMethod(), request)
        .getJobsList()
        .stream()
        .map(
            job ->
                new BackgroundJob(
                    job.getName(), job.getDescription(), Duration.ofMillis(job.getPausedMillis())))
        .toList();
  }

  @Override
  public void pauseJob(String name, Duration duration) throws SkerryException {
    ListJobsReply unused =
        calls.administer(
            ClusterServiceGrpc.getPauseJobMethod(),
            id ->
                PauseJobRequest.newBuilder()
                    .setId(id)
                    .setJob(name)
                    .setDurationMillis(duration.toMillis())
                    .build());
  }

  @Override
  public NodeRevocation revokeNode(String name) throws SkerryException {
    NodeReply reply = sendNodeRequest(name, ClusterServiceGrpc.getRevokeNodeMethod(), false);
    return switch (reply.getNode().getAdminState()) {
      case "" -> NodeRevocation.TOKENS_ONLY;
      case "removed" -> NodeRevocation.REMOVED;
      default -> NodeRevocation.CERTIFICATES;
    };
  }

  @Override
  public void resumeNode(String name) throws SkerryException {
    NodeReply unused = sendNodeRequest(name, ClusterServiceGrpc.getResumeNodeMethod(), false);
  }

  @Override
  public void removeNode(String name, boolean lost) throws SkerryException {
    NodeReply unused = sendNodeRequest(name, ClusterServiceGrpc.getRemoveNodeMethod(), lost);
  }

  @Override
  public UserAccount whoAmI() throws SkerryException {
    return ClusterMapper.user(
        calls
            .queryCluster(ClusterServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance())
            .getUser());
  }

  @Override
  public UpgradeStatus upgradeStatus() throws SkerryException {
    return ClusterMapper.upgrade(
        calls.queryCluster(
            ClusterServiceGrpc.getDescribeUpgradeMethod(),
            DescribeUpgradeRequest.getDefaultInstance()));
  }

  @Override
  public UpgradeStatus finalizeUpgrade() throws SkerryException {
    return ClusterMapper.upgrade(
        calls.administer(
            ClusterServiceGrpc.getFinalizeUpgradeMethod(),
            id -> FinalizeUpgradeRequest.newBuilder().setId(id).build()));
  }
}
