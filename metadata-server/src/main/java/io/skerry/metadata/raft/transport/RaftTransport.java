package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.util.Endpoint;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.handler.ssl.SslContext;
import io.skerry.daemon.heartbeat.HeartbeatChannels;
import io.skerry.daemon.runtime.Ticks;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.proto.stored.ReplicaStatus;
import io.skerry.proto.types.Role;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Raft transport shared by all metadata groups of a server: a gRPC service for incoming
/// requests and one channel per peer. Channels are created lazily and reconnect automatically.
/// Thread-safe.
public final class RaftTransport implements AutoCloseable {
  /// Maximum message size. The port that serves {@link #service()} must accept messages this large.
  public static final int MAX_MESSAGE_BYTES = 64 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);
  private static final Duration PING_INTERVAL = Duration.ofSeconds(1);

  /// Equal to the default heartbeat interval, so that both share a wake-up.
  private static final Duration SWEEP_INTERVAL = Duration.ofMillis(200);

  /// Queues heartbeats behind the sweep. A task that becomes the first wakes the timer thread.
  private static final Duration TICK_OFFSET = Duration.ofNanos(100_000);

  private static final int EXCHANGE_SECONDS = 4;
  private static final int FLOW_WINDOW_BYTES = 4 << 20;

  private final String selfAddress;
  private final MutualTls credentials;
  private final SslContext tls;
  private final RaftService service;
  private final UnreadableSnapshots unreadable = new UnreadableSnapshots();
  private final PingTracker pings = new PingTracker();
  private final Set<String> blocked = ConcurrentHashMap.newKeySet();
  private final Set<GroupRpcClient> clients = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, LeaderLeaseTracker> leases = new ConcurrentHashMap<>();

  /// Confined to the timer thread.
  private final Map<Endpoint, PingStream> pingStreams = new HashMap<>();

  private final ScheduledExecutorService timer;
  private final AtomicReference<Sweep> sweep = new AtomicReference<>(Sweep.STOPPED);
  private volatile boolean isolated;
  private volatile boolean closed;

  private enum Sweep {
    STOPPED,
    SCHEDULED,
    /// Scheduled, and a request was sent since the last sweep began.
    NEEDED
  }

  /// @param selfAddress the host:port by which peers identify this server
  /// @param threads number of threads that handle incoming requests
  public RaftTransport(MutualTls tls, String selfAddress, int threads) {
    this.selfAddress = selfAddress;
    this.credentials = tls;
    try {
      this.tls = TlsContexts.client(tls);
    } catch (SSLException e) {
      throw new UncheckedIOException(
          "cannot create a TLS context from this server's certificate", e);
    }
    this.service = new RaftService(this::isBlocked, leases, unreadable, pings, threads);
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("raft-transport-timer").factory());
    schedulePings();
  }

  /// Returns the gRPC service. It must be served behind the authorization interceptor.
  public ServerServiceDefinition service() {
    return service.definition();
  }

  /// Connects to peers in the background, so that the first election does not wait for handshakes.
  public void connect(Collection<String> peerAddresses) {
    peerAddresses.forEach(address -> isReachable(endpoint(address), true));
  }

  /// Registers a group's lease tracker. Must be called before its Raft node starts.
  public void registerLeaseTracker(String group, LeaderLeaseTracker tracker) {
    leases.put(group, tracker);
  }

  /// Registers a group's Raft node, which then receives idle heartbeats on the event loop.
  public void registerNode(String group, RaftNode node) {
    service.registerNode(group, node);
  }

  /// Registers a callback for when a peer requests an unreadable snapshot file in this directory.
  /// The callback must not block.
  public void onUnreadable(Path snapshots, Runnable action) {
    unreadable.watch(snapshots, action);
  }

  /// Registers a group's gate. Must be called before its Raft node starts.
  public void registerGate(String group, PeerGate gate) {
    service.gates().register(group, gate);
  }

  PeerGates gates() {
    return service.gates();
  }

  /// Sends a replica's status to a peer. The future has the peer's, or fails within seconds.
  public CompletableFuture<ReplicaStatus> exchange(String peer, ReplicaStatus status) {
    if (!isReachable(endpoint(peer), true)) {
      return CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException());
    }
    CompletableFuture<ReplicaStatus> response = new CompletableFuture<>();
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(EXCHANGE_SECONDS, TimeUnit.SECONDS);
    ClientCalls.asyncUnaryCall(
        peer(peer).newCall(PeerGates.EXCHANGE, options),
        status,
        new StreamObserver<>() {
          @Override
          public void onNext(ReplicaStatus value) {
            response.complete(value);
          }

          @Override
          public void onError(Throwable failure) {
            response.completeExceptionally(failure);
          }

          @Override
          public void onCompleted() {}
        });
    return response;
  }

  public PingTracker pings() {
    return pings;
  }

  /// Returns the channel to a peer, for use by non-Raft RPCs.
  public Channel peer(String address) {
    return channel(endpoint(address));
  }

  /// Blocks or unblocks all Raft traffic with a peer, to simulate a network partition in tests.
  public void block(String peerAddress, boolean on) {
    if (on) {
      blocked.add(peerAddress);
      Endpoint endpoint = endpoint(peerAddress);
      clients.forEach(client -> client.closeStreams(endpoint, "traffic is blocked"));
    } else {
      blocked.remove(peerAddress);
    }
  }

  /// Permanently blocks the Raft traffic of all groups, so that the peers treat this server as
  /// failed. Does not block.
  public void isolate() {
    isolated = true;
  }

  @Override
  public void close() {
    closed = true;
    timer.shutdownNow();
    channels.values().forEach(ManagedChannel::shutdownNow);
    channels.clear();
    service.close();
  }

  @Override
  public String toString() {
    return "RaftTransport[" + selfAddress + "]";
  }

  void register(GroupRpcClient client) {
    clients.add(client);
  }

  void unregister(GroupRpcClient client) {
    clients.remove(client);
  }

  boolean isBlocked(String peerAddress) {
    return isolated || blocked.contains(peerAddress);
  }

  /// Returns whether a send might succeed, and triggers a connection attempt if needed.
  boolean isReachable(Endpoint endpoint, boolean createIfAbsent) {
    if (closed || isBlocked(endpoint.toString())) {
      return false;
    }
    ManagedChannel channel = createIfAbsent ? channel(endpoint) : channels.get(endpoint);
    if (channel == null) {
      return false;
    }
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff(); // reconnect promptly; Raft limits the retry rate
      return false;
    }
    return state != ConnectivityState.SHUTDOWN;
  }

  ManagedChannel channel(Endpoint endpoint) {
    return channels.computeIfAbsent(endpoint, this::connect);
  }

  private ManagedChannel connect(Endpoint endpoint) {
    if (closed) {
      throw new IllegalStateException("the transport is closed");
    }
    ManagedChannel channel =
        HeartbeatChannels.withKeepAlive(
                ChannelResolver.builderFor(endpoint.toString(), ServerNames.ofRole(Role.METADATA)))
            .sslContext(tls)
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .flowControlWindow(FLOW_WINDOW_BYTES)
            .intercept(FormatHeader.sender())
            .build();
    watch(endpoint, channel, ConnectivityState.IDLE);
    return TlsContexts.reconnectOnChange(credentials, channel);
  }

  private void watch(Endpoint endpoint, ManagedChannel channel, ConnectivityState known) {
    channel.notifyWhenStateChanged(
        known,
        () -> {
          ConnectivityState state = channel.getState(false);
          if (known == ConnectivityState.READY) {
            schedule(Duration.ZERO, () -> finishPings(endpoint));
          }
          if (state == ConnectivityState.READY) {
            schedule(Duration.ZERO, () -> clients.forEach(client -> client.onConnected(endpoint)));
          }
          if (state != ConnectivityState.SHUTDOWN) {
            watch(endpoint, channel, state);
          }
        });
  }

  /// Runs a short task after a delay, unless the transport is closed first.
  void schedule(Duration delay, Runnable task) {
    try {
      var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      if (!closed) {
        throw e;
      }
    }
  }

  /// Pings all peers. Connections between followers are otherwise idle, and an election should not
  /// have to wait for a handshake or discover a dead connection.
  private void pingPeers() {
    schedulePings();
    try {
      pings
          .startRound(clients.stream().flatMap(client -> client.otherVoters().stream()).toList())
          .forEach(this::ping);
    } catch (RuntimeException e) {
      if (!closed) {
        LOG.warn("failed to ping peers", e);
      }
    }
  }

  /// Rounds that were missed during a pause are skipped, because they would count as unanswered.
  private void schedulePings() {
    Duration half = PING_INTERVAL.dividedBy(2);
    long nanos = Ticks.nanosUntilNext(PING_INTERVAL, System.nanoTime() + half.toNanos());
    schedule(half.plusNanos(nanos), this::pingPeers);
  }

  private void ping(String address) {
    Endpoint endpoint = endpoint(address);
    if (!isReachable(endpoint, true)) {
      return;
    }
    PingStream stream = pingStreams.get(endpoint);
    if (stream == null || stream.isClosed()) {
      stream =
          new PingStream(
              channel(endpoint),
              unresponsive ->
                  pings.onResponse(address, unresponsive.lines().noneMatch(selfAddress::equals)));
      pingStreams.put(endpoint, stream);
    }
    stream.send();
  }

  /// A stream must not keep a draining connection open, or report it as working.
  private void finishPings(Endpoint endpoint) {
    PingStream stream = pingStreams.remove(endpoint);
    if (stream != null) {
      stream.finish();
    }
  }

  /// Runs a short task at the next multiple of the interval.
  ///
  /// @throws RejectedExecutionException if the transport is closed
  ScheduledFuture<?> atNextTick(Duration interval, Runnable task) {
    long nanos = Ticks.nanosUntilNext(interval) + TICK_OFFSET.toNanos();
    return timer.schedule(task, nanos, TimeUnit.NANOSECONDS);
  }

  /// Starts the sweep for overdue requests, which runs only on a server that sends any.
  void onRequestSent() {
    if (sweep.getAndSet(Sweep.NEEDED) == Sweep.STOPPED) {
      scheduleSweep();
    }
  }

  private void scheduleSweep() {
    schedule(Duration.ofNanos(Ticks.nanosUntilNext(SWEEP_INTERVAL)), this::expire);
  }

  private void expire() {
    boolean needed = sweep.getAndSet(Sweep.SCHEDULED) == Sweep.NEEDED;
    long now = System.nanoTime();
    try {
      for (GroupRpcClient client : clients) {
        needed |= client.expire(now);
      }
    } catch (RuntimeException e) {
      LOG.warn("failed to expire an append stream", e);
      needed = true;
    }
    if (needed || !sweep.compareAndSet(Sweep.SCHEDULED, Sweep.STOPPED)) {
      scheduleSweep();
    }
  }

  private static Endpoint endpoint(String address) {
    int colon = address.lastIndexOf(':');
    return new Endpoint(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }
}
