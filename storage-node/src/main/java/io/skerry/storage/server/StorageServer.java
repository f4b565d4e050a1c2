package io.skerry.storage.server;

import io.skerry.daemon.config.ByteSize;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.NodeProfile;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.daemon.runtime.Daemon;
import io.skerry.daemon.runtime.ServerMetrics;
import io.skerry.daemon.runtime.StartRefusedException;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.daemon.tls.ServerCredentials;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.Role;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.heartbeat.DiskReport;
import io.skerry.storage.heartbeat.GroupLoops;
import io.skerry.storage.heartbeat.StorageMembership;
import io.skerry.storage.heartbeat.TaskExecutor;
import io.skerry.storage.heartbeat.TaskExecutor.FetchLimits;
import io.skerry.storage.rpc.ChunkCalls;
import io.skerry.storage.rpc.ChunkServiceEndpoint;
import io.skerry.storage.rpc.ForwardingContext;
import io.skerry.storage.scrub.CorruptReplicas;
import io.skerry.storage.scrub.PriorityScrubQueue;
import io.skerry.storage.scrub.ScrubSchedule;
import io.skerry.storage.scrub.Scrubber;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.traffic.StalledStreamMonitor;
import io.skerry.storage.traffic.StreamLimiter;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.ChunkFetcher;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.transport.net.HeapBudget;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.PeerIdentity;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A running storage node. Creates its components and owns their lifecycle.
public final class StorageServer implements Daemon.Server {
  private static final Logger log = LoggerFactory.getLogger(StorageServer.class);

  /// Threads that access RocksDB for requests. More would only contend for the disk.
  private static final int WORKERS = 16;

  private static final Duration ADMISSION_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration STALL_TIMEOUT = Duration.ofSeconds(30);

  /// Few fetches run concurrently, so a stalled source delays the others.
  private static final Duration SOURCE_TIMEOUT = Duration.ofSeconds(10);

  /// Stall timeout for forwarded writes. Must be below the five seconds after which a writer
  /// abandons this node.
  private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(3);

  /// Maximum heap and direct memory per stream, counting both encoded and decoded frames in flight.
  private static final long STREAM_BYTES = 8L << 20;

  private static final int MIN_STREAMS = 8;
  private static final int MAX_STREAMS = 128;
  private static final int MAX_DAMAGED_NAMED = 16;

  private final StorageConfig config;
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final TrafficCounters counters = new TrafficCounters();
  private final CorruptReplicas damaged = new CorruptReplicas(System::nanoTime);
  private final PriorityScrubQueue doubts = new PriorityScrubQueue(System::nanoTime);
  private final DiskSet disks;
  private final StorageMembership membership;
  private final List<Scrubber> scrubs;
  private final ChunkPort port;
  private final StatusPort status;
  private final HeartbeatClient heartbeats;

  private StorageServer(StorageConfig config) throws StartRefusedException, SSLException {
    this.config = config;
    var identity = new PeerIdentity(config.cluster(), Role.STORAGE, config.node());
    MutualTls tls = ServerCredentials.load(config.tls(), identity, Clock.systemUTC().instant());
    ChunkPort.tryOut(config.listen());
    ChunkPort.tryOut(config.statusListen());
    boolean started = false;
    try {
      disks = kept(DiskSet.open(diskSpec(config), Clock.systemUTC()));
      ExecutorService workers = workers();
      ScheduledExecutorService timer = timer();
      DataDirectory first = disks.directories().getFirst();
      PersistedServerList metadata =
          new PersistedServerList(config.metadataAddresses(), first.directory(), first::note);
      PeerChannels leaders = kept(new PeerChannels(tls, "leaders-io"));
      PeerChannels peers = kept(new PeerChannels(tls, "peers-io"));
      membership = kept(new StorageMembership(leaders, disks, this::reported, this::failed));
      heartbeats = kept(heartbeats(tls, leaders, metadata));
      TaskExecutor desk = kept(desk(fetcher(peers, timer)));
      GroupLoops groups = kept(new GroupLoops(leaders, metadata, membership, desk, first));
      ChunkCalls calls = calls(workers, timer);
      scrubs = disks.directories().stream().map(disk -> kept(scrub(disk, calls))).toList();
      port =
          kept(
              ChunkPort.open(
                  config,
                  tls,
                  membership,
                  new ChunkServiceEndpoint(calls, onward(peers, timer)),
                  workers));
      ServerMetrics metrics = metrics(calls, desk, groups);
      membership.addListener(groups::follow);
      heartbeats.start();
      scrubs.forEach(Scrubber::start);
      status = kept(new StatusPort(config.statusListen(), this::health, metrics::scrape));
      started = true;
    } finally {
      if (!started) {
        closeParts();
      }
    }
  }

  private TaskExecutor desk(ChunkFetcher fetcher) {
    var limits = new FetchLimits(config.repair().maxRate().bytes(), disks.directories().size());
    return new TaskExecutor(
        disks.store(), fetcher, membership, disks::space, counters, damaged, limits);
  }

  private HeartbeatClient heartbeats(
      MutualTls tls, PeerChannels leaders, PersistedServerList metadata) {
    Clock clock = Clock.systemUTC();
    var certificate = new CertificateRenewal(tls, config.tls().certificate(), clock);
    var source = new HeartbeatSource(profile(), certificate, clock);
    return new HeartbeatClient(source, metadata, leaders::metadataChannel, membership);
  }

  private boolean failed() {
    return disks.store().failure().isPresent();
  }

  /// Throws while a disk is hung. That suppresses heartbeats, so that the cluster uses other nodes.
  private DiskReport reported() {
    disks
        .silence()
        .ifPresent(
            reason -> {
              throw new ChunkRefusedException(ErrorCode.NOT_SERVING, reason);
            });
    return new DiskReport(disks.space(), disks.lost(), disks.damage().orElse(""));
  }

  private static ForwardingContext onward(PeerChannels peers, ScheduledExecutorService timer) {
    StalledStreamMonitor members = new StalledStreamMonitor(MEMBER_TIMEOUT, System::nanoTime);
    members.start(timer);
    return new ForwardingContext(peers, members);
  }

  private ChunkFetcher fetcher(PeerChannels peers, ScheduledExecutorService timer) {
    StalledStreamMonitor sources = new StalledStreamMonitor(SOURCE_TIMEOUT, System::nanoTime);
    sources.start(timer);
    return new ChunkFetcher(disks.store(), peers, counters, damaged, sources);
  }

  /// Starts a node. It serves requests once it has registered with the cluster.
  ///
  /// @throws StartRefusedException if it cannot start; no data was modified
  public static StorageServer start(StorageConfig config) throws StartRefusedException {
    try {
      return new StorageServer(config);
    } catch (SSLException e) {
      throw new StartRefusedException("cannot set up TLS: " + e.getMessage(), e);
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
    scrubs.forEach(Scrubber::close);
  }

  /// Returns the port of the health and metrics endpoints.
  public int statusPort() {
    return status.port();
  }

  private <P extends AutoCloseable> P kept(P part) {
    parts.push(part);
    return part;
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
  private ExecutorService workers() {
    ExecutorService workers =
        WorkQueue.pool(WORKERS, Thread.ofPlatform().name("chunk-", 0).factory());
    kept(() -> stop(workers));
    return workers;
  }

  private ScheduledExecutorService timer() {
    ScheduledExecutorService timer =
        Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().name("timer").factory());
    kept(timer::shutdownNow);
    return timer;
  }

  private static void stop(ExecutorService workers) throws InterruptedException {
    workers.shutdown();
    if (!workers.awaitTermination(5, TimeUnit.SECONDS)) {
      workers.shutdownNow();
    }
  }

  private ChunkCalls calls(ExecutorService workers, ScheduledExecutorService timer) {
    int streams =
        (int) Math.clamp(HeapBudget.bytes() / STREAM_BYTES, (long) MIN_STREAMS, MAX_STREAMS);
    int writes = (int) Math.max(1, ((long) streams << 20) / config.writeWindow().bytes());
    StalledStreamMonitor stalls = new StalledStreamMonitor(STALL_TIMEOUT, System::nanoTime);
    stalls.start(timer);
    return new ChunkCalls(
        disks.store(),
        membership,
        disks::space,
        new StreamLimiter(writes, writes, ADMISSION_TIMEOUT, timer),
        new StreamLimiter(streams, streams, ADMISSION_TIMEOUT, timer),
        new StreamLimiter(streams, streams, ADMISSION_TIMEOUT, timer),
        stalls,
        counters,
        doubts,
        workers,
        System::nanoTime);
  }

  private Scrubber scrub(DataDirectory disk, ChunkCalls calls) {
    return new Scrubber(
        disk.store(),
        damaged,
        doubts,
        new ScrubSchedule(config.scrub().interval(), config.scrub().maxRate().bytes()),
        new Scrubber.Around(
            disks.store(),
            () ->
                calls.reads().admitted() + calls.writes().admitted() + calls.puts().admitted() > 0,
            () -> membership.serving().filter(Membership::scrubPaused).isPresent()),
        disk.directory().resolve("scrub"),
        Clock.systemUTC());
  }

  private ServerMetrics metrics(ChunkCalls calls, TaskExecutor desk, GroupLoops groups) {
    ServerMetrics metrics = kept(new ServerMetrics());
    metrics.gauge(
        "skerry_storage_serving",
        "1 if the node has a valid lease and a working disk, otherwise 0.",
        () -> serving() ? 1 : 0);
    heartbeats.registerMetrics(metrics);
    NodeMetrics.bindTraffic(metrics, counters);
    NodeMetrics.bindDisks(metrics, disks);
    NodeMetrics.bindQueues(metrics, calls, desk, groups);
    NodeMetrics.bindScrub(metrics, scrubs, damaged, this::allReadMillis);
    return metrics;
  }

  private boolean serving() {
    return membership.serving().isPresent() && disks.store().failure().isEmpty();
  }

  private Map<String, Object> health() {
    Optional<String> failure = disks.store().failure();
    Optional<String> trouble = disks.silence().or(() -> disks.damage().filter(_ -> serving()));
    Map<String, Object> health = new LinkedHashMap<>();
    if (failure.isPresent()) {
      health.put("status", "failed");
      health.put("problem", failure.get());
    } else if (trouble.isPresent()) {
      health.put("status", "degraded");
      health.put("problem", trouble.get());
    } else if (serving()) {
      health.put("status", "ok");
    } else {
      health.put("status", heartbeats.starting() ? "starting" : "degraded");
      health.put("problem", "no metadata leader has confirmed this node");
    }
    health.put("cluster", config.cluster());
    health.put("node", config.node());
    health.put("role", "storage");
    health.put("site", config.site());
    membership.serving().ifPresent(member -> health.put("id", member.node()));
    health.put("lastScrubCompleted", allReadMillis() == 0 ? "never" : lastRead());
    health.put("failedDisks", disks.lost());
    health.put("corruptReplicas", damaged.named(MAX_DAMAGED_NAMED));
    return health;
  }

  private long allReadMillis() {
    return scrubs.stream()
        .filter(Scrubber::atWork)
        .mapToLong(Scrubber::endedMillis)
        .min()
        .orElse(0);
  }

  private String lastRead() {
    return Instant.ofEpochMilli(allReadMillis()).toString();
  }

  /// Notifies the cluster, waits briefly for calls in progress, and closes the store.
  @Override
  public void close() {
    heartbeats.leave();
    closeParts();
    log.atInfo().addKeyValue("node", config.node()).log("stopped");
  }

  /// Stops without notifying the cluster, which notices when the node's lease expires.
  public void abort() {
    heartbeats.close();
    membership.close();
    port.abort();
    closeParts();
  }

  /// Closes the components in reverse order of creation, continuing after failures.
  private void closeParts() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        log.atError().setCause(e).log("cannot close component");
      }
    }
  }

  static DiskSet.Spec diskSpec(StorageConfig config) {
    return new DiskSet.Spec(
        config.cluster(),
        config.node(),
        config.dataDir(),
        config.capacity().map(ByteSize::bytes).orElse(0L),
        config.minFreeSpace().map(ByteSize::bytes).orElse(0L),
        config.diskTimeout().toSeconds(),
        config.bufferedWrites());
  }
}
