package io.skerry.client.internal.rpc;

import io.grpc.stub.StreamObserver;
import io.skerry.client.config.LeaderHints;
import io.skerry.proto.rpc.ListServersReply;
import io.skerry.proto.rpc.ServerList;
import io.skerry.transport.net.ChannelResolver;
import io.skerry.transport.net.KnownServers;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Tracks the current metadata servers and persists them with the leader hints.
final class ServerDiscovery implements StreamObserver<ListServersReply> {
  /// Refresh interval while the client is active.
  private static final long REFRESH_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LeaderHints hints;
  private final AtomicLong refreshedAtNanos = new AtomicLong(System.nanoTime());
  private final KnownServers known;

  /// Site names by server address.
  private volatile Map<String, String> sites = Map.of();

  ServerDiscovery(List<String> configured, LeaderHints hints) {
    this.hints = hints;
    LeaderHints.Servers saved = hints.servers();
    this.known =
        new KnownServers(configured, new KnownServers.Snapshot(saved.version(), saved.addresses()));
    ChannelResolver.prefetch(known.all());
  }

  /// Returns the most recently discovered servers, followed by the configured ones as a fallback.
  List<String> all() {
    return known.all();
  }

  /// Applies a server list from a response.
  synchronized void update(ServerList list) {
    List<String> before = known.all();
    if (!known.update(list)) {
      return;
    }
    refreshedAtNanos.set(System.nanoTime());
    sites = sites(list);
    KnownServers.Snapshot latest = known.snapshot();
    ChannelResolver.prefetch(latest.addresses());
    // Persist the list only if it adds information.
    if (!known.all().equals(before)) {
      hints.saveServers(new LeaderHints.Servers(latest.version(), latest.addresses()));
    }
  }

  private static Map<String, String> sites(ServerList list) {
    Map<String, String> sites = new HashMap<>();
    for (int i = 0; i < Math.min(list.getAddressesCount(), list.getSitesCount()); i++) {
      sites.put(list.getAddresses(i), list.getSites(i));
    }
    return Map.copyOf(sites);
  }

  /// Returns the addresses of the known servers at a site.
  List<String> atSite(String site) {
    Map<String, String> latest = sites;
    return known.all().stream().filter(address -> site.equals(latest.get(address))).toList();
  }

  /// Returns true, to one caller per interval, if the list should be refreshed.
  boolean tryClaimRefresh() {
    long last = refreshedAtNanos.get();
    long now = System.nanoTime();
    return now - last > REFRESH_INTERVAL_NANOS && refreshedAtNanos.compareAndSet(last, now);
  }

  @Override
  public void onNext(ListServersReply reply) {
    update(reply.getServers());
  }

  @Override
  public void onError(Throwable failure) {
    // A later call retries the refresh.
  }

  @Override
  public void onCompleted() {}
}
