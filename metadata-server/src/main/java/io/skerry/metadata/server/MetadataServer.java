package io.skerry.metadata.server;

import io.grpc.Channel;
import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.skerry.daemon.config.Machine;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.config.MetadataResources;
import io.skerry.daemon.heartbeat.TelemetrySource;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.LimitReporter;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.metadata.backup.BackupDirectory;
import io.skerry.metadata.backup.BackupScheduler;
import io.skerry.metadata.backup.StoreBackupRunner;
import io.skerry.metadata.backup.UploadObstacles;
import io.skerry.metadata.backup.WithdrawalReplicator;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LeaderClock;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.RootGroupSnapshot;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.leader.BackgroundTasks;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.leader.PeriodicTaskRunner;
import io.skerry.metadata.leader.StepDownOnShutdown;
import io.skerry.metadata.leader.TaskSchedule;
import io.skerry.metadata.maintenance.antientropy.AntiEntropyGroups;
import io.skerry.metadata.maintenance.repair.RebalanceMonitor;
import io.skerry.metadata.maintenance.repair.RepairMonitor;
import io.skerry.metadata.membership.HeartbeatTracker;
import io.skerry.metadata.membership.LeaderEligibility;
import io.skerry.metadata.membership.NodeMonitor;
import io.skerry.metadata.membership.PeerHeartbeatSender;
import io.skerry.metadata.membership.PeerMonitor;
import io.skerry.metadata.membership.Peers;
import io.skerry.metadata.membership.PreferredLeaderSites;
import io.skerry.metadata.membership.VoterReconciler;
import io.skerry.metadata.model.cluster.Node;
import io.skerry.metadata.model.cluster.Peer;
import io.skerry.metadata.oidc.AccountRenewer;
import io.skerry.metadata.oidc.ProviderAccess;
import io.skerry.metadata.placement.RebalancePlanner;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.InlineRecovery;
import io.skerry.metadata.rpc.RpcDemultiplexer;
import io.skerry.metadata.rpc.ServiceBuilder;
import io.skerry.metadata.rpc.access.AccessHandlers;
import io.skerry.metadata.rpc.admin.BackupHandlers;
import io.skerry.metadata.rpc.admin.BackupSource;
import io.skerry.metadata.rpc.admin.ClientHandlers;
import io.skerry.metadata.rpc.admin.ClusterHandlers;
import io.skerry.metadata.rpc.admin.KeyHandlers;
import io.skerry.metadata.rpc.admin.MirrorHandlers;
import io.skerry.metadata.rpc.admin.PartnerHandlers;
import io.skerry.metadata.rpc.admin.ServerDescriber;
import io.skerry.metadata.rpc.admin.StoreHandlers;
import io.skerry.metadata.rpc.admission.AdmissionControl;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.AuditHandlers;
import io.skerry.metadata.rpc.audit.AuditLog;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.HandlerDependencies;
import io.skerry.metadata.rpc.auth.ImpersonationInterceptor;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PeerInterceptor;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.RequesterInterceptor;
import io.skerry.metadata.rpc.auth.RevocationInterceptor;
import io.skerry.metadata.rpc.auth.TrustAnnouncer;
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
import io.skerry.metadata.rpc.identity.EnrollmentCalls;
import io.skerry.metadata.rpc.identity.GatewayHandlers;
import io.skerry.metadata.rpc.identity.JoinHandlers;
import io.skerry.metadata.rpc.identity.LinkHandlers;
import io.skerry.metadata.rpc.identity.SignOnHandlers;
import io.skerry.metadata.rpc.identity.SyncJobHandlers;
import io.skerry.metadata.rpc.load.NamespaceLoad;
import io.skerry.metadata.rpc.node.LeaderHeartbeat;
import io.skerry.metadata.rpc.node.MembershipHandlers;
import io.skerry.metadata.rpc.rollback.RollbackHandlers;
import io.skerry.metadata.rpc.worker.TaskHandlers;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.metadata.store.StoreResources;
import io.skerry.proto.health.DataProtection;
import io.skerry.proto.health.HealthProblem;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.rpc.PeerServiceGrpc;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import io.skerry.store.StoreSetup;
import io.skerry.transport.auth.AuthorizationInterceptor;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.auth.TrustInterceptor;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles a metadata server: a replica of every metadata group, the two gRPC ports, the status
/// page and the background tasks. The main port opens early, because servers that start together
/// must reach each other to hold elections. Components are closed in reverse order.
public final class MetadataServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataServer.class);
  private static final int MAX_JOIN_CALLS = 4_096;

  /// Larger than the largest valid request: 1,000 paths of maximum length.
  private static final long MAX_USER_REQUEST_BYTES = 5 << 20;

  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final PeerInterceptor peerInterceptor = new PeerInterceptor();
  private final RevocationInterceptor revocations = new RevocationInterceptor();
  private final ServerMetrics serverMetrics = new ServerMetrics();
  private final RpcMetrics rpcMetrics = new RpcMetrics(serverMetrics);
  private final MetadataResources.Sizes sizes;
  private final NamespaceLoad load = new NamespaceLoad();
  private final FairExecutor readers;
  private final ServerConnections connections;
  private final AdmissionControl admission;
  private final MetadataConfig config;
  private final InstantSource clock;
  private final RemovalMarker removalMarker;
  private final StoreRegistry stores;
  private final AuditLog auditLog;
  private final ActivityTracker activity;
  private final AtomicLong locationDigest = new AtomicLong();
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Server> listeners = new ArrayList<>();
  private final CompletableFuture<Void> restoreFinalized = new CompletableFuture<>();
  private Optional<HealthCheck> healthCheck = Optional.empty();

  private MetadataServer(MetadataConfig config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
    this.removalMarker = new RemovalMarker(config);
    this.auditLog = new AuditLog(config.dataDir().resolve("audit"), config.node(), clock);
    this.activity = new ActivityTracker(clock);
    this.stores =
        register(
            new StoreRegistry(
                config.cluster(),
                Role.METADATA,
                config.storeCredentials(),
                List.of(config.dataDir())));
    LimitReporter reporter = new LimitReporter(register(serverMetrics));
    Machine machine = Machine.current();
    var limits = config.limits().resolve(machine.heapBytes() / 3, MAX_USER_REQUEST_BYTES);
    this.sizes = config.resources().resolve(machine);
    Daemon.logResources(Role.METADATA, machine, sizes, limits);
    this.readers = new FairExecutor(sizes.readThreads(), threads("reader-"));
    this.connections =
        new ServerConnections(limits, reporter, peer -> readers.of(Requester.userOf(peer)));
    this.admission = new AdmissionControl(sizes.requests(), sizes.streams(), reporter);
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
    var identity = new PeerIdentity(config.cluster(), Role.METADATA, config.node());
    MutualTls tls = ServerCredentials.load(config.tls(), identity, clock.instant());
    KeyRing keys = new KeyRing(masterKeys());
    Optional<BootstrapMaterial> material = BootstrapFile.read(config, keys);
    StatusPort status = reservePortsAndData();
    DiskSpaceThresholds disk = DiskSpaceThresholds.of(config);
    Consumer<Throwable> onFatal = failure -> fatal.accept(disk.diagnose(failure));
    throwIfPresent(disk.checkExhausted());
    ExecutorService handlers = register(Executors.newVirtualThreadPerTaskExecutor());
    register(readers);
    RaftTransport transport = raftTransport(tls);

    Ports ports = register(new Ports(tls, handlers, sizes.eventLoops()));
    DeferredServices services = startMainPort(ports, transport);
    transport.connect(otherInitialPeers());
    ClusterState state =
        clusterState(new Replicas(config, transport, disk, onFatal).start(clock, this::register));
    LocalGroups groups = state.groups();
    KeyCheck.refuseWrongMasterKey(state.rootCache(), material, keys);

    peerInterceptor.setPeers(state.peers());
    ImportedNamespaces imports = new ImportedNamespaces();
    var leases = SessionLeases.of(groups, config.sessionLease(), config.sessionGrace());
    BackgroundTasks tasks = startBackgroundTasks(state, leases, material, keys);
    tasks.startCertificateChecks(rows -> sweepCertificates(rows, state.peers(), tls));
    PerGroup<VoterReconciler> reconcilers = tasks.startVoters(config.advertise().toString());
    LeaderClock leaderClock = new LeaderClock(clock);
    LocalServerStatus self = localStatus(state, keys, tls, onFatal);
    tasks.startHeartbeats(
        register(heartbeatSender(state, leaderClock, transport, self)),
        () -> disk.checkExhausted().ifPresent(onFatal));
    RequestResolver resolver = new RequestResolver(groups, state.rootCache(), imports, load);
    GroupCalls calls = calls(leases);
    Mutations mutations = new Mutations(calls, leases, clock);
    AdvertisedServers servers = advertisedServers(tls, state.peers());
    CapabilityIssuer issuer = capabilityIssuer(keys, leaderClock);
    Backups backups = startBackups(state, keys);
    ProviderAccess provider = startProvider(state, keys);
    var health = tasks.startHealth(state.heartbeats(), backups::problem, provider::warning, stores);
    var inline = new InlineRecovery(groups, () -> peerChannels(state.peers(), transport));
    var shared = new HandlerDependencies(resolver, calls, mutations, keys, issuer, inline, stores);
    var clusterView = clusterView(state, transport, servers, health, imports);
    var leader = leader(clusterView, state);
    var local = handlers(shared, clusterView, leader, backups, provider);
    register(services).open(withPeerHandlers(local, shared, transport));
    startJoinPort(ports, shared, servers);
    new WriteDelegationMetrics(groups, leases).bind(serverMetrics);
    var metrics = new Metrics(serverMetrics, groups, state.antiEntropy(), issuer, reconcilers);
    register(status.publish(statusPages(state, health, metrics, tls)));
    register(new StepDownOnShutdown(groups, self.address()));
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
    return register(new RaftTransport(tls, config.advertise().toString(), sizes.raftThreads()));
  }

  private void startJoinPort(Ports ports, HandlerDependencies shared, AdvertisedServers servers)
      throws StartRefusedException {
    var enrollment =
        new EnrollmentCalls(shared, servers, config.enrollmentSecrets(), config.site());
    JoinHandlers join = new JoinHandlers(shared, servers, enrollment);
    List<ServerInterceptor> joinInterceptors =
        List.of(
            rpcMetrics,
            new AdmissionControl(MAX_JOIN_CALLS, MAX_JOIN_CALLS, (_, _) -> {}),
            new RemoteAddressInterceptor(auditLog));
    registerServer(ports.startJoin(config.joinListen(), joinInterceptors, join.bindService()));
  }

  private void sweepCertificates(RootGroupSnapshot rows, Peers peers, MutualTls tls) {
    revocations.sweep(rows);
    connections.sweep(certificate ->
        !certificate.isTrustedBy(tls) || RevocationInterceptor.isRevoked(rows, peers, certificate));
  }

  /// Opens the main port for Raft. The other services become available through the result.
  private DeferredServices startMainPort(Ports ports, RaftTransport transport)
      throws StartRefusedException {
    DeferredServices services = new DeferredServices();
    List<ServerInterceptor> interceptors = interceptors(ports.tls());
    List<ServerServiceDefinition> directServices =
        List.of(
            transport.service(),
            new RpcDemultiplexer(services, interceptors, readers, rpcMetrics).service());
    List<ServerInterceptor> measured = new ArrayList<>(interceptors);
    measured.addFirst(rpcMetrics);
    measured.addLast(new AdminCertificateTracker(serverMetrics));
    registerServer(
        ports.startMain(
            config.listen(),
            connections,
            new Ports.MainServices(readers, measured, directServices, services)));
    return services;
  }

  private List<Channel> peerChannels(Peers peers, RaftTransport transport) {
    return peers.addresses().stream()
        .filter(address -> !address.equals(config.advertise().toString()))
        .<Channel>map(address -> transport.peer(config.dialAddress(address)))
        .toList();
  }

  private GroupCalls calls(PerGroup<SessionLeases> leases) {
    return new GroupCalls(
        readers::of,
        register(new FairExecutor(sizes.scanThreads(), threads("walker-")))::of,
        leases);
  }

  private List<ServerInterceptor> interceptors(MutualTls tls) {
    AuthorizationInterceptor roles = new AuthorizationInterceptor(config.cluster());
    return List.of(
        new Audit(config.audit(), auditLog),
        roles,
        new TrustInterceptor(tls),
        new TrustAnnouncer(tls, locationDigest),
        admission,
        revocations,
        peerInterceptor,
        new ImpersonationInterceptor(),
        new RequesterInterceptor(),
        new RemoteAddressInterceptor(auditLog),
        activity);
  }

  private List<ServerServiceDefinition> handlers(
      HandlerDependencies shared,
      ClusterHandlers.ClusterStatus clusterView,
      MembershipHandlers.LeaderContext leader,
      Backups backups,
      ProviderAccess provider) {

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
        partnerHandlers(shared, clusterView).bindService(),
        new SyncJobHandlers(shared).bindService(),
        new RollbackHandlers(shared).bindService(),
        register(new BackupHandlers(shared, backups.toStores())).bindService(),
        new StoreHandlers(shared, clusterView.heartbeats().stores(), storeSetup()).bindService(),
        new KeyHandlers(shared, clusterView).bindService(),
        new MembershipHandlers(shared, leader).bindService());
  }

  private PartnerHandlers partnerHandlers(
      HandlerDependencies shared, ClusterHandlers.ClusterStatus clusterView) {
    var handlers = new PartnerHandlers(shared, clusterView.servers(), locationDigest);
    runner(shared.resolver().groups(), 1)
        .every(
            TaskSchedule.afterChanges(PartnerHandlers.DIGEST_INTERVAL),
            "locations",
            handlers::refreshDigest);
    return handlers;
  }

  /// Adds the services that involve the other metadata servers, and starts reporting activity.
  private List<ServerServiceDefinition> withPeerHandlers(
      List<ServerServiceDefinition> others, HandlerDependencies shared, RaftTransport transport) {
    Function<String, Channel> channels = address -> transport.peer(config.dialAddress(address));
    var audit = new AuditHandlers(shared.resolver(), auditLog, channels);
    var reports = new ActivityCalls(shared, channels);
    runner(shared.resolver().groups(), 1)
        .every(
            TaskSchedule.always(ActivityTracker.REPORT_INTERVAL),
            "activity",
            () -> activity.report(reports::send));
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

  /// Fails early if another process is using the ports or the data directory.
  ///
  /// @return the status port, which answers liveness probes while the stores open
  private StatusPort reservePortsAndData() throws StartRefusedException {
    Ports.requireAvailable(config.listen());
    Ports.requireAvailable(config.joinListen());
    Ports.requireAvailable(config.statusListen());
    new BootstrapMarkers(config).requireData();
    register(DataLock.acquire(config.dataDir()));
    removalMarker.requireAbsent();
    register(auditLog).open();
    return register(new StatusPort(config.statusListen()));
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
        new TelemetrySource(rpcMetrics, load.meter())::report,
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

  /// The cluster state on which background tasks operate.
  private record ClusterState(
      LocalGroups groups,
      RootGroupCache rootCache,
      HeartbeatTracker heartbeats,
      Peers peers,
      AntiEntropyGroups antiEntropy,
      MetadataScrubber scrubber) {}

  private ClusterState clusterState(Replicas.Started started) {
    LocalGroups groups = started.groups();
    RootGroupCache rootCache = started.rootCache();
    Peers peers = new Peers(configuredPeers(), rootCache);
    peers.watch(groups.root());
    AntiEntropyGroups antiEntropy = register(new AntiEntropyGroups(groups, rootCache, clock));
    MetadataScrubber scrubber = MetadataScrubber.of(groups, rootCache);
    HeartbeatTracker heartbeats = heartbeats(groups.root(), peers, rootCache);
    return new ClusterState(groups, rootCache, heartbeats, peers, antiEntropy, scrubber);
  }

  private BackgroundTasks startBackgroundTasks(
      ClusterState state,
      PerGroup<SessionLeases> leases,
      Optional<BootstrapMaterial> material,
      KeyRing keys) {
    LocalGroups groups = state.groups();
    RootGroupCache rootCache = state.rootCache();
    HeartbeatTracker heartbeats = state.heartbeats();
    BackgroundTasks tasks =
        new BackgroundTasks(groups, rootCache, runner(groups, sizes.backgroundThreads()), clock);
    NodeMonitor.Rules rules =
        new NodeMonitor.Rules(
            config.nodeLease(),
            config.placement().settleDelay(),
            config.placement().groupsPerNode());
    tasks.startRoot(
        new NodeMonitor(groups.root(), rootCache, heartbeats, rules),
        new RepairMonitor(
            groups,
            rootCache,
            heartbeats,
            new RebalanceMonitor(groups, heartbeats, rebalanceRule())),
        new PeerMonitor(config.advertise().toString(), groups, rootCache, state.peers()),
        material,
        () -> config.bootstrap().ifPresent(BootstrapFile::remove));
    tasks.startGroups(
        leases,
        new FeedRetention(
            config.changeFeed().retention().toNanos(), config.changeFeed().maxEvents()));
    tasks.startStores(stores, config.incarnation());
    tasks.startTiering(stores, runner(groups, 1));
    tasks.startKeys(keys);
    tasks.watchRestore(restoreFinalized);
    tasks.startAntiEntropy(state.antiEntropy());
    tasks.startMacRotation(heartbeats);
    tasks.startScrub(state.scrubber());
    tasks.startCaRetirement(heartbeats);
    return tasks;
  }

  private record Backups(BackupScheduler scheduler, StoreBackupRunner toStores) {
    Optional<HealthProblem> problem() {
      return scheduler.problem().or(toStores::scheduleProblem);
    }
  }

  /// Uses its own threads, so that a hung backup volume cannot delay other tasks.
  private Backups startBackups(ClusterState state, KeyRing keys) {
    LocalGroups groups = state.groups();
    BackupScheduler.Source source = BackupSource.scheduled(groups, keys);
    var directory = BackupDirectory.of(config, keys.masterKeys());
    var scheduler = new BackupScheduler(config.node(), groups.root(), directory, source, clock);
    var obstacles = new UploadObstacles(state.rootCache(), state.heartbeats());
    var toStores = new StoreBackupRunner(groups, stores, source, obstacles, clock);
    PeriodicTaskRunner runner = runner(groups, 3);
    runner.every(
        new TaskSchedule(SECOND, scheduler::isScheduledHere), "scheduled backups", scheduler::step);
    runner.every(TaskSchedule.afterChanges(SECOND), "backup pruning", scheduler::prune);
    runner.every(TaskSchedule.afterChanges(SECOND), "backups to stores", toStores::step);
    startWithdrawalCopies(state, keys);
    return new Backups(scheduler, toStores);
  }

  private void startWithdrawalCopies(ClusterState state, KeyRing keys) {
    GroupReplica root = state.groups().root();
    var replicator = new WithdrawalReplicator(root, state.rootCache(), stores, keys, clock);
    PeriodicTaskRunner runner = runner(state.groups(), 3);
    Consumer<PeriodicTaskRunner.Step> start =
        step -> {
          Runnable trigger =
              runner.onTrigger(TaskSchedule.afterChanges(SECOND), "withdrawals", step);
          root.onApplied(_ -> trigger.run());
          root.onLeading(_ -> trigger.run());
          trigger.run();
        };
    start.accept(() -> replicator.newTasks().forEach(task -> start.accept(task::step)));
  }

  /// Uses its own thread, because the task waits for the identity provider.
  private ProviderAccess startProvider(ClusterState state, KeyRing keys) {
    ProviderAccess provider = register(new ProviderAccess(keys));
    var renewer = new AccountRenewer(state.groups().root(), state.rootCache(), provider, clock);
    Callable<?> step =
        RemoteAddressInterceptor.context(auditLog)
            .wrap(() -> {
              renewer.step();
              return true;
            });
    var schedule =
        new TaskSchedule(SECOND, () -> state.rootCache().current().provider().isPresent());
    runner(state.groups(), 1).every(schedule, "accounts", step::call);
    return provider;
  }

  private PeriodicTaskRunner runner(LocalGroups groups, int threads) {
    PeriodicTaskRunner runner = register(new PeriodicTaskRunner(threads));
    runner.watch(groups);
    return runner;
  }

  private RebalancePlanner.Rule rebalanceRule() {
    return new RebalancePlanner.Rule(
        config.rebalance().threshold(),
        config.rebalance().maxConcurrentMoves(),
        config.placement().groupsPerNode());
  }

  private HeartbeatTracker heartbeats(GroupReplica root, Peers peers, RootGroupCache rootCache) {
    return new HeartbeatTracker(
        root::term,
        peers::present,
        config.nodeLease(),
        config.nodeOutTimeout(),
        rootCache::remainingMaintenance);
  }

  private CapabilityIssuer capabilityIssuer(KeyRing keys, LeaderClock leaderClock) {
    return new CapabilityIssuer(
        keys, leaderClock, config.incarnation(), (int) config.capabilityTtl().toMillis());
  }

  private MembershipHandlers.LeaderContext leader(
      ClusterHandlers.ClusterStatus clusterView, ClusterState state) {
    return new MembershipHandlers.LeaderContext(
        config.cluster(),
        config.incarnation(),
        clusterView.heartbeats(),
        clusterView.servers().peers(),
        config.nodeLease(),
        state.antiEntropy());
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
    metrics.bindAdmission(admission);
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

  private static ThreadFactory threads(String prefix) {
    return Thread.ofPlatform().name(prefix, 0).daemon().factory();
  }

  private <T extends AutoCloseable> T register(T component) {
    opened.push(component);
    return component;
  }

  private void registerServer(Server server) {
    listeners.add(server);
    opened.push(() -> {
      server.shutdown();
      if (!server.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
        // Resetting the remaining streams needs the executor, which is closed next.
        server.shutdownNow().awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      }
    });
  }

  /// Stops without transferring leadership, so that the other servers see a failure and elect.
  public void abort() {
    opened.removeIf(StepDownOnShutdown.class::isInstance);
    listeners.forEach(Server::shutdownNow);
    close();
  }

  @Override
  public void close() {
    while (!opened.isEmpty()) {
      AutoCloseable component = opened.pop();
      try {
        if (component instanceof ExecutorService executor) {
          executor.shutdownNow();
        } else {
          component.close();
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        LOG.atWarn().setCause(e).log("failed to close a component");
      }
    }
  }

  /// The voters in the configuration. Other servers report their own site and rack later.
  private List<Peer> configuredPeers() {
    return config.initialPeers().stream()
        .map(voter ->
            new Peer(
                voter.node(),
                voter.node().equals(config.node())
                    ? new Node.Location(config.site(), config.rack())
                    : new Node.Location("", ""),
                voter.address().toString(),
                voter.joinAddress().toString(),
                Peer.State.SERVING,
                voter.node().equals(config.node()) && config.tieBreaker()))
        .toList();
  }
}
