package io.skerry.client.internal.admin;

import io.skerry.client.admin.AuditPage;
import io.skerry.client.admin.AuditQuery;
import io.skerry.client.admin.Backups;
import io.skerry.client.admin.Clients;
import io.skerry.client.admin.ClusterDescription;
import io.skerry.client.admin.Credentials;
import io.skerry.client.admin.FsckFinding;
import io.skerry.client.admin.HealthReport;
import io.skerry.client.admin.Keys;
import io.skerry.client.admin.MirroredAccess;
import io.skerry.client.admin.Mirrors;
import io.skerry.client.admin.Partners;
import io.skerry.client.admin.QuorumReport;
import io.skerry.client.admin.Rollbacks;
import io.skerry.client.admin.SignOn;
import io.skerry.client.admin.Stores;
import io.skerry.client.admin.SyncJobs;
import io.skerry.client.admin.UpgradeStatus;
import io.skerry.client.error.SkerryException;
import io.skerry.client.internal.namespace.MetadataCalls;
import io.skerry.client.internal.rpc.ProgressWitness;
import io.skerry.proto.rpc.ClusterServiceGrpc;
import io.skerry.proto.rpc.DescribeClusterRequest;
import io.skerry.proto.rpc.DescribeUpgradeRequest;
import io.skerry.proto.rpc.FinalizeUpgradeRequest;
import io.skerry.proto.rpc.HealthRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Implements `ClusterAdmin` with requests to the leader of the root group.
public final class AdminCalls implements NamespaceAdminCalls, AccountAdminCalls, NodeAdminCalls {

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
  public MetadataCalls calls() {
    return calls;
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
