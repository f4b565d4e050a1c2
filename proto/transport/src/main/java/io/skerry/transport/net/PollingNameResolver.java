package io.skerry.transport.net;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.SynchronizationContext.ScheduledHandle;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Resolves the host name of one channel. Keeps polling even while connected: after a restart, the
/// old address may belong to a different server that keeps the connection open.
final class PollingNameResolver extends NameResolver.Factory {
  private static final long MIN_INTERVAL_MILLIS = 1_000;
  private static final long MAX_INTERVAL_MILLIS = 300_000;

  /// The polling interval grows by the time since the last connection failure, divided by this
  /// value.
  private static final int INTERVAL_DIVISOR = 4;

  private final HostPort target;
  private final DnsCache dnsCache;
  private volatile Set<SocketAddress> published = Set.of();

  PollingNameResolver(HostPort target, DnsCache dnsCache) {
    this.target = target;
    this.dnsCache = dnsCache;
  }

  /// Returns whether the address is in the latest result.
  boolean resolvesTo(SocketAddress address) {
    return published.contains(address);
  }

  @Override
  public String getDefaultScheme() {
    return "skerry";
  }

  @Override
  public NameResolver newNameResolver(URI unused, NameResolver.Args channel) {
    return new Resolver(channel);
  }

  /// Exists until the channel goes idle, and runs in the channel's synchronization context.
  private final class Resolver extends NameResolver {
    private final Args channel;
    private Optional<Listener2> listener = Optional.empty();
    private Optional<ScheduledHandle> next = Optional.empty();
    private long lastFailureNanos;
    private boolean resolving;
    private boolean first = true;

    Resolver(Args channel) {
      this.channel = channel;
    }

    @Override
    public String getServiceAuthority() {
      return target.toString();
    }

    @Override
    public void start(Listener2 started) {
      listener = Optional.of(started);
      refresh();
    }

    @Override
    public void refresh() {
      long now = System.nanoTime();
      // Rate-limit lookups: callers make a failed channel reconnect on every call.
      if (next.isEmpty()
          || now - lastFailureNanos > TimeUnit.MILLISECONDS.toNanos(MIN_INTERVAL_MILLIS)) {
        lastFailureNanos = now;
        resolve();
      }
    }

    private void resolve() {
      if (resolving) {
        return;
      }
      resolving = true;
      next.ifPresent(ScheduledHandle::cancel);
      CompletableFuture<?> unused =
          dnsCache
              .addresses(target.host(), /* preferStale= */ first)
              .handle(this::outcome)
              .thenAcceptAsync(this::onResolved, channel.getSynchronizationContext());
    }

    private Consumer<Listener2> outcome(
        @Nullable List<InetAddress> found, @Nullable Throwable failure) {
      if (found != null) {
        return receiver -> publish(receiver, found);
      }
      String message = "cannot resolve host " + target.host();
      return receiver -> {
        first = true; // the channel drops its addresses, so publish even unchanged ones
        receiver.onError(Status.UNAVAILABLE.withDescription(message).withCause(failure));
      };
    }

    private void onResolved(Consumer<Listener2> outcome) {
      resolving = false;
      if (listener.isEmpty()) {
        return;
      }
      long stableMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastFailureNanos);
      long intervalMillis =
          Math.min(MAX_INTERVAL_MILLIS, MIN_INTERVAL_MILLIS + stableMillis / INTERVAL_DIVISOR);
      next =
          Optional.of(
              channel
                  .getSynchronizationContext()
                  .schedule(
                      this::resolve,
                      intervalMillis,
                      TimeUnit.MILLISECONDS,
                      channel.getScheduledExecutorService()));
      outcome.accept(listener.get());
    }

    private void publish(Listener2 receiver, List<InetAddress> found) {
      List<SocketAddress> addresses =
          found.stream()
              .<SocketAddress>map(it -> new InetSocketAddress(it, target.port()))
              .toList();
      if (first || !published.equals(Set.copyOf(addresses))) {
        first = false;
        published = Set.copyOf(addresses);
        receiver.onResult(
            ResolutionResult.newBuilder()
                .setAddressesOrError(
                    StatusOr.fromValue(List.of(new EquivalentAddressGroup(addresses))))
                .build());
      }
    }

    @Override
    public void shutdown() {
      listener = Optional.empty();
      next.ifPresent(ScheduledHandle::cancel);
    }
  }
}
