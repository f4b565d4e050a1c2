package io.skerry.metadata.server;

import io.grpc.Channel;
import io.grpc.ServerServiceDefinition;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.metadata.leader.TaskSchedule;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.access.AccessHandlers;
import io.skerry.metadata.rpc.admin.BackupHandlers;
import io.skerry.metadata.rpc.admin.ClientHandlers;
import io.skerry.metadata.rpc.admin.ClusterHandlers;
import io.skerry.metadata.rpc.admin.KeyHandlers;
import io.skerry.metadata.rpc.admin.MirrorHandlers;
import io.skerry.metadata.rpc.admin.PartnerHandlers;
import io.skerry.metadata.rpc.admin.StoreHandlers;
import io.skerry.metadata.rpc.audit.AuditHandlers;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.fs.AttributeHandlers;
import io.skerry.metadata.rpc.fs.FeedHandlers;
import io.skerry.metadata.rpc.fs.LockHandlers;
import io.skerry.metadata.rpc.fs.NamespaceHandlers;
import io.skerry.metadata.rpc.fs.ObjectHandlers;
import io.skerry.metadata.rpc.fs.SessionHandlers;
import io.skerry.metadata.rpc.fs.ShareHandlers;
import io.skerry.metadata.rpc.fs.SnapshotHandlers;
import io.skerry.metadata.rpc.fs.TrashHandlers;
import io.skerry.metadata.rpc.fs.VersionHandlers;
import io.skerry.metadata.rpc.identity.ActivityCalls;
import io.skerry.metadata.rpc.identity.ActivityTracker;
import io.skerry.metadata.rpc.identity.CredentialHandlers;
import io.skerry.metadata.rpc.identity.GatewayHandlers;
import io.skerry.metadata.rpc.identity.LinkHandlers;
import io.skerry.metadata.rpc.identity.SignOnHandlers;
import io.skerry.metadata.rpc.identity.SyncJobHandlers;
import io.skerry.metadata.rpc.node.MembershipHandlers;
import io.skerry.metadata.rpc.rollback.RollbackHandlers;
import io.skerry.metadata.rpc.worker.TaskHandlers;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.store.StoreSetup;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/// Creates the gRPC services of the main port.
record Services(
    MetadataConfig config,
    ClusterState state,
    HandlerDependencies shared,
    ClusterHandlers.ClusterStatus clusterView,
    Endpoints endpoints,
    Components components) {

  List<ServerServiceDefinition> all(
      ServerTasks.Backups backups,
      ProviderAccess provider,
      RaftTransport transport,
      AuditLog auditLog) {
    return withPeerHandlers(localHandlers(backups, provider), transport, auditLog);
  }

  private List<ServerServiceDefinition> localHandlers(
      ServerTasks.Backups backups, ProviderAccess provider) {

    return List.of(
        new NamespaceHandlers(shared).bindService(),
        new AttributeHandlers(shared).bindService(),
        new LockHandlers(shared).bindService(),
        new FeedHandlers(shared.resolver(), shared.calls()).bindService(),
        new SnapshotHandlers(shared).bindService(),
        new TrashHandlers(shared).bindService(),
        new ShareHandlers(shared).bindService(),
        new LinkHandlers(shared).bindService(),
        new VersionHandlers(shared).bindService(),
        new ObjectHandlers(shared).bindService(),
        new TaskHandlers(shared).bindService(),
        new SessionHandlers(shared, clusterView.servers().peers()).bindService(),
        new ClusterHandlers(shared, clusterView).bindService(),
        new ClientHandlers(shared, clusterView.heartbeats().telemetry().load()).bindService(),
        new CredentialHandlers(shared, clusterView.servers()).bindService(),
        new GatewayHandlers(shared, clusterView.servers(), provider).bindService(),
        new SignOnHandlers(shared, provider).bindService(),
        new AccessHandlers(shared).bindService(),
        new MirrorHandlers(shared, clusterView.servers()).bindService(),
        partnerHandlers().bindService(),
        new SyncJobHandlers(shared).bindService(),
        new RollbackHandlers(shared).bindService(),
        components.register(new BackupHandlers(shared, backups.toStores())).bindService(),
        new StoreHandlers(shared, clusterView.heartbeats().stores(), storeSetup()).bindService(),
        new KeyHandlers(shared, clusterView).bindService(),
        new MembershipHandlers(shared, leader()).bindService());
  }

  private PartnerHandlers partnerHandlers() {
    var handlers = new PartnerHandlers(shared, clusterView.servers(), endpoints.locationDigest());
    components
        .runner(shared.resolver().groups(), 1)
        .every(
            TaskSchedule.afterChanges(PartnerHandlers.DIGEST_INTERVAL),
            "locations",
            handlers::refreshDigest);
    return handlers;
  }

  /// Adds the services that involve the other metadata servers, and starts reporting activity.
  private List<ServerServiceDefinition> withPeerHandlers(
      List<ServerServiceDefinition> others, RaftTransport transport, AuditLog auditLog) {
    Function<String, Channel> channels = address -> transport.peer(config.dialAddress(address));
    var audit = new AuditHandlers(shared.resolver(), auditLog, channels);
    var reports = new ActivityCalls(shared, channels);
    components
        .runner(shared.resolver().groups(), 1)
        .every(
            TaskSchedule.always(ActivityTracker.REPORT_INTERVAL),
            "activity",
            () -> endpoints.activity().report(reports::send));
    ServerServiceDefinition peers =
        new ServiceBuilder(PeerServiceGrpc.getServiceDescriptor())
            .unary(PeerServiceGrpc.getReadInlineMethod(), shared.inline()::serve)
            .unary(PeerServiceGrpc.getReadAuditMethod(), audit::read)
            .unary(PeerServiceGrpc.getRecordActivityMethod(), reports::store)
            .build();
    return Stream.concat(others.stream(), Stream.of(peers, audit.bindService())).toList();
  }

  private StoreSetup storeSetup() {
    Path data = config.dataDir().toAbsolutePath().normalize();
    // A standalone server keeps its nodes in DIR/nodes.
    Path own =
        data.endsWith(Path.of("nodes", config.node(), "data"))
            ? data.resolve("../../..").normalize()
            : data;
    return new StoreSetup(config.cluster(), config.incarnation(), config.storeCredentials(), own);
  }

  private MembershipHandlers.LeaderContext leader() {
    return new MembershipHandlers.LeaderContext(
        config.cluster(),
        config.incarnation(),
        clusterView.heartbeats(),
        clusterView.servers().peers(),
        config.nodeLease(),
        state.antiEntropy());
  }
}
