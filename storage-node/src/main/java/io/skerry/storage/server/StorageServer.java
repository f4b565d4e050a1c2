package io.skerry.storage.server;

import io.skerry.daemon.config.ByteSize;
import io.skerry.daemon.config.Machine;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.config.StorageResources;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.LeaderClient;
import io.skerry.daemon.heartbeat.LoadMeter;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.daemon.heartbeat.TelemetrySource;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.LimitReporter;
import io.skerry.daemon.runtime.RpcMetrics;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.runtime.Ticks;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.proto.health.RefusalCode;
import io.skerry.proto.health.Subject;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.storage.cache.SiteCache;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.heartbeat.DiskReport;
import io.skerry.storage.heartbeat.GroupHeartbeatLoops;
import io.skerry.storage.heartbeat.ProgressTokenKeeper;
import io.skerry.storage.heartbeat.StorageMembership;
import io.skerry.storage.heartbeat.TaskExecutor;
import io.skerry.storage.heartbeat.TaskExecutor.FetchLimits;
import io.skerry.storage.rpc.ChunkCallContext;
import io.skerry.storage.rpc.ChunkServiceEndpoint;
import io.skerry.storage.rpc.ForwardingContext;
import io.skerry.storage.rpc.ProxyContext;
import io.skerry.storage.rpc.ReadThrottle;
import io.skerry.storage.rpc.RevocationInterceptor;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.scrub.PriorityScrubQueue;
import io.skerry.storage.scrub.ScrubSchedule;
import io.skerry.storage.scrub.Scrubber;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.StoreResources;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.ChunkFetcher;
import io.skerry.storage.transfer.PackReader;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.storage.transfer.ReplicaReader;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.auth.Requester;
import io.skerry.transport.cache.BlockFiles;
import io.skerry.transport.limit.FairExecutor;
import io.skerry.transport.limit.ServerConnections;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running storage node. Creates its components and owns their lifecycle.
public final class StorageServer implements Daemon.Server {
  private static final Logger log = LoggerFactory.getLogger(StorageServer.class);

  private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration PROXY_ADMISSION_TIMEOUT = Duration.ofSeconds(15);
  private static final int MAX_WAITING_PROXY_READS = 1_024;
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  /// Few fetches run concurrently, so a stalled source delays the others.
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(10);

  /// Stall timeout for forwarded writes. Must be below the five seconds after which a writer
  /// abandons this node.
  private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(3);

  /// Small, because the leader receives a report from every node each second.
  private static final int REPORTED_CLIENTS = 12;

  private static final int MAX_LISTED_CORRUPT = 16;
  private static final String UNCONFIRMED = "no metadata leader has confirmed this node";

  private final DiskListWatcher diskList;
  private final StorageConfig config;
  private final StorageResources.Sizes sizes;
  private final Deque<AutoCloseable> components = new ArrayDeque<>();
  private final TrafficCounters counters = new TrafficCounters();
  private final CorruptReplicas corruptReplicas = new CorruptReplicas(System::nanoTime);
  private final PriorityScrubQueue suspects = new PriorityScrubQueue(System::nanoTime);
  private final LoadMeter load = new LoadMeter(REPORTED_CLIENTS);
  private final ServerMetrics metrics;
  private final RpcMetrics rpcMetrics;
  private final TelemetrySource telemetry;
  private final LimitReporter limitReporter;
  private final DiskSet disks;
  private final StoreRegistry stores;
  private final StorageMembership membership;
  private final Scrubbers scrubbers;
  private final ChunkPort port;
  private final StatusPort status;
  private final HeartbeatClient heartbeats;

  private StorageServer(DiskListWatcher diskList, StorageConfig config)
      throws StartRefusedException, SSLException {
    this.diskList = diskList;
    this.config = config;
    this.sizes = config.resources().resolve(Machine.current(), config.dataDir().size());
    var identity = new PeerIdentity(config.cluster(), Role.STORAGE, config.node());
    MutualTls tls = ServerCredentials.load(config.tls(), identity, Clock.systemUTC().instant());
    ChunkPort.checkAvailable(config.listen());
    ChunkPort.checkAvailable(config.statusListen());
    boolean started = false;
    try {
      status = register(new StatusPort(config.statusListen()));
      disks = register(DiskSet.open(diskSpec(config, diskList.file()), Clock.systemUTC()));
      metrics = register(new ServerMetrics());
      rpcMetrics = new RpcMetrics(metrics);
      telemetry = new TelemetrySource(rpcMetrics, load);
      limitReporter = new LimitReporter(metrics);
      FairExecutor workers = workers();
      ScheduledExecutorService timer = timer();
      PersistedServerList metadata = serverList();
      PeerChannels leaders = register(new PeerChannels(tls, "leaders-io", 1));
      PeerChannels peers = register(new PeerChannels(tls, "peers-io", sizes.peerEventLoops()));
      stores =
          register(
              new StoreRegistry(
                  config.cluster(), Role.STORAGE, config.storeCredentials(), config.dataDir()));
      membership =
          register(
              new StorageMembership(leaders, disks, this::diskReport, this::hasFailed, stores));
      heartbeats = register(heartbeats(tls, leaders, metadata));
      ChunkFetcher.Links links = links(peers, timer);
      TaskExecutor tasks = register(taskExecutor(links));
      GroupHeartbeatLoops groups =
          register(new GroupHeartbeatLoops(leaders, metadata, membership, tasks));
      ChunkCallContext calls = callContext(workers, timer);
      scrubbers = register(new Scrubbers(disk -> scrubber(disk, calls)));
      port = register(openPort(tls, calls, links, throttle(leaders, metadata), timer));
      bindMetrics(tls, calls, tasks, groups);
      membership.addListener(groups::update);
      heartbeats.start();
      startDiskWork(calls);
      register(
          status.publish(new StatusPort.Pages(this::health, this::unreadyReason, metrics::scrape)));
      started = true;
    } finally {
      if (!started) {
        closeComponents();
      }
    }
  }

  /// Returns the disk that holds the node's small files.
  private DataDirectory oldestDisk() {
    return disks.directories().getFirst();
  }

  private PersistedServerList serverList() {
    return new PersistedServerList(
        config.metadataAddresses(),
        () -> oldestDisk().directory(),
        write -> oldestDisk().runBestEffort(write));
  }

  private void startDiskWork(ChunkCallContext calls) {
    scrubbers.update(disks.directories());
    disks.startMoves(
        new DiskSet.Throttle(
            config.repair().maxRate().bytes(), () -> isBusy(calls), membership::isRebalancePaused));
    register(diskList).start(disks, () -> scrubbers.update(disks.directories()));
  }

  private static boolean isBusy(ChunkCallContext calls) {
    return calls.reads().admitted() + calls.writes().admitted() + calls.puts().admitted() > 0;
  }

  private ChunkFetcher.Links links(PeerChannels peers, ScheduledExecutorService timer) {
    return new ChunkFetcher.Links(
        peers, stallMonitor(SOURCE_TIMEOUT, timer), new PackReader(stores));
  }

  private static ReadThrottle throttle(PeerChannels leaders, PersistedServerList metadata) {
    return new ReadThrottle(() -> new LeaderClient(leaders::metadataChannel, metadata));
  }

  private ChunkPort openPort(
      MutualTls tls,
      ChunkCallContext calls,
      ChunkFetcher.Links links,
      ReadThrottle throttle,
      ScheduledExecutorService timer)
      throws StartRefusedException {
    var forwarding = new ForwardingContext(links.channels(), stallMonitor(FORWARD_TIMEOUT, timer));
    var service =
        new ChunkPort.Service(
            new ChunkServiceEndpoint(calls, forwarding, proxyContext(links, timer), throttle),
            rpcMetrics,
            sizes.eventLoops());
    return ChunkPort.open(config, tls, calls, service, connections(tls, calls.pool(), timer));
  }

  private ProxyContext proxyContext(ChunkFetcher.Links links, ScheduledExecutorService timer)
      throws StartRefusedException {
    var replicas = new ReplicaReader(links.channels(), links.stalls());
    SiteCache cache = register(new SiteCache(links.packs(), replicas, cacheDirectory()));
    cache.registerMetrics(metrics);
    // Each read can hold several MiB. Waiting is better than failing over to a second cache.
    return new ProxyContext(
        cache,
        streamLimiter(
            "proxy-reads",
            sizes.streams() / 2,
            MAX_WAITING_PROXY_READS,
            PROXY_ADMISSION_TIMEOUT,
            timer));
  }

  private Optional<BlockFiles> cacheDirectory() throws StartRefusedException {
    try {
      return config.cache().directory().map(it -> BlockFiles.open(it, config.cache().bytes()));
    } catch (IllegalArgumentException e) {
      throw new StartRefusedException(
          RefusalCode.DIRECTORY_UNUSABLE,
          Subject.storageNode(config.node()),
          e.getMessage() + "; correct cache.directory in the configuration",
          e);
    }
  }

  private ServerConnections connections(
      MutualTls tls, FairExecutor workers, ScheduledExecutorService timer) {
    Machine machine = Machine.current();
    var limits = config.limits().resolve(machine.heapBytes() / 2, ChunkPort.MAX_MESSAGE_BYTES);
    Daemon.logResources(Role.STORAGE, machine, sizes, limits);
    ServerConnections connections =
        new ServerConnections(limits, limitReporter, peer -> workers.of(Requester.userOf(peer)));
    Runnable sweep =
        () ->
            connections.sweep(
                it -> !it.isTrustedBy(tls) || RevocationInterceptor.isRevoked(membership, it));
    Ticks.schedule(timer, Duration.ofSeconds(1), sweep);
    return connections;
  }

  private TaskExecutor taskExecutor(ChunkFetcher.Links links) {
    var fetcher = new ChunkFetcher(disks.store(), links, counters, corruptReplicas);
    var limits = new FetchLimits(config.repair().maxRate().bytes(), disks.directories().size());
    return new TaskExecutor(
        disks.store(), fetcher, membership, disks::space, counters, corruptReplicas, limits);
  }

  private HeartbeatClient heartbeats(
      MutualTls tls, PeerChannels leaders, PersistedServerList metadata) {
    Clock clock = Clock.systemUTC();
    var certificate = new CertificateRenewal(tls, config.tls(), clock);
    var source = new HeartbeatSource(profile(), certificate, clock);
    return new HeartbeatClient(
        source,
        metadata,
        leaders::metadataChannel,
        new ProgressTokenKeeper(membership, this::oldestDisk));
  }

  private boolean hasFailed() {
    return disks.store().failure().isPresent();
  }

  /// Throws while a disk is hung. That suppresses heartbeats, so that the cluster uses other nodes.
  private DiskReport diskReport() {
    disks
        .hungDisk()
        .ifPresent(reason -> {
          throw new ChunkRefusedException(ErrorCode.NOT_SERVING, reason);
        });
    return new DiskReport(
        disks.space(),
        config.cache().bytes(),
        disks.failedDisks(),
        disks.indexCorruption().orElse(""),
        NodeMetrics.telemetry(telemetry.report(), counters, disks, configurationError()));
  }

  private Optional<String> configurationError() {
    return diskList.error().or(disks::drainProblem);
  }

  private static StalledStreamMonitor stallMonitor(
      Duration timeout, ScheduledExecutorService timer) {
    StalledStreamMonitor monitor = new StalledStreamMonitor(timeout, System::nanoTime);
    monitor.start(timer);
    return monitor;
  }

  /// Starts a node. It serves requests once it has registered with the cluster.
  ///
  /// @param file the configuration; the node follows later changes of `dataDir`
  /// @throws StartRefusedException if it cannot start; no data was modified
  /// @throws IllegalArgumentException if the file is unreadable or invalid
  public static StorageServer start(Path file) throws StartRefusedException {
    DiskListWatcher diskList = new DiskListWatcher(file);
    StorageConfig config = StorageConfig.read(file);
    try {
      return new StorageServer(diskList, config);
    } catch (SSLException e) {
      throw new StartRefusedException(
          RefusalCode.CREDENTIALS_UNUSABLE,
          Subject.storageNode(config.node()),
          "cannot set up TLS: " + e.getMessage(),
          e);
    }
  }

  @Override
  public void awaitReady() throws StartRefusedException {
    int id = heartbeats.awaitRegistration();
    log.atInfo()
        .addKeyValue("node", config.node())
        .addKeyValue("id", id)
        .addKeyValue("address", config.advertise())
        .addKeyValue("status", config.statusListen())
        .log("ready");
  }

  /// Blocks until all disks have failed and the cluster has been notified. Never returns on a
  /// healthy node.
  ///
  /// @return a description of the failure
  public String awaitFailure() {
    heartbeats.awaitFailure();
    return disks.store().failure().orElse("the disk has failed");
  }

  /// After a failure, resets the scrub progress so that a restart verifies all chunks. May block on
  /// a hung disk.
  void prepareNextStart() {
    scrubbers.close();
  }

  /// Returns the port of the health and metrics endpoints.
  public int statusPort() {
    return status.port();
  }

  private <P extends AutoCloseable> P register(P component) {
    components.push(component);
    return component;
  }

  private NodeProfile profile() {
    return new NodeProfile(
        config.cluster(),
        Role.STORAGE,
        config.node(),
        config.site(),
        config.rack(),
        config.advertise().toString());
  }

  /// The pool's queue needs no limit: each stream queues at most one task, and streams are limited
  /// per connection.
  private FairExecutor workers() {
    return register(
        new FairExecutor(sizes.ioThreads(), Thread.ofPlatform().name("chunk-", 0).factory()));
  }

  private ScheduledExecutorService timer() {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("timer").factory());
    register(timer::shutdownNow);
    return timer;
  }

  private ChunkCallContext callContext(FairExecutor workers, ScheduledExecutorService timer) {
    int streams = sizes.streams();
    int writes = (int) Math.max(1, ((long) streams << 20) / config.writeWindow().bytes());
    StalledStreamMonitor stalls = stallMonitor(STALL_TIMEOUT, timer);
    return new ChunkCallContext(
        disks.store(),
        membership,
        disks::space,
        streamLimiter("writes", writes, timer),
        streamLimiter("puts", streams, timer),
        streamLimiter("reads", streams, timer),
        stalls,
        counters,
        suspects,
        workers,
        load,
        System::nanoTime,
        Requester.SERVERS);
  }

  private StreamLimiter streamLimiter(String name, int streams, ScheduledExecutorService timer) {
    return streamLimiter(name, streams, streams, ADMISSION_TIMEOUT, timer);
  }

  private StreamLimiter streamLimiter(
      String name, int streams, int waiting, Duration timeout, ScheduledExecutorService timer) {
    StreamLimiter limiter =
        new StreamLimiter(
            streams,
            waiting,
            timeout,
            timer,
            principal ->
                limitReporter.onExceeded(name, principal.substring(principal.indexOf('/') + 1)));
    limitReporter.onCreated(name, streams, limiter::admitted);
    return limiter;
  }

  private Scrubber scrubber(DataDirectory disk, ChunkCallContext calls) {
    return new Scrubber(
        disk.store(),
        corruptReplicas,
        suspects,
        new ScrubSchedule(config.scrub().interval(), config.scrub().maxRate().bytes()),
        new Scrubber.NodeState(
            disks.store(),
            () -> isBusy(calls),
            () -> membership.serving().filter(Membership::scrubPaused).isPresent()),
        disk.directory().resolve("scrub"),
        Clock.systemUTC());
  }

  private void bindMetrics(
      MutualTls tls, ChunkCallContext calls, TaskExecutor tasks, GroupHeartbeatLoops groups) {

    metrics.gauge(
        "skerry_storage_serving",
        "1 if the node has a valid lease and a working disk, otherwise 0.",
        () -> isServing() ? 1 : 0);
    metrics.bindCertificates(tls);
    heartbeats.registerMetrics(metrics);
    NodeMetrics.bindTraffic(metrics, counters);
    NodeMetrics.bindDisks(metrics, disks);
    NodeMetrics.bindDiskLatency(metrics, disks);
    NodeMetrics.bindQueues(metrics, calls, tasks, groups);
    NodeMetrics.bindScrub(metrics, scrubbers, corruptReplicas);
  }

  private boolean isServing() {
    return membership.serving().isPresent() && disks.store().failure().isEmpty();
  }

  private Optional<String> unreadyReason() {
    return disks
        .store()
        .failure()
        .or(disks::hungDisk)
        .or(() -> isServing() ? Optional.empty() : Optional.of(UNCONFIRMED));
  }

  private Map<String, Object> health() {
    Optional<String> failure = disks.store().failure();
    Optional<String> problem =
        disks.hungDisk().or(() -> disks.indexCorruption().filter(_ -> isServing()));
    Map<String, Object> health = new LinkedHashMap<>();
    if (failure.isPresent()) {
      health.put("status", "failed");
      health.put("problem", failure.get());
    } else if (problem.isPresent()) {
      health.put("status", "degraded");
      health.put("problem", problem.get());
    } else if (isServing()) {
      health.put("status", "ok");
    } else {
      health.put("status", heartbeats.isStarting() ? "starting" : "degraded");
      health.put("problem", UNCONFIRMED);
    }
    health.put("cluster", config.cluster());
    health.put("node", config.node());
    health.put("role", "storage");
    health.put("site", config.site());
    membership.serving().ifPresent(member -> health.put("id", member.node()));
    health.put("lastScrubCompleted", lastScrubTime());
    health.put("failedDisks", disks.failedDisks());
    health.put("corruptReplicas", corruptReplicas.describe(MAX_LISTED_CORRUPT));
    return health;
  }

  private String lastScrubTime() {
    long millis = scrubbers.lastCompletedMillis();
    return millis == 0 ? "never" : Instant.ofEpochMilli(millis).toString();
  }

  /// Notifies the cluster, waits briefly for calls in progress, and closes the store.
  @Override
  public void close() {
    heartbeats.leave();
    closeComponents();
    log.atInfo().addKeyValue("node", config.node()).log("stopped");
  }

  /// Stops without notifying the cluster, which notices when the node's lease expires.
  public void abort() {
    heartbeats.close();
    membership.close();
    port.abort();
    closeComponents();
  }

  /// Closes the components in reverse order of creation, continuing after failures.
  private void closeComponents() {
    while (!components.isEmpty()) {
      try {
        components.pop().close();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        log.atError().setCause(e).log("cannot close component");
      }
    }
  }

  static DiskSet.Spec diskSpec(StorageConfig config, Path file) {
    Machine machine = Machine.current();
    int disks = config.dataDir().size();
    return new DiskSet.Spec(
        config.cluster(),
        config.node(),
        config.dataDir(),
        config.capacity().map(ByteSize::bytes).orElse(0L),
        config.minFreeSpace().map(ByteSize::bytes).orElse(0L),
        config.diskTimeout().toSeconds(),
        Optional.of(file.resolveSibling("disks")),
        new StoreResources(
            config.store().cacheBytesPerDisk(machine, disks),
            config.store().threadsPerDisk(machine, disks)));
  }
}
