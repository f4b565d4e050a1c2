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
  private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final LeaderHints hints;
  private final AtomicLong askedAtNanos = new AtomicLong(System.nanoTime());
  private final KnownServers known;

  /// Site names by server address.
  private volatile Map<String, String> sites = Map.of();

  ServerDiscovery(List<String> configured, LeaderHints hints) {
    this.hints = hints;
    LeaderHints.Servers kept = hints.servers();
    this.known =
        new KnownServers(configured, new KnownServers.Told(kept.version(), kept.addresses()));
    ChannelResolver.lookAhead(known.all());
  }

  /// Returns the most recently discovered servers, followed by the configured ones as a fallback.
  List<String> all() {
    return known.all();
  }

  /// Applies a server list from a response.
  synchronized void learn(ServerList list) {
    List<String> before = known.all();
    if (!known.learn(list)) {
      return;
    }
    askedAtNanos.set(System.nanoTime());
    sites = sites(list);
    KnownServers.Told told = known.told();
    ChannelResolver.lookAhead(told.addresses());
    // Persist the list only if it adds information.
    if (!known.all().equals(before)) {
      hints.rememberServers(new LeaderHints.Servers(told.version(), told.addresses()));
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
  List<String> at(String site) {
    Map<String, String> told = sites;
    return known.all().stream().filter(address -> site.equals(told.get(address))).toList();
  }

  /// Returns true, to one caller per interval, if the list should be refreshed.
  boolean stale() {
    long last = askedAtNanos.get();
    long now = System.nanoTime();
    return now - last > FRESH_NANOS && askedAtNanos.compareAndSet(last, now);
  }

  @Override
  public void onNext(ListServersReply reply) {
    learn(reply.getServers());
  }

  @Override
  public void onError(Throwable failure) {
    // A later call retries the refresh.
  }

  @Override
  public void onCompleted() {}
}
