package io.skerry.worker.heartbeat;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.netty.handler.ssl.SslContext;
import io.skerry.daemon.heartbeat.HeartbeatChannels;
import io.skerry.daemon.heartbeat.HeartbeatClient;
import io.skerry.daemon.heartbeat.HeartbeatSource;
import io.skerry.daemon.heartbeat.PersistedServerList;
import io.skerry.proto.rpc.HeartbeatReply;
import io.skerry.proto.rpc.HeartbeatRequest;
import io.skerry.proto.types.Role;
import io.skerry.store.StoreRegistry;
import io.skerry.transport.auth.TlsContexts;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.security.MutualTls;
import io.skerry.transport.security.ServerNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/// The worker's heartbeats, their channels, and the state from the latest response. Thread-safe.
public final class WorkerMembership implements HeartbeatClient.Handler, AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
  private final MutualTls tls;
  private final SslContext context;
  private final HeartbeatClient heartbeats;
  private final StoreRegistry stores;
  private volatile HeartbeatReply latest = HeartbeatReply.getDefaultInstance();
  private volatile long leaseEndNanos = System.nanoTime();

  /// @param stores updated from the responses, and closed with this object
  public WorkerMembership(
      HeartbeatSource source, PersistedServerList servers, MutualTls tls, StoreRegistry stores)
      throws SSLException {
    this.context = TlsContexts.client(tls);
    this.tls = tls;
    this.stores = stores;
    this.heartbeats = new HeartbeatClient(source, servers, this::channel, this);
  }

  /// The heartbeat client, which the caller starts.
  public HeartbeatClient heartbeats() {
    return heartbeats;
  }

  public StoreRegistry stores() {
    return stores;
  }

  /// Whether the worker's lease is valid.
  public boolean isConnected() {
    return leaseEndNanos - System.nanoTime() > 0;
  }

  /// The metadata groups that store files; empty before the first response.
  public List<Integer> groups() {
    return latest.getGroupsList();
  }

  @Override
  public HeartbeatRequest report() {
    return HeartbeatRequest.newBuilder()
        .setIncarnation(latest.getIncarnation())
        .addAllStores(stores.reports())
        .build();
  }

  @Override
  public void accept(HeartbeatReply response, long sentAtNanos) {
    stores.update(response);
    latest = response;
    leaseEndNanos = sentAtNanos + TimeUnit.MILLISECONDS.toNanos(response.getLeaseMillis());
  }

  private ManagedChannel channel(String address) {
    ManagedChannel channel =
        channels.computeIfAbsent(
            address,
            target ->
                TlsContexts.reconnectOnChange(
                    tls,
                    HeartbeatChannels.withKeepAlive(
                            ChannelResolver.builderFor(target, ServerNames.ofRole(Role.METADATA)))
                        .sslContext(context)
                        .directExecutor()
                        .build()));
    if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
      channel.resetConnectBackoff(); // gRPC's backoff grows to minutes
    }
    return channel;
  }

  private void leave() {
    heartbeats.leave();
    channels.values().forEach(ManagedChannel::shutdownNow);
  }

  /// Tells the leader that the worker is stopping. Waits at most five seconds.
  @Override
  public void close() {
    stores.close();
    Thread leaving = Thread.ofPlatform().daemon().name("leave").start(this::leave);
    try {
      if (!leaving.join(STOP_TIMEOUT)) {
        leaving.interrupt();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
