package io.skerry.client.internal.admin;

import io.grpc.MethodDescriptor;
import io.skerry.client.admin.AuditPage;
import io.skerry.client.admin.AuditQuery;
import io.skerry.client.admin.BackgroundJob;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.Clients;
import io.skerry.client.admin.ClusterAdmin;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.IdRange;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.NamespaceContents;
import io.skerry.client.admin.NamespaceSpec;
import io.skerry.client.admin.NamespaceStatus;
import io.skerry.client.admin.NewAccessToken;
import io.skerry.client.admin.Partners;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.Reassigned;
import io.skerry.client.admin.Rollbacks;
import io.skerry.client.admin.SignOn;
import io.skerry.client.admin.Stores;
import io.skerry.client.admin.SyncJobs;
import io.skerry.client.admin.UpgradeStatus;
import io.skerry.client.admin.UserAccount;
import io.skerry.client.admin.UserGroup;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.rpc.ProgressWitness;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.CreateGroupRequest;
import io.skerry.proto.rpc.CreateNamespaceRequest;
import io.skerry.proto.rpc.CreateTokenRequest;
import io.skerry.proto.rpc.CreateUserRequest;
import io.skerry.proto.rpc.DeleteGroupRequest;
import io.skerry.proto.rpc.DeleteNamespaceRequest;
import io.skerry.proto.rpc.DeleteUserRequest;
import io.skerry.proto.rpc.DescribeClusterRequest;
import io.skerry.proto.rpc.DescribeUpgradeRequest;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.GrantRoleRequest;
import io.skerry.proto.rpc.HealthRequest;
import io.skerry.proto.rpc.InspectNamespaceRequest;
import io.skerry.proto.rpc.ListGroupsRequest;
import io.skerry.proto.rpc.ListJobsRequest;
import io.skerry.proto.rpc.ListNamespacesRequest;
import io.skerry.proto.rpc.ListUsersRequest;
import io.skerry.proto.rpc.NodeReply;
import io.skerry.proto.rpc.NodeRequest;
import io.skerry.proto.rpc.PauseJobRequest;
import io.skerry.proto.rpc.RenewCertificateRequest;
import io.skerry.proto.rpc.RevokeUserRequest;
import io.skerry.proto.rpc.RoleGrant;
import io.skerry.proto.rpc.SetImpersonationRequest;
import io.skerry.proto.rpc.SetUserGroupsRequest;
import io.skerry.proto.rpc.TranscodeRequest;
import io.skerry.proto.rpc.UpdateNamespaceRequest;
import io.skerry.proto.rpc.UserGroupInfo;
import io.skerry.proto.rpc.WhoAmIRequest;
import io.skerry.proto.settings.NamespaceSettings;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Job;
import io.skerry.proto.types.NamespaceRole;
import io.skerry.proto.types.NodeRevocation;
import io.skerry.proto.types.Role;
import io.skerry.proto.types.ShellCommand;
import io.skerry.proto.types.TokenScope;
import io.skerry.proto.wire.ScopeMessages;
import io.skerry.proto.wire.WireEnum;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/// Implements [ClusterAdmin] with requests to the leader of the root group.
public final class AdminCalls implements ClusterAdmin {
  private static final Duration REMOVAL_TIMEOUT = Duration.ofSeconds(60);

  private final BackupCalls backups;
  private final Keys keys;
  private final MetadataCalls calls;
  private final Optional<ProgressWitness> witness;

  public AdminCalls(MetadataCalls calls, Optional<ProgressWitness> witness) {
    this.witness = witness;
    this.calls = calls;
    this.backups = new BackupCalls(calls);
    this.keys = new KeyCalls(calls);
  }

  @Override
  public Stores stores() {
    return new StoreCalls(calls);
  }

  @Override
  public SignOn signOn() {
    return new SignOnCalls(calls);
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
  public Credentials credentials() {
    return new CredentialCalls(calls);
  }

  @Override
  public AuditPage searchAudit(AuditQuery query, int limit) throws SkerryException {
    return AuditCalls.search(calls, query, limit);
  }

  @Override
  public Clients clients() {
    return new ClientCalls(calls);
  }

  @Override
  public SyncJobs syncJobs() {
    return new SyncJobCalls(calls);
  }

  @Override
  public Mirrors mirrors() {
    return new MirrorCalls(calls, this);
  }

  @Override
  public MirroredAccess mirroredAccess() {
    return new AccessCalls(calls);
  }

  @Override
  public Rollbacks rollbacks() {
    return new RollbackCalls(calls);
  }

  @Override
  public Partners partners() {
    return new PartnerCalls(calls);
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
  public QuorumReport quorum(Duration timeout) throws SkerryException {
    return calls.probeQuorum(timeout);
  }

  @Override
  public HealthReport health() throws SkerryException {
    witness.ifPresent(it -> it.exchange(""));
    return ClusterMapper.health(
        calls.queryCluster(
            ClusterServiceGrpc.getHealthMethod(), HealthRequest.getDefaultInstance()));
  }

  @Override
  public NamespaceStatus createNamespace(NamespaceSpec spec) throws SkerryException {
    var request =
        CreateNamespaceRequest.newBuilder()
            .setName(spec.name())
            .setOwner(spec.owner())
            .setGroup(spec.group())
            .setMode(spec.mode())
            .setBlockBytes(spec.blockBytes())
            .setChunkBytes(spec.chunkBytes())
            .putAllSettings(encode(spec.settings()))
            .setDedicatedGroup(spec.dedicatedGroup())
            .setDefaultRole(spec.defaultRole().number());
    var reply =
        calls.mutateCluster(
            "namespace " + spec.name(),
            ClusterServiceGrpc.getCreateNamespaceMethod(),
            id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  @Override
  public NamespaceStatus updateNamespace(List<String> names, NamespaceSettings changes)
      throws SkerryException {
    var request =
        UpdateNamespaceRequest.newBuilder().addAllNamespaces(names).putAllSettings(encode(changes));
    var reply =
        calls.administer(
            ClusterServiceGrpc.getUpdateNamespaceMethod(), id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  private static Map<String, String> encode(NamespaceSettings settings) throws SkerryException {
    try {
      settings.requireValid();
    } catch (IllegalArgumentException e) {
      throw new SkerryException(ErrorCode.INVALID_ARGUMENT, "", String.valueOf(e.getMessage()));
    }
    return settings.texts();
  }

  @Override
  public long startTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace));
  }

  private long transcode(TranscodeRequest.Builder request) throws SkerryException {
    return calls
        .administer(
            request.getNamespace(),
            ClusterServiceGrpc.getTranscodeMethod(),
            id -> request.setId(id).build())
        .getBytes();
  }

  @Override
  public long stopTranscode(String namespace) throws SkerryException {
    return transcode(TranscodeRequest.newBuilder().setNamespace(namespace).setStop(true));
  }

  @Override
  public NamespaceStatus grantRole(String namespace, String grantee, NamespaceRole role)
      throws SkerryException {
    RoleGrant grant = RoleGrant.newBuilder().setGrantee(grantee).setRole(role.number()).build();
    var request = GrantRoleRequest.newBuilder().setNamespace(namespace).setGrant(grant);
    var reply =
        calls.administer(ClusterServiceGrpc.getGrantRoleMethod(), id -> request.setId(id).build());
    return ClusterMapper.namespace(reply.getNamespace());
  }

  @Override
  public List<NamespaceStatus> namespaces() throws SkerryException {
    var request = ListNamespacesRequest.getDefaultInstance();
    var reply = calls.queryCluster(ClusterServiceGrpc.getListNamespacesMethod(), request);
    return reply.getNamespacesList().stream().map(ClusterMapper::namespace).toList();
  }

  @Override
  public NamespaceContents inspectNamespace(String name) throws SkerryException {
    var request = InspectNamespaceRequest.newBuilder().setNamespace(name).build();
    var reply = calls.queryGroup(name, ClusterServiceGrpc.getInspectNamespaceMethod(), request);
    return new NamespaceContents(
        name,
        reply.getNamespaceId(),
        reply.getInodes(),
        reply.getBytes(),
        reply.getSnapshots(),
        reply.getVersions(),
        reply.getTrash(),
        reply.getEmpty(),
        reply.getObstaclesList());
  }

  @Override
  public void deleteNamespace(NamespaceContents inspected, boolean recursive)
      throws SkerryException {
    var request =
        DeleteNamespaceRequest.newBuilder()
            .setNamespace(inspected.name())
            .setNamespaceId(inspected.id())
            .setRecursive(recursive)
            .build();
    calls.administerIdempotent(
        inspected.name(), ClusterServiceGrpc.getDeleteNamespaceMethod(), request);
  }

  @Override
  public Reassigned setUid(String name, int uid) throws SkerryException {
    return new ReassignmentCalls(calls, this).setUid(name, uid);
  }

  @Override
  public Reassigned transferFiles(String from, String to) throws SkerryException {
    return new ReassignmentCalls(calls, this).transfer(from, to);
  }

  @Override
  public void deleteUser(String name) throws SkerryException {
    var request = DeleteUserRequest.newBuilder().setName(name);
    calls.administer(ClusterServiceGrpc.getDeleteUserMethod(), id -> request.setId(id).build());
  }

  @Override
  public void deleteGroup(String name, boolean removeMembers) throws SkerryException {
    var request = DeleteGroupRequest.newBuilder().setName(name).setRemoveMembers(removeMembers);
    calls.administer(ClusterServiceGrpc.getDeleteGroupMethod(), id -> request.setId(id).build());
  }

  @Override
  public UserAccount revokeUser(String name) throws SkerryException {
    var reply =
        calls.administer(
            ClusterServiceGrpc.getRevokeUserMethod(),
            id -> RevokeUserRequest.newBuilder().setId(id).setName(name).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  public UserAccount createUser(String name, int uid, List<String> groups) throws SkerryException {
    var request = CreateUserRequest.newBuilder().setName(name).setUid(uid).addAllGroups(groups);
    var reply =
        calls.administer(ClusterServiceGrpc.getCreateUserMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  public UserAccount setImpersonation(String name, List<IdRange> ranges) throws SkerryException {
    var request = SetImpersonationRequest.newBuilder().setName(name);
    ranges.forEach(
        range -> request.addRangesBuilder().setFirst(range.first()).setLast(range.last()));
    var reply =
        calls.administer(
            ClusterServiceGrpc.getSetImpersonationMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  public UserAccount setUserGroups(String name, List<String> groups) throws SkerryException {
    var request = SetUserGroupsRequest.newBuilder().setName(name).addAllGroups(groups);
    var reply =
        calls.administer(
            ClusterServiceGrpc.getSetUserGroupsMethod(), id -> request.setId(id).build());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  public List<UserAccount> users() throws SkerryException {
    var request = ListUsersRequest.getDefaultInstance();
    var reply = calls.queryCluster(ClusterServiceGrpc.getListUsersMethod(), request);
    return reply.getUsersList().stream().map(ClusterMapper::user).toList();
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
    return ClusterMapper.group(group);
  }

  @Override
  public List<UserGroup> groups() throws SkerryException {
    var request = ListGroupsRequest.getDefaultInstance();
    var reply = calls.queryCluster(ClusterServiceGrpc.getListGroupsMethod(), request);
    return reply.getGroupsList().stream().map(ClusterMapper::group).toList();
  }

  @Override
  public String createJoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException {
    return createToken(tokenRequest(role, name, site, rack, ttl).setRequireNewServer(true));
  }

  @Override
  public String createDeviceToken(
      Role role, String name, String note, Duration ttl, TokenScope scope) throws SkerryException {
    return createToken(
        tokenRequest(role, name, "", "", ttl)
            .setRequireNewServer(true)
            .setNote(note)
            .setScope(ScopeMessages.message(scope)));
  }

  @Override
  public String createRejoinToken(Role role, String name, String site, String rack, Duration ttl)
      throws SkerryException {
    return createToken(tokenRequest(role, name, site, rack, ttl));
  }

  static CreateTokenRequest.Builder tokenRequest(
      Role role, String name, String site, String rack, Duration ttl) {
    return CreateTokenRequest.newBuilder()
        .setRole(WireEnum.ROLE.encode(role))
        .setName(name)
        .setSite(site)
        .setRack(rack)
        .setTtlSeconds(Math.toIntExact(ttl.toSeconds()));
  }

  private String createToken(CreateTokenRequest.Builder request) throws SkerryException {
    return calls
        .administer(ClusterServiceGrpc.getCreateTokenMethod(), id -> request.setId(id).build())
        .getToken();
  }

  @Override
  public NewAccessToken createAccessToken(String user, String note, Duration ttl, TokenScope scope)
      throws SkerryException {
    return new CredentialCalls(calls).createAccessToken(user, note, ttl, scope);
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
    var request = NodeRequest.newBuilder().setName(name).setMaintenanceMillis(duration.toMillis());
    calls.administer(ClusterServiceGrpc.getMaintainNodeMethod(), id -> request.setId(id).build());
  }

  @Override
  public void setNodeVote(String name, boolean voter) throws SkerryException {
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
        .flatMap(info ->
            WireEnum.JOB
                .find(info.getJob())
                .map(job ->
                    new BackgroundJob(
                        job,
                        job.description(),
                        Duration.ofMillis(info.getPausedMillis()),
                        info.getPausedByRollback()))
                .stream())
        .toList();
  }

  @Override
  public void pauseJob(Job job, Duration duration) throws SkerryException {
    var request =
        PauseJobRequest.newBuilder()
            .setJob(WireEnum.JOB.encode(job))
            .setDurationMillis(duration.toMillis());
    calls.administer(ClusterServiceGrpc.getPauseJobMethod(), id -> request.setId(id).build());
  }

  @Override
  public NodeRevocation revokeNode(String name) throws SkerryException {
    NodeReply reply = sendNodeRequest(name, ClusterServiceGrpc.getRevokeNodeMethod(), false);
    return WireEnum.REVOCATION.decode(reply.getRevocation());
  }

  @Override
  public void resumeNode(String name) throws SkerryException {
    sendNodeRequest(name, ClusterServiceGrpc.getResumeNodeMethod(), false);
  }

  @Override
  public void removeNode(String name, boolean lost) throws SkerryException {
    NodeReply reply = sendNodeRequest(name, ClusterServiceGrpc.getRemoveNodeMethod(), lost);
    if (reply.getNode().getRole() == WireEnum.ROLE.encode(Role.METADATA)) {
      awaitRemoval(name);
    }
  }

  private void awaitRemoval(String name) throws SkerryException {
    long deadlineNanos = System.nanoTime() + REMOVAL_TIMEOUT.toNanos();
    while (describe().nodes().stream()
        .map(ClusterDescription.Node::subject)
        .anyMatch(Subject.metadataServer(name)::equals)) {
      if (System.nanoTime() - deadlineNanos > 0) {
        throw new SkerryException(
            ErrorCode.UNAVAILABLE,
            "",
            "removal of %s is still in progress after %d s; see: %s"
                .formatted(
                    name, REMOVAL_TIMEOUT.toSeconds(), ShellCommand.of("skerry explain %s", name)));
      }
      Polling.pause("removal of " + name);
    }
  }

  @Override
  public UserAccount whoAmI() throws SkerryException {
    var reply =
        calls.queryCluster(
            ClusterServiceGrpc.getWhoAmIMethod(), WhoAmIRequest.getDefaultInstance());
    return ClusterMapper.user(reply.getUser());
  }

  @Override
  public String renewCertificate() throws SkerryException {
    return calls
        .queryCluster(
            ClusterServiceGrpc.getRenewCertificateMethod(),
            RenewCertificateRequest.getDefaultInstance())
        .getCertificate();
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
