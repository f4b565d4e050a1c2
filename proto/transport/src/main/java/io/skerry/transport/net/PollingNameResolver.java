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
  private static final long MIN_PAUSE_MILLIS = 1_000;
  private static final long MAX_PAUSE_MILLIS = 300_000;

  /// The polling interval grows by the time since the last connection failure, divided by this
  /// value.
  private static final int PAUSE_PART = 4;

  private final HostPort target;
  private final DnsCache names;
  private volatile Set<SocketAddress> told = Set.of();

  PollingNameResolver(HostPort target, DnsCache names) {
    this.target = target;
    this.names = names;
  }

  /// Returns whether the address is in the latest result.
  boolean leadsTo(SocketAddress address) {
    return told.contains(address);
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
    private long troubleNanos;
    private boolean asking;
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
      if (next.isEmpty() || now - troubleNanos > TimeUnit.MILLISECONDS.toNanos(MIN_PAUSE_MILLIS)) {
        troubleNanos = now;
        ask();
      }
    }

    private void ask() {
      if (asking) {
        return;
      }
      asking = true;
      next.ifPresent(ScheduledHandle::cancel);
      CompletableFuture<?> unused =
          names
              .addresses(target.host(), /* preferStale= */ first)
              .handle(this::outcome)
              .thenAcceptAsync(this::answered, channel.getSynchronizationContext());
    }

    private Consumer<Listener2> outcome(
        @Nullable List<InetAddress> found, @Nullable Throwable failure) {
      if (found != null) {
        return to -> tell(to, found);
      }
      String words = "cannot resolve host " + target.host();
      return to -> {
        first = true; // the channel drops its addresses, so publish even unchanged ones
        to.onError(Status.UNAVAILABLE.withDescription(words).withCause(failure));
      };
    }

    private void answered(Consumer<Listener2> outcome) {
      asking = false;
      if (listener.isEmpty()) {
        return;
      }
      long calm = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - troubleNanos);
      long pause = Math.min(MAX_PAUSE_MILLIS, MIN_PAUSE_MILLIS + calm / PAUSE_PART);
      next =
          Optional.of(
              channel
                  .getSynchronizationContext()
                  .schedule(
                      this::ask,
                      pause,
                      TimeUnit.MILLISECONDS,
                      channel.getScheduledExecutorService()));
      outcome.accept(listener.get());
    }

    private void tell(Listener2 to, List<InetAddress> found) {
      List<SocketAddress> addresses =
          found.stream()
              .<SocketAddress>map(it -> new InetSocketAddress(it, target.port()))
              .toList();
      if (first || !told.equals(Set.copyOf(addresses))) {
        first = false;
        told = Set.copyOf(addresses);
        to.onResult(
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
