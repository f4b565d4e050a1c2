package io.skerry.metadata.raft.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.util.Endpoint;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerServiceDefinition;
import io.netty.handler.ssl.SslContext;
import io.skerry.daemon.heartbeat.HeartbeatChannels;
import io.skerry.metadata.raft.lease.LeaderLeaseTracker;
import io.skerry.proto.types.Role;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raft traffic of one server, for all its groups: the gRPC service that its port serves, and one
/// channel to each peer. Channels are made when they are first needed and connect again by
/// themselves.
public final class RaftTransport implements AutoCloseable {
  /// What a message may measure; the port that serves {@link #service()} must take as much.
  public static final int MAX_MESSAGE_BYTES = 64 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(RaftTransport.class);
  private static final int PING_SECONDS = 10;
  private static final int SWEEP_MILLIS = 250;
  private static final int FLOW_WINDOW_BYTES = 4 << 20;

  private final String selfAddress;
  private final SslContext tls;
  private final RaftService service;
  private final UnreadableSnapshots unreadable = new UnreadableSnapshots();
  private final PingTracker probes = new PingTracker();
  private final Set<String> blocked = ConcurrentHashMap.newKeySet();
  private final Set<GroupRpcClient> clients = ConcurrentHashMap.newKeySet();
  private final ConcurrentHashMap<Endpoint, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final ConcurrentHashMap<String, LeaderLeaseTracker> leases = new ConcurrentHashMap<>();
  private final ScheduledExecutorService timer;
  private volatile boolean closed;

  /// @param selfAddress host:port of this server, by which its peers know it
  public RaftTransport(MutualTls tls, String selfAddress) {
    this.selfAddress = selfAddress;
    try {
      this.tls = tls.clientContext();
    } catch (SSLException e) {
      throw new UncheckedIOException("no TLS context from this server's certificate", e);
    }
    this.service = new RaftService(blocked::contains, leases, unreadable, probes);
    this.timer =
        Executors.newSingleThreadScheduledExecutor(
            Thread.ofPlatform().daemon().name("raft-transport-timer").factory());
    var _ =
        timer.scheduleWithFixedDelay(
            this::expire, SWEEP_MILLIS, SWEEP_MILLIS, TimeUnit.MILLISECONDS);
    var _ = timer.scheduleWithFixedDelay(this::probe, 1, 1, TimeUnit.SECONDS);
  }

  /// What the server's port must serve, behind its role gate.
  public ServerServiceDefinition service() {
    return service.definition();
  }

  /// Begins to connect to peers, so that their first election need not wait for it.
  public void connect(Collection<String> peerAddresses) {
    peerAddresses.forEach(address -> reachable(endpoint(address), true));
  }

  /// Where messages of this group are written down from now on; before its node starts.
  public void enter(String group, LeaderLeaseTracker book) {
    leases.put(group, book);
  }

  /// Calls back when a peer cannot be given a snapshot in this folder; the action must not wait.
  public void onUnreadable(Path snapshots, Runnable action) {
    unreadable.watch(snapshots, action);
  }

  public PingTracker probes() {
    return probes;
  }

  /// The connection to a peer, for other calls than Raft's.
  public Channel peer(String address) {
    return channel(endpoint(address));
  }

  /// Drops all traffic with a peer, or lets it flow again: a network partition for tests.
  public void block(String peerAddress, boolean on) {
    if (on) {
      blocked.add(peerAddress);
      Endpoint endpoint = endpoint(peerAddress);
      clients.forEach(client -> client.drop(endpoint, "traffic is blocked"));
    } else {
      blocked.remove(peerAddress);
    }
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

  boolean blocked(String peerAddress) {
    return blocked.contains(peerAddress);
  }

  /// Whether sending is worth a try. Asks for a connection if there is none.
  boolean reachable(Endpoint endpoint, boolean createIfAbsent) {
    if (closed || blocked(endpoint.toString())) {
      return false;
    }
    ManagedChannel channel = createIfAbsent ? channel(endpoint) : channels.get(endpoint);
    if (channel == null) {
      return false;
    }
    ConnectivityState state = channel.getState(true);
    if (state == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff(); // Raft asks often enough; a peer that is back is seen at once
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
        HeartbeatChannels.watched(
                ChannelResolver.to(endpoint.toString(), ServerNames.ofRole(Role.METADATA)))
            .sslContext(tls)
            .directExecutor()
            .maxInboundMessageSize(MAX_MESSAGE_BYTES)
            .flowControlWindow(FLOW_WINDOW_BYTES)
            .disableRetry()
            .intercept(FormatHeader.sender())
            .build();
    watch(endpoint, channel, ConnectivityState.IDLE);
    return channel;
  }

  private void watch(Endpoint endpoint, ManagedChannel channel, ConnectivityState known) {
    channel.notifyWhenStateChanged(
        known,
        () -> {
          ConnectivityState state = channel.getState(false);
          if (state == ConnectivityState.READY) {
            later(Duration.ZERO, () -> clients.forEach(client -> client.connected(endpoint)));
          }
          if (state != ConnectivityState.SHUTDOWN) {
            watch(endpoint, channel, state);
          }
        });
  }

  /// Runs a short task after that time, unless the transport is closed by then.
  void later(Duration delay, Runnable task) {
    try {
      var _ = timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      if (!closed) {
        throw e;
      }
    }
  }

  /// Followers would say nothing to each other until an election, which shall neither wait for a
  /// handshake nor find that a connection is dead.
  private void probe() {
    try {
      probes
          .round(clients.stream().flatMap(client -> client.others().stream()).toList())
          .forEach(this::ping);
    } catch (RuntimeException e) {
      if (!closed) {
        LOG.warn("the peers were not probed", e); // the timer must go on
      }
    }
  }

  private void ping(String address) {
    Endpoint endpoint = endpoint(address);
    if (!reachable(endpoint, true)) {
      return;
    }
    CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(PING_SECONDS, TimeUnit.SECONDS);
    ClientCall<Message, Message> call =
        channel(endpoint).newCall(RaftMethod.PING.descriptor(), options);
    call.start(
        new ClientCall.Listener<>() {
          @Override
          public void onMessage(Message response) {
            String silent = ((ErrorResponse) response).getErrorMsg();
            probes.answered(address, silent.lines().noneMatch(selfAddress::equals));
          }
        },
        new Metadata());
    call.request(1);
    call.sendMessage(PingRequest.newBuilder().setSendTimestamp(0).build());
    call.halfClose();
  }

  private void expire() {
    long now = System.nanoTime();
    try {
      clients.forEach(client -> client.expire(now));
    } catch (RuntimeException e) {
      LOG.warn("a stream of log entries could not be ended", e); // the timer must go on
    }
  }

  private static Endpoint endpoint(String address) {
    int colon = address.lastIndexOf(':');
    return new Endpoint(
        address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
  }
}
