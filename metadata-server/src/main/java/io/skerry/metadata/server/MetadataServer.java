package io.skerry.metadata.server;

import io.grpc.Server;
import io.grpc.ServerInterceptor;
import io.grpc.ServerServiceDefinition;
import io.skerry.daemon.config.MetadataConfig;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.metadata.group.ImportedNamespaces;
import io.skerry.metadata.group.LeaderClock;
import io.skerry.metadata.group.LocalGroups;
import io.skerry.metadata.group.PerGroup;
import io.skerry.metadata.group.RootGroupCache;
import io.skerry.metadata.group.SessionLeases;
import io.skerry.metadata.health.HealthCheck;
import io.skerry.metadata.leader.BackgroundTasks;
import io.skerry.metadata.leader.MetadataScrubber;
import io.skerry.metadata.leader.PeriodicTaskRunner;
import io.skerry.metadata.leader.StepDownOnShutdown;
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
import io.skerry.metadata.model.Node;
import io.skerry.metadata.model.Peer;
import io.skerry.metadata.placement.RebalancePlanner;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.raft.GroupReplica;
import io.skerry.metadata.raft.transport.RaftTransport;
import io.skerry.metadata.rpc.AdvertisedServers;
import io.skerry.metadata.rpc.GroupCalls;
import io.skerry.metadata.rpc.RpcDemultiplexer;
import io.skerry.metadata.rpc.admin.BackupHandlers;
import io.skerry.metadata.rpc.admin.ClusterHandlers;
import io.skerry.metadata.rpc.admin.KeyHandlers;
import io.skerry.metadata.rpc.admission.AdmissionControl;
import io.skerry.metadata.rpc.audit.Audit;
import io.skerry.metadata.rpc.audit.RemoteAddressInterceptor;
import io.skerry.metadata.rpc.auth.CapabilityIssuer;
import io.skerry.metadata.rpc.auth.ImpersonationInterceptor;
import io.skerry.metadata.rpc.auth.Mutations;
import io.skerry.metadata.rpc.auth.PeerInterceptor;
import io.skerry.metadata.rpc.auth.RequestResolver;
import io.skerry.metadata.rpc.auth.RevocationInterceptor;
import io.skerry.metadata.rpc.fs.AttributeHandlers;
import io.skerry.metadata.rpc.fs.FeedHandlers;
import io.skerry.metadata.rpc.fs.LockHandlers;
import io.skerry.metadata.rpc.fs.NamespaceHandlers;
import io.skerry.metadata.rpc.fs.SessionHandlers;
import io.skerry.metadata.rpc.fs.TrashHandlers;
import io.skerry.metadata.rpc.identity.AccessTokenHandlers;
import io.skerry.metadata.rpc.identity.JoinHandlers;
import io.skerry.metadata.rpc.node.LeaderHeartbeat;
import io.skerry.metadata.rpc.node.MembershipHandlers;
import io.skerry.metadata.rpc.worker.TaskHandlers;
import io.skerry.metadata.security.BootstrapMaterial;
import io.skerry.metadata.security.KeyRing;
import io.skerry.metadata.security.KeyStore;
import io.skerry.proto.types.Role;
import io.skerry.transport.security.AuthorizationInterceptor;
import io.skerry.transport.security.JoinToken;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Assembles a metadata server: a replica of every metadata group, the two gRPC ports, the status
/// page and the background tasks. The main port opens first, because servers that start together
/// must reach each other to hold elections. Components are closed in reverse order.
public final class MetadataServer implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(MetadataServer.class);
  private static final int MAX_CALLS = 4_096;

  /// Number of threads that read the database on behalf of requests.
  private static final int READERS = 16;

  private static final int WALKERS = 2;

  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

  private final PeerInterceptor gate = new PeerInterceptor();
  private final RevocationInterceptor certificates = new RevocationInterceptor();
  private final MetadataConfig config;
  private final InstantSource clock;
  private final RemovalMarker retirement;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>();
  private final List<Server> listeners = new ArrayList<>();

  private MetadataServer(MetadataConfig config, InstantSource clock) {
    this.config = config;
    this.clock = clock;
    this.retirement = new RemovalMarker(config);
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

  private void open(Consumer<Throwable> fatal) throws StartRefusedException {
    var identity = new PeerIdentity(config.cluster(), Role.METADATA, config.node());
    MutualTls tls = ServerCredentials.load(config.tls(), identity, clock.instant());
    KeyRing keys = new KeyRing(masterKeys());
    Optional<BootstrapMaterial> material = BootstrapFile.read(config, keys);
    reservePortsAndData();
    DiskSpaceThresholds disk = DiskSpaceThresholds.of(config);
    Consumer<Throwable> told = failure -> fatal.accept(disk.explained(failure));
    refuse(disk.exhausted());
    ExecutorService handlers = keep(Executors.newVirtualThreadPerTaskExecutor());
    ExecutorService readers = keep(Executors.newFixedThreadPool(READERS, threads("reader-")));
    RaftTransport transport = keep(new RaftTransport(tls, config.advertise().toString()));
    AdmissionControl load = new AdmissionControl(MAX_CALLS);
    Ports ports = new Ports(tls, handlers);
    DeferredServices services = new DeferredServices();
    List<ServerInterceptor> gates = gates(load);
    List<ServerServiceDefinition> atOnce =
        List.of(transport.service(), new RpcDemultiplexer(services, gates, readers).service());
    keepServer(ports.main(config.listen(), new Ports.Offer(readers, gates, atOnce, services)));
    transport.connect(others());
    Watch watch = watch(new Replicas(config, transport, disk, told).start(clock, this::keep));
    LocalGroups groups = watch.groups();
    KeyCheck.refuseWrongMasterKey(watch.directory(), material, keys);

    gate.know(watch.peers());
    ImportedNamespaces adoption = new ImportedNamespaces();
    var leases = SessionLeases.of(groups, (int) config.sessionLease().toMillis());
    BackgroundTasks duties = startDuties(watch, leases, material, keys);
    duties.startCertificates(certificates::sweep);
    PerGroup<VoterReconciler> steps = duties.startVoters(config.advertise().toString());
    LeaderClock leaderClock = new LeaderClock(clock);
    LocalServerStatus own = own(watch, keys, tls, told);
    duties.startReports(
        keep(reports(watch, leaderClock, transport, own)), () -> disk.exhausted().ifPresent(told));
    RequestResolver access = new RequestResolver(groups, watch.directory(), adoption);
    GroupCalls calls = calls(readers);
    Mutations mutations = new Mutations(calls, leases, clock);
    AdvertisedServers voters = voters(tls, watch.peers());
    CapabilityIssuer grants = grants(keys, leaderClock);
    HealthCheck health = duties.startHealth(watch.ledger());
    Core core = new Core(access, calls, mutations, keys, grants);
    ClusterHandlers.Sight sight =
        new ClusterHandlers.Sight(voters, watch.ledger(), health, adoption);
    keep(services).open(handlers(core, sight, leader(sight, watch, fatal)));
    JoinHandlers join = new JoinHandlers(access, calls, mutations, keys, voters);
    List<ServerInterceptor> strangers =
        List.of(new AdmissionControl(MAX_CALLS), new RemoteAddressInterceptor());
    keepServer(ports.join(config.joinListen(), strangers, join.bindService()));
    openStatus(
        groups, health, keep(new Metrics(groups, watch.convergences(), grants, load, steps)));
    keep(new StepDownOnShutdown(groups, own.address()));
  }

  private GroupCalls calls(Executor readers) {
    return new GroupCalls(readers, keep(Executors.newFixedThreadPool(WALKERS, threads("walker-"))));
  }

  private List<ServerInterceptor> gates(AdmissionControl load) {
    AuthorizationInterceptor roles = new AuthorizationInterceptor(config.cluster());
    return List.of(
        new Audit(config.audit()),
        roles,
        load,
        certificates,
        gate,
        new ImpersonationInterceptor(),
        new RemoteAddressInterceptor());
  }

  /// Dependencies shared by all service handlers.
  private record Core(
      RequestResolver access,
      GroupCalls calls,
      Mutations mutations,
      KeyRing keys,
      CapabilityIssuer grants) {}

  private List<ServerServiceDefinition> handlers(
      Core core, ClusterHandlers.Sight sight, MembershipHandlers.Leader leader) {
    RequestResolver access = core.access();
    GroupCalls calls = core.calls();
    Mutations mutations = core.mutations();
    KeyRing keys = core.keys();
    CapabilityIssuer grants = core.grants();
    return List.of(
        new NamespaceHandlers(access, calls, mutations, keys, grants).bindService(),
        new AttributeHandlers(access, calls, mutations, grants).bindService(),
        new LockHandlers(access, calls, mutations, grants).bindService(),
        new FeedHandlers(access, calls).bindService(),
        new TrashHandlers(access, calls, mutations, grants).bindService(),
        new TaskHandlers(access, calls, mutations, keys, grants).bindService(),
        new SessionHandlers(access, calls, mutations, sight.voters().peers(), keys, grants)
            .bindService(),
        new ClusterHandlers(access, calls, mutations, keys, sight).bindService(),
        new AccessTokenHandlers(access, calls, mutations, keys, sight.voters()).bindService(),
        keep(new BackupHandlers(access, calls, mutations, keys)).bindService(),
        new KeyHandlers(access, calls, mutations, keys, sight).bindService(),
        new MembershipHandlers(access, calls, mutations, keys, grants, leader).bindService());
  }

  /// Fails early if another process is using the ports or the data directory.
  private void reservePortsAndData() throws StartRefusedException {
    Ports.tryOut(config.listen());
    Ports.tryOut(config.joinListen());
    Ports.tryOut(config.statusListen());
    new BootstrapMarkers(config).requireData();
    keep(DataLock.take(config.dataDir()));
    retirement.refuse();
  }

  private List<String> others() {
    return config.initialPeers().stream()
        .map(voter -> voter.address().toString())
        .filter(address -> !address.equals(config.advertise().toString()))
        .toList();
  }

  private static void refuse(Optional<StartRefusedException> reason) throws StartRefusedException {
    if (reason.isPresent()) {
      throw reason.get();
    }
  }

  private LocalServerStatus own(
      Watch watch, KeyRing keys, MutualTls tls, Consumer<Throwable> told) {
    CertificateRenewal certificate = new CertificateRenewal(tls, config.tls().certificate(), clock);
    return new LocalServerStatus(
        config, keys, watch.peers(), retirement, certificate, watch.scrub(), told);
  }

  private PeerHeartbeatSender reports(
      Watch watch, LeaderClock leaderClock, RaftTransport transport, LocalServerStatus own) {
    return new PeerHeartbeatSender(
        watch.groups(),
        watch.ledger(),
        leaderClock,
        new LeaderEligibility(
            own.address(), new PreferredLeaderSites(watch.directory(), watch.peers())),
        new LeaderHeartbeat(
            own.told(), to -> transport.peer(config.dialAddress(to)), own.certificate(), clock),
        transport.probes(),
        own);
  }

  /// The cluster state on which background tasks operate.
  private record Watch(
      LocalGroups groups,
      RootGroupCache directory,
      HeartbeatTracker ledger,
      Peers peers,
      AntiEntropyGroups convergences,
      MetadataScrubber scrub) {}

  private Watch watch(Replicas.Started started) {
    LocalGroups groups = started.groups();
    RootGroupCache directory = started.directory();
    Peers peers = new Peers(configuredPeers(), directory);
    peers.follow(groups.root());
    AntiEntropyGroups convergences = keep(new AntiEntropyGroups(groups, directory, clock));
    MetadataScrubber scrub = MetadataScrubber.of(groups, directory);
    HeartbeatTracker ledger = ledger(groups.root(), peers, directory);
    return new Watch(groups, directory, ledger, peers, convergences, scrub);
  }

  private BackgroundTasks startDuties(
      Watch watch,
      PerGroup<SessionLeases> leases,
      Optional<BootstrapMaterial> material,
      KeyRing keys) {
    LocalGroups groups = watch.groups();
    RootGroupCache directory = watch.directory();
    HeartbeatTracker ledger = watch.ledger();
    BackgroundTasks duties =
        new BackgroundTasks(groups, directory, keep(new PeriodicTaskRunner()), clock);
    NodeMonitor.Rules rules =
        new NodeMonitor.Rules(
            config.nodeLease(),
            config.placement().settleDelay(),
            config.placement().groupsPerNode());
    duties.startRoot(
        new NodeMonitor(groups.root(), directory, ledger, rules),
        new RepairMonitor(
            groups, directory, ledger, new RebalanceMonitor(groups, ledger, balanceRule())),
        new PeerMonitor(config.advertise().toString(), groups, directory, watch.peers()),
        material,
        () -> config.bootstrap().ifPresent(BootstrapFile::remove));
    duties.startGroups(
        leases,
        new FeedRetention(
            config.changeFeed().retention().toNanos(), config.changeFeed().maxEvents()));
    duties.startKeys(keys);
    duties.startConvergence(watch.convergences());
    duties.startScrub(watch.scrub());
    return duties;
  }

  private RebalancePlanner.Rule balanceRule() {
    return new RebalancePlanner.Rule(
        config.rebalance().threshold(),
        config.rebalance().maxConcurrentMoves(),
        config.placement().groupsPerNode());
  }

  private HeartbeatTracker ledger(GroupReplica root, Peers peers, RootGroupCache directory) {
    return new HeartbeatTracker(
        root::term,
        peers::present,
        config.nodeLease(),
        config.nodeOutTimeout(),
        directory::absence);
  }

  private CapabilityIssuer grants(KeyRing keys, LeaderClock leaderClock) {
    return new CapabilityIssuer(
        keys, leaderClock, config.incarnation(), (int) config.capabilityTtl().toMillis());
  }

  private MembershipHandlers.Leader leader(
      ClusterHandlers.Sight sight, Watch watch, Consumer<Throwable> fatal) {
    return new MembershipHandlers.Leader(
        config.cluster(),
        config.incarnation(),
        sight.ledger(),
        sight.voters().peers(),
        config.nodeLease(),
        watch.convergences(),
        reason -> fatal.accept(retirement.setBack(reason)));
  }

  private AdvertisedServers voters(MutualTls tls, Peers peers) throws StartRefusedException {
    try {
      return new AdvertisedServers(
          config.cluster(),
          JoinToken.fingerprint(tls.authority()),
          peers,
          config.clusterWideSettings());
    } catch (GeneralSecurityException e) {
      throw new StartRefusedException("cannot encode the CA certificate", e);
    }
  }

  private void openStatus(LocalGroups groups, HealthCheck health, Metrics metrics)
      throws StartRefusedException {
    metrics.bindHealth(groups.root(), health);
    StatusPage page = new StatusPage(config, groups, health);
    keep(new StatusPort(config.statusListen(), page::health, metrics::scrape));
  }

  private KeyStore masterKeys() throws StartRefusedException {
    try {
      return KeyStore.open(config.masterKey());
    } catch (IOException e) {
      throw new StartRefusedException(String.valueOf(e.getMessage()), e);
    }
  }

  private static ThreadFactory threads(String prefix) {
    return Thread.ofPlatform().name(prefix, 0).daemon().factory();
  }

  private <T extends AutoCloseable> T keep(T part) {
    opened.push(part);
    return part;
  }

  private void keepServer(Server server) {
    listeners.add(server);
    opened.push(
        () -> {
          server.shutdown();
          if (!server.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            server.shutdownNow();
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
      AutoCloseable part = opened.pop();
      try {
        if (part instanceof ExecutorService executor) {
          executor.shutdownNow();
        } else {
          part.close();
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
        .map(
            voter ->
                new Peer(
                    voter.node(),
                    voter.node().equals(config.node())
                        ? new Node.Place(config.site(), config.rack())
                        : new Node.Place("", ""),
                    voter.address().toString(),
                    voter.joinAddress().toString(),
                    Peer.State.SERVING))
        .toList();
  }
}
