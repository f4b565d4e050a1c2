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
  private final Map<String, CacheEntry> cache = new LinkedHashMap<>(16, 0.75f, true);
  private final Map<String, CompletableFuture<List<InetAddress>>> inFlight = new HashMap<>();

  /// Callers wait for first lookups, so these must not queue behind hung refreshes.
  private final Executor firstLookups = newExecutor();

  private final Executor refreshes = newExecutor();

  /// @param addresses empty if the name has never been resolved
  /// @param lookedUpNanos when the last lookup finished, successfully or not
  private record CacheEntry(List<InetAddress> addresses, long lookedUpNanos) {}

  DnsCache(Lookup lookup) {
    this.lookup = lookup;
  }

  private static Executor newExecutor() {
    ThreadPoolExecutor executor =
        new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(MAX_NAMES),
            new DefaultThreadFactory("skerry-dns", true));
    executor.allowCoreThreadTimeOut(true);
    return executor;
  }

  /// Resolves a name without blocking. The future fails only if the name has never been resolved.
  ///
  /// @param preferStale whether to return a stale result if the lookup is slow
  synchronized CompletableFuture<List<InetAddress>> addresses(String name, boolean preferStale) {
    List<InetAddress> last = cached(name);
    if (last.isEmpty()) {
      return startLookup(name, firstLookups);
    }
    CompletableFuture<List<InetAddress>> response =
        startLookup(name, refreshes).exceptionally(failure -> last);
    return preferStale
        ? response.completeOnTimeout(last, TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
        : response;
  }

  /// Starts a background lookup unless one finished recently.
  synchronized void prefetch(String name) {
    CacheEntry last = cache.get(name);
    if (last == null || System.nanoTime() - last.lookedUpNanos() > PREFETCH_NANOS) {
      CompletableFuture<?> unused = addresses(name, /* preferStale= */ false);
    }
  }

  private List<InetAddress> cached(String name) {
    return Optional.ofNullable(cache.get(name)).map(CacheEntry::addresses).orElse(List.of());
  }

  private CompletableFuture<List<InetAddress>> startLookup(String name, Executor executor) {
    try {
      return inFlight.computeIfAbsent(
          name, any -> CompletableFuture.supplyAsync(() -> runLookup(name), executor));
      // throwing would permanently fail the gRPC channel
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private List<InetAddress> runLookup(String name) {
    List<InetAddress> found = List.of();
    try {
      found = List.of(lookup.addresses(name));
      return found;
    } catch (UnknownHostException e) {
      throw new CompletionException(e);
    } finally {
      recordResult(name, found);
    }
  }

  private synchronized void recordResult(String name, List<InetAddress> found) {
    inFlight.remove(name);
    cache.put(name, new CacheEntry(found.isEmpty() ? cached(name) : found, System.nanoTime()));
    if (cache.size() > MAX_NAMES) {
      cache.remove(cache.keySet().iterator().next());
    }
  }
}
