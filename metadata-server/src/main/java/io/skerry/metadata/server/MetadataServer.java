package io.skerry.metadata.server;

import io.grpc.Channel;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.MetadataResources;
import io.skerry.daemon.heartbeat.TelemetrySource;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LeaderClock;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.leader.StepDownOnShutdown;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.membership.PreferredLeaderSites;
import io.skerry.metadata.membership.VoterReconciler;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.rpc.admin.ClusterHandlers;
import io.skerry.metadata.rpc.admin.ServerDescriber;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.load.NamespaceLoad;
import io.skerry.metadata.rpc.node.LeaderHeartbeat;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.store.StoreResources;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/// Assembles a metadata server: a replica of every metadata group, the two gRPC ports, the status
/// page and the background tasks. The main port opens early, because servers that start together
/// must reach each other to hold elections. Components are closed in reverse order.
public final class MetadataServer implements AutoCloseable {
  private final ServerMetrics serverMetrics = new ServerMetrics();
  private final Components components = new Components();
  private final Endpoints endpoints;
  private final MetadataResources.Sizes sizes;
  private final NamespaceLoad load = new NamespaceLoad();
  private final MetadataConfig config;
  private final InstantSource clock;
  private final RemovalMarker removalMarker;
  private final StoreRegistry stores;
  private final AuditLog auditLog;
  private final CompletableFuture<Void> restoreFinalized = new CompletableFuture<>();
  private Optional<HealthCheck> healthCheck = Optional.empty();

  private MetadataServer(MetadataConfig config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
    this.removalMarker = new RemovalMarker(config);
    this.auditLog = new AuditLog(config.dataDir().resolve("audit"), config.node(), clock);
    this.stores =
        components.register(
            new StoreRegistry(
                config.cluster(),
                Role.METADATA,
                config.storeCredentials(),
                List.of(config.dataDir())));
    this.endpoints =
        new Endpoints(config, clock, components.register(serverMetrics), auditLog, components);
    this.sizes = endpoints.sizes();
    StoreResources.initialize(
        sizes.blockCacheBytes(), sizes.writeBufferBytes(), sizes.compactionThreads());
  }

  /// Starts a server. It accepts requests on return, although elections may still be in progress.
  ///
  /// @param fatal called on an unrecoverable error; should terminate the process
  /// @throws StartRefusedException if a startup check fails; nothing is left running
  public static MetadataServer start(
      MetadataConfig config, InstantSource clock, Consumer<Throwable> fatal)
      throws StartRefusedException {
    MetadataServer server = new MetadataServer(config, clock);
    try {
      server.open(fatal);
      return server;
    } catch (StartRefusedException | RuntimeException e) {
      server.close();
      throw e;
    }
  }

  /// Runs an action once, as soon as the cluster has no restore that awaits finalization.
  public void whenRestoreIsFinalized(Runnable action) {
    var _ = restoreFinalized.thenRun(action);
  }

  /// Returns what would be lost with the cluster, according to this server's replicas.
  public DataProtection protection() {
    return healthCheck.orElseThrow().protection();
  }

  private void open(Consumer<Throwable> fatal) throws StartRefusedException {
    MutualTls tls = loadCredentials();
    KeyRing keys = new KeyRing(masterKeys());
    Optional<BootstrapMaterial> material = BootstrapFile.read(config, keys);
    StatusPort status = reservePortsAndData();
    DiskSpaceThresholds disk = DiskSpaceThresholds.of(config);
    Consumer<Throwable> onFatal = failure -> fatal.accept(disk.diagnose(failure));
    throwIfPresent(disk.checkExhausted());
    ExecutorService handlers = endpoints.startThreads();
    RaftTransport transport = raftTransport(tls);
    Ports ports = components.register(new Ports(tls, handlers, sizes.eventLoops()));
    DeferredServices services = endpoints.startMainPort(ports, transport);
    transport.connect(otherInitialPeers());
    var replicas = new Replicas(config, transport, disk, onFatal);
    var state = ClusterState.start(config, clock, replicas, components);
    LocalGroups groups = state.groups();
    KeyCheck.refuseWrongMasterKey(state.rootCache(), material, keys);

    endpoints.admitPeers(state.peers());
    ImportedNamespaces imports = new ImportedNamespaces();
    var leases = SessionLeases.of(groups, config.sessionLease(), config.sessionGrace());
    var starter = new ServerTasks(config, clock, state, keys, stores, components);
    var tasks = starter.startBackgroundTasks(leases, material, sizes.backgroundThreads());
    tasks.watchRestore(restoreFinalized);
    tasks.startCertificateChecks(rows -> endpoints.sweepCertificates(rows, state.peers(), tls));
    PerGroup<VoterReconciler> reconcilers = tasks.startVoters(config.advertise().toString());
    LeaderClock leaderClock = new LeaderClock(clock);
    LocalServerStatus self = localStatus(state, keys, tls, onFatal);
    tasks.startHeartbeats(
        components.register(heartbeatSender(state, leaderClock, transport, self)),
        () -> disk.checkExhausted().ifPresent(onFatal));
    RequestResolver resolver = new RequestResolver(groups, state.rootCache(), imports, load);
    GroupCalls calls = endpoints.calls(leases);
    Mutations mutations = new Mutations(calls, leases, clock);
    AdvertisedServers servers = advertisedServers(tls, state.peers());
    CapabilityIssuer issuer = capabilityIssuer(keys, leaderClock);
    ServerTasks.Backups backups = starter.startBackups();
    ProviderAccess provider = starter.startProvider(auditLog);
    var health = tasks.startHealth(state.heartbeats(), backups::problem, provider::warning, stores);
    var inline = new InlineRecovery(groups, () -> peerChannels(state.peers(), transport));
    var shared = new HandlerDependencies(resolver, calls, mutations, keys, issuer, inline, stores);
    var clusterView = clusterView(state, transport, servers, health, imports);
    var factory = new Services(config, state, shared, clusterView, endpoints, components);
    components.register(services).open(factory.all(backups, provider, transport, auditLog));
    endpoints.startJoinPort(ports, shared, servers);
    new WriteDelegationMetrics(groups, leases).bind(serverMetrics);
    var metrics = new Metrics(serverMetrics, groups, state.antiEntropy(), issuer, reconcilers);
    components.register(status.publish(statusPages(state, health, metrics, tls)));
    components.register(new StepDownOnShutdown(groups, self.address()));
  }

  private MutualTls loadCredentials() throws StartRefusedException {
    var identity = new PeerIdentity(config.cluster(), Role.METADATA, config.node());
    return ServerCredentials.load(config.tls(), identity, clock.instant());
  }

  private ClusterHandlers.ClusterStatus clusterView(
      ClusterState state,
      RaftTransport transport,
      AdvertisedServers servers,
      HealthCheck health,
      ImportedNamespaces imports) {
    var describer = new ServerDescriber(config, state.peers(), transport.pings());
    return new ClusterHandlers.ClusterStatus(
        servers, state.heartbeats(), health, imports, describer);
  }

  private RaftTransport raftTransport(MutualTls tls) {
    return components.register(
        new RaftTransport(tls, config.advertise().toString(), sizes.raftThreads()));
  }

  private List<Channel> peerChannels(Peers peers, RaftTransport transport) {
    return peers.addresses().stream()
        .filter(address -> !address.equals(config.advertise().toString()))
        .<Channel>map(address -> transport.peer(config.dialAddress(address)))
        .toList();
  }

  /// Fails early if another process is using the ports or the data directory.
  ///
  /// @return the status port, which answers liveness probes while the stores open
  private StatusPort reservePortsAndData() throws StartRefusedException {
    Ports.requireAvailable(config.listen());
    Ports.requireAvailable(config.joinListen());
    Ports.requireAvailable(config.statusListen());
    new BootstrapMarkers(config).requireData();
    components.register(DataLock.acquire(config.dataDir()));
    removalMarker.requireAbsent();
    components.register(auditLog).open();
    return components.register(new StatusPort(config.statusListen()));
  }

  private List<String> otherInitialPeers() {
    return config.initialPeers().stream()
        .map(voter -> voter.address().toString())
        .filter(address -> !address.equals(config.advertise().toString()))
        .toList();
  }

  private static void throwIfPresent(Optional<StartRefusedException> reason)
      throws StartRefusedException {
    if (reason.isPresent()) {
      throw reason.get();
    }
  }

  private LocalServerStatus localStatus(
      ClusterState state, KeyRing keys, MutualTls tls, Consumer<Throwable> onFatal) {
    CertificateRenewal certificate = new CertificateRenewal(tls, config.tls(), clock);
    return new LocalServerStatus(
        config,
        keys,
        state.peers(),
        state.rootCache(),
        removalMarker,
        certificate,
        state.scrubber(),
        new TelemetrySource(endpoints.rpcMetrics(), load.meter())::report,
        stores,
        onFatal);
  }

  private PeerHeartbeatSender heartbeatSender(
      ClusterState state,
      LeaderClock leaderClock,
      RaftTransport transport,
      LocalServerStatus self) {
    return new PeerHeartbeatSender(
        state.groups(),
        state.heartbeats(),
        leaderClock,
        new LeaderEligibility(
            self.address(),
            config.tieBreaker(),
            new PreferredLeaderSites(state.rootCache(), state.peers())),
        new LeaderHeartbeat(
            self.heartbeatIdentity(),
            to -> transport.peer(config.dialAddress(to)),
            self.certificate(),
            clock),
        transport.pings(),
        self);
  }

  private CapabilityIssuer capabilityIssuer(KeyRing keys, LeaderClock leaderClock) {
    return new CapabilityIssuer(
        keys, leaderClock, config.incarnation(), (int) config.capabilityTtl().toMillis());
  }

  private AdvertisedServers advertisedServers(MutualTls tls, Peers peers) {
    return new AdvertisedServers(config.cluster(), tls, peers, config.clusterWideSettings());
  }

  private StatusPort.Pages statusPages(
      ClusterState state, HealthCheck health, Metrics metrics, MutualTls tls) {
    LocalGroups groups = state.groups();
    var labels = new MetricLabels(state.rootCache(), config.statusNames());
    new NamespaceMetrics(groups, state.rootCache(), labels).bind(serverMetrics);
    serverMetrics.bindCertificates(tls);
    metrics.bindAdmission(endpoints.admission());
    healthCheck = Optional.of(health);
    metrics.bindHealth(groups.root(), health, labels);
    StatusPage page = new StatusPage(config, groups, health);
    return new StatusPort.Pages(page::health, page::unreadyReason, serverMetrics::scrape);
  }

  private KeyStore masterKeys() throws StartRefusedException {
    try {
      return KeyStore.open(config.masterKey());
    } catch (IOException e) {
      throw new StartRefusedException(
          RefusalCode.MASTER_KEY_UNREADABLE,
          Subject.localPath(config.masterKey()),
          String.valueOf(e.getMessage()),
          e);
    }
  }

  /// Stops without transferring leadership, so that the other servers see a failure and elect.
  public void abort() {
    components.abort();
  }

  @Override
  public void close() {
    components.close();
  }
}
