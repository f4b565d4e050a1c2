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

/// Resolves host names asynchronously and serves stale addresses while DNS is failing (see RFC
/// 8767). Thread-safe.
final class DnsCache {
  /// How long to wait for DNS if a stale result is available.
  private static final long TIMEOUT_MILLIS = 250;

  private static final long PREFETCH_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final int MAX_NAMES = 16_384;
  private static final int THREADS = 16;

  /// A blocking DNS lookup.
  interface Lookup {
    InetAddress[] addresses(String name) throws UnknownHostException;
  }

  private final Lookup lookup;
  private final Map<String, Known> known = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<String, CompletableFuture<List<InetAddress>>> asked = new HashMap<>();

  /// Callers wait for first lookups, so these must not queue behind hung refreshes.
  private final Executor firstLookups = threads();

  private final Executor renewals = threads();

  /// @param addresses empty if the name has never been resolved
  /// @param lookedUpNanos when the last lookup finished, successfully or not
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

  /// Resolves a name without blocking. The future fails only if the name has never been resolved.
  ///
  /// @param preferStale whether to return a stale result if the lookup is slow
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

  /// Starts a background lookup unless one finished recently.
  synchronized void prefetch(String name) {
    Known last = known.get(name);
    if (last == null || System.nanoTime() - last.askedNanos() > PREFETCH_NANOS) {
      CompletableFuture<?> unused = addresses(name, /* preferStale= */ false);
    }
  }

  private List<InetAddress> last(String name) {
    return Optional.ofNullable(known.get(name)).map(Known::addresses).orElse(List.of());
  }

  private CompletableFuture<List<InetAddress>> asking(String name, Executor threads) {
    try {
      return asked.computeIfAbsent(
          name, any -> CompletableFuture.supplyAsync(() -> ask(name), threads));
    // throwing would permanently fail the gRPC channel
    } catch (RejectedExecutionException | OutOfMemoryError e) { 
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
