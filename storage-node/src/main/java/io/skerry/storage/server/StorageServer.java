package io.skerry.storage.server;

import io.skerry.daemon.config.ByteSize;
import io.skerry.daemon.config.StorageConfig;
import io.skerry.daemon.heartbeat.KeptServers;
import io.skerry.daemon.runtime.StatusPort;
import io.skerry.daemon.tls.CertificateRenewal;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.Membership;
import io.skerry.storage.disks.DiskSet;
import io.skerry.storage.heartbeat.DiskReport;
import io.skerry.storage.heartbeat.GroupLoops;
import io.skerry.storage.heartbeat.MembershipLoop;
import io.skerry.storage.heartbeat.NodeProfile;
import io.skerry.storage.heartbeat.ServersLog;
import io.skerry.storage.heartbeat.TaskDesk;
import io.skerry.storage.heartbeat.TaskDesk.FetchLimits;
import io.skerry.storage.rpc.ChunkCalls;
import io.skerry.storage.rpc.ChunkServiceEndpoint;
import io.skerry.storage.rpc.Onward;
import io.skerry.storage.scrub.DamagedCopies;
import io.skerry.storage.scrub.Doubts;
import io.skerry.storage.scrub.Scrub;
import io.skerry.storage.scrub.ScrubPace;
import io.skerry.storage.store.DataDirectory;
import io.skerry.storage.store.RocksChunkStore;
import io.skerry.storage.store.StartRefusedException;
import io.skerry.storage.traffic.StallWatch;
import io.skerry.storage.traffic.StreamLimit;
import io.skerry.storage.traffic.TrafficCounters;
import io.skerry.storage.transfer.ChunkFetcher;
import io.skerry.storage.transfer.PeerChannels;
import io.skerry.transport.net.HeapBudget;
import io.skerry.transport.security.MutualTls;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One storage node, running.
public final class StorageServer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(StorageServer.class);

  /// Threads that may be inside RocksDB for callers; more only contend for the disk.
  private static final int WORKERS = 16;

  private static final Duration ADMISSION_PATIENCE = Duration.ofSeconds(2);
  private static final Duration STALL_PATIENCE = Duration.ofSeconds(30);

  /// Few chunks are fetched at a time, so a source that hangs holds up others.
  private static final Duration SOURCE_PATIENCE = Duration.ofSeconds(10);

  /// Of who gets what writers want passed on: a writer gives this node up after five seconds.
  private static final Duration MEMBER_PATIENCE = Duration.ofSeconds(3);

  /// Heap and direct memory that a stream may hold at most: frames in flight on both sides of the
  /// codec.
  private static final long STREAM_BYTES = 8L << 20;

  private static final int STREAMS_MIN = 8;
  private static final int STREAMS_MAX = 128;
  private static final int DAMAGED_NAMED_MAX = 16;

  private final StorageConfig config;
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final TrafficCounters counters = new TrafficCounters();
  private final DamagedCopies damaged = new DamagedCopies(System::nanoTime);
  private final Doubts doubts = new Doubts(System::nanoTime);
  private final DiskSet disks;
  private final MembershipLoop membership;
  private final List<Scrub> scrubs;
  private final ChunkPort port;
  private final StatusPort status;
  private final CompletableFuture<Membership> ready;

  private StorageServer(StorageConfig config) throws StartRefusedException, SSLException {
    this.config = config;
    MutualTls tls = NodeCertificate.load(config, Clock.systemUTC().instant());
    ChunkPort.tryOut(config.listen());
    ChunkPort.tryOut(config.statusListen());
    boolean started = false;
    try {
      disks = kept(DiskSet.open(diskSpec(config), Clock.systemUTC()));
      ExecutorService workers = workers();
      ScheduledExecutorService timer = timer();
      DataDirectory first = disks.directories().getFirst();
      KeptServers metadata =
          new KeptServers(
              config.metadataAddresses(), first.directory(), new ServersLog(), first::note);
      PeerChannels leaders = kept(new PeerChannels(tls, "leaders-io"));
      PeerChannels peers = kept(new PeerChannels(tls, "peers-io"));
      membership = kept(membership(tls, leaders, metadata));
      TaskDesk desk = kept(desk(fetcher(peers, timer)));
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
      NodeMetrics metrics = kept(new NodeMetrics(counters));
      describe(metrics, calls, desk, groups);
      ready = membership.start(() -> disks.store().failure().isPresent(), groups::follow);
      scrubs.forEach(Scrub::start);
      status = kept(metrics.serve(config.statusListen(), this::health));
      started = true;
    } finally {
      if (!started) {
        closeParts();
      }
    }
  }

  private TaskDesk desk(ChunkFetcher fetcher) {
    var limits = new FetchLimits(config.repair().maxRate().bytes(), disks.directories().size());
    return new TaskDesk(
        disks.store(), fetcher, membership, disks::space, counters, damaged, limits);
  }

  private MembershipLoop membership(MutualTls tls, PeerChannels leaders, KeptServers metadata) {
    Clock clock = Clock.systemUTC();
    return new MembershipLoop(
        profile(),
        leaders,
        metadata,
        new CertificateRenewal(tls, config.tls().certificate(), clock),
        disks,
        this::reported,
        System::nanoTime,
        clock);
  }

  /// A node whose disk hangs reports nothing until it answers again, so that others are used.
  private DiskReport reported() {
    disks
        .silence()
        .ifPresent(
            why -> {
              throw new ChunkRefusedException(ErrorCode.NOT_SERVING, why);
            });
    return new DiskReport(disks.space(), disks.lost(), disks.damage().orElse(""));
  }

  private static Onward onward(PeerChannels peers, ScheduledExecutorService timer) {
    StallWatch members = new StallWatch(MEMBER_PATIENCE, System::nanoTime);
    members.start(timer);
    return new Onward(peers, members);
  }

  private ChunkFetcher fetcher(PeerChannels peers, ScheduledExecutorService timer) {
    StallWatch sources = new StallWatch(SOURCE_PATIENCE, System::nanoTime);
    sources.start(timer);
    return new ChunkFetcher(disks.store(), peers, counters, damaged, sources);
  }

  /// Starts a node. It serves as soon as the cluster has taken it.
  ///
  /// @throws StartRefusedException with one line that says why it cannot run; nothing was changed
  public static StorageServer start(StorageConfig config) throws StartRefusedException {
    try {
      return new StorageServer(config);
    } catch (SSLException e) {
      throw new StartRefusedException("TLS cannot be set up: " + e.getMessage(), e);
    }
  }

  /// Waits until the cluster has taken the node.
  ///
  /// @throws StartRefusedException if it never will
  public void awaitReady() throws StartRefusedException {
    try {
      Membership member = ready.join();
      log.atInfo()
          .addKeyValue("node", config.node())
          .addKeyValue("id", member.node())
          .addKeyValue("address", config.advertise())
          .addKeyValue("status", config.statusListen())
          .log("ready");
    } catch (CompletionException e) {
      if (e.getCause() instanceof ChunkRefusedException refusal) {
        throw new StartRefusedException(
            "the cluster refuses this node: " + refusal.getMessage(), refusal);
      }
      throw e;
    }
  }

  /// Waits until all disks have failed and the cluster knows it: for ever if all goes well.
  ///
  /// @return why
  public String awaitFailure() {
    membership.gone().join();
    return disks.store().failure().orElse("the disk has failed");
  }

  /// After a failure: notes that everything is to be read again. May hang like the disk.
  void prepareNextStart() {
    scrubs.forEach(Scrub::close);
  }

  /// The port of health and metrics.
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
        config.node(),
        config.site(),
        config.rack(),
        config.advertise().toString());
  }

  /// Tasks wait in its queue, each stream has at most one there, and streams are bounded by
  /// connection.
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
        (int) Math.clamp(HeapBudget.bytes() / STREAM_BYTES, (long) STREAMS_MIN, STREAMS_MAX);
    int writes = (int) Math.max(1, ((long) streams << 20) / config.writeWindow().bytes());
    StallWatch stalls = new StallWatch(STALL_PATIENCE, System::nanoTime);
    stalls.start(timer);
    return new ChunkCalls(
        disks.store(),
        membership,
        disks::space,
        new StreamLimit(writes, writes, ADMISSION_PATIENCE, timer),
        new StreamLimit(streams, streams, ADMISSION_PATIENCE, timer),
        new StreamLimit(streams, streams, ADMISSION_PATIENCE, timer),
        stalls,
        counters,
        doubts,
        workers,
        System::nanoTime);
  }

  private Scrub scrub(DataDirectory disk, ChunkCalls calls) {
    return new Scrub(
        disk.store(),
        damaged,
        doubts,
        new ScrubPace(config.scrub().interval(), config.scrub().maxRate().bytes()),
        new Scrub.Around(
            disks.store(),
            () ->
                calls.reads().admitted() + calls.writes().admitted() + calls.puts().admitted() > 0,
            () -> membership.serving().filter(Membership::scrubPaused).isPresent()),
        disk.directory().resolve("scrub"),
        Clock.systemUTC());
  }

  private void describe(NodeMetrics metrics, ChunkCalls calls, TaskDesk desk, GroupLoops groups) {
    metrics.gauge("skerry.storage.serving", "1 while the node serves", () -> serving() ? 1 : 0);
    metrics.describe(disks);
    metrics.gauge(
        "skerry.storage.writes.active",
        "Writes under way",
        () -> calls.writes().admitted() + calls.puts().admitted());
    metrics.gauge(
        "skerry.storage.writes.waiting",
        "Writes that wait",
        () -> calls.writes().waiting() + calls.puts().waiting());
    metrics.gauge("skerry.storage.reads.active", "Reads under way", () -> calls.reads().admitted());
    metrics.gauge("skerry.storage.reads.waiting", "Reads that wait", () -> calls.reads().waiting());
    metrics.gauge(
        "skerry.storage.commits.waiting",
        "Writes that wait for the disk",
        () -> disks.sum(RocksChunkStore::waitingCommits));
    metrics.gauge("skerry.storage.tasks.queued", "Instructions to do", desk::queued);
    metrics.gauge("skerry.storage.fetches.running", "Copies being fetched", desk::fetching);
    metrics.gauge("skerry.storage.tasks.unreported", "Results to report", groups::unreported);
    metrics.counter(
        "skerry.storage.scrub.read",
        "Sealed bytes read to verify them",
        "bytes",
        scrubs.stream().map(Scrub::bytesRead).toList());
    metrics.counter(
        "skerry.storage.scrub.damaged",
        "Damaged copies found on the disk",
        "",
        scrubs.stream().map(Scrub::found).toList());
    metrics.gauge(
        "skerry.storage.damaged.copies", "Damaged copies not replaced yet", damaged::size);
    metrics.gauge(
        "skerry.storage.scrub.ended.seconds",
        "When all chunks had been read for the last time, in seconds since 1970; 0: never",
        () -> allReadMillis() / 1_000.0);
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
      health.put("status", ready.isDone() ? "degraded" : "starting");
      health.put("problem", "no metadata leader has confirmed this node");
    }
    health.put("cluster", config.cluster());
    health.put("node", config.node());
    health.put("role", "storage");
    health.put("site", config.site());
    membership.serving().ifPresent(member -> health.put("id", member.node()));
    health.put("allChunksRead", allReadMillis() == 0 ? "never" : lastRead());
    health.put("lostDisks", disks.lost());
    health.put("damagedCopies", damaged.named(DAMAGED_NAMED_MAX));
    return health;
  }

  private long allReadMillis() {
    return scrubs.stream().filter(Scrub::atWork).mapToLong(Scrub::endedMillis).min().orElse(0);
  }

  private String lastRead() {
    return Instant.ofEpochMilli(allReadMillis()).toString();
  }

  /// Leaves the cluster, lets calls under way end, closes the store.
  @Override
  public void close() {
    membership.leave();
    closeParts();
    log.atInfo().addKeyValue("node", config.node()).log("stopped");
  }

  /// Stops without notifying the cluster, which notices when the node's lease expires.
  public void abort() {
    membership.close();
    port.abort();
    closeParts();
  }

  /// The newest part goes first; one that fails to close does not keep the others open.
  private void closeParts() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } catch (Exception e) {
        log.atError().setCause(e).log("stop-failed");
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
