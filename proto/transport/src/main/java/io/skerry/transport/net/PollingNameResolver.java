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

/// Tells one channel the addresses of its host name. It goes on asking while all is well: after a
/// restart the old address may have led to another server, which answers and never hangs up.
final class PollingNameResolver extends NameResolver.Factory {
  private static final long MIN_PAUSE_MILLIS = 1_000;
  private static final long MAX_PAUSE_MILLIS = 300_000;

  /// A pause is this part of the time since a connection has failed.
  private static final int PAUSE_PART = 4;

  private final HostPort target;
  private final DnsCache names;
  private volatile Set<SocketAddress> told = Set.of();

  PollingNameResolver(HostPort target, DnsCache names) {
    this.target = target;
    this.names = names;
  }

  /// Whether the channel would still connect there.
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

  /// Lives until the channel is idle, and runs in its synchronisation context.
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
      // Callers have a channel that has failed try again with each of their calls.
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
              .addresses(target.host(), /* hurried= */ first)
              .handle(this::outcome)
              .thenAcceptAsync(this::answered, channel.getSynchronizationContext());
    }

    private Consumer<Listener2> outcome(
        @Nullable List<InetAddress> found, @Nullable Throwable failure) {
      if (found != null) {
        return to -> tell(to, found);
      }
      String words = "no address was found for " + target.host();
      return to -> {
        first = true; // the channel drops its addresses, and needs even the same ones again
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
