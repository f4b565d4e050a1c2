package io.skerry.transport.net;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/// The addresses of host names, and while the DNS fails those that they had last (as RFC 8767).
final class DnsCache {
  /// How long the DNS is waited for if there is an earlier answer.
  private static final long TIMEOUT_MILLIS = 250;

  private static final long PREFETCH_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int MAX_NAMES = 16_384;
  private static final int THREADS = 16;

  /// Asks the DNS and waits.
  interface Lookup {
    InetAddress[] addresses(String name) throws UnknownHostException;
  }

  private final Lookup lookup;
  private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<String, CompletableFuture<List<InetAddress>>> asked = new HashMap<>();

  /// Somebody waits for these, so they do not queue behind renewals that hang.
  private final Executor firstLookups = threads();

  private final Executor renewals = threads();

  /// @param addresses none if the name has never had any
  /// @param askedNanos when the last lookup ended, well or not
  private record Known(List<InetAddress> addresses, long askedNanos) {}

  DnsCache(Lookup lookup) {
    this.lookup = lookup;
  }

  private static Executor threads() {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_NAMES),
            new DefaultThreadFactory("skerry-dns", true));
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /// Never waits. The result fails only for a name that has never had an address.
  ///
  /// @param hurried whether an earlier answer is better than a late one
  synchronized CompletableFuture<List<InetAddress>> addresses(String name, boolean hurried) {
    List<InetAddress> last = last(name);
    if (last.isEmpty()) {
      return asking(name, firstLookups);
    }
    CompletableFuture<List<InetAddress>> response =
        asking(name, renewals).exceptionally(failure -> last);
    return hurried
        ? response.completeOnTimeout(last, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        : response;
  }

  /// Asks in the background, unless somebody has done so lately.
  synchronized void prefetch(String name) {
    Known last = known.get(name);
    if (last == null || System.nanoTime() - last.askedNanos() > PREFETCH_NANOS) {
      CompletableFuture<?> unused = addresses(name, /* hurried= */ false);
    }
  }

  private List<InetAddress> last(String name) {
    return Optional.ofNullable(known.get(name)).map(Known::addresses).orElse(List.of());
  }

  private CompletableFuture<List<InetAddress>> asking(String name, Executor threads) {
    try {
      return asked.computeIfAbsent(
          name, any -> CompletableFuture.supplyAsync(() -> ask(name), threads));
    } catch (RejectedExecutionException | OutOfMemoryError e) { // gRPC would give the channel up
      return CompletableFuture.failedFuture(e);
    }
  }

  private List<InetAddress> ask(String name) {
    List<InetAddress> found = List.of();
    try {
      found = List.of(lookup.addresses(name));
      return found;
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    } finally {
      answered(name, found);
    }
  }

  private synchronized void answered(String name, List<InetAddress> found) {
    asked.remove(name);
    known.put(name, new Known(found.isEmpty() ? last(name) : found, System.nanoTime()));
    if (known.size() > MAX_NAMES) {
      known.remove(known.keySet().iterator().next());
    }
  }
}
