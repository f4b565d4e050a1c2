package io.skerry.client.internal.cache;

import io.skerry.client.internal.cache.Principal.CacheKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Exponential backoff for fetching a directory's name set. Each fetch costs the server a listing,
/// and a recall when another client creates an entry there.
final class SiblingPrefetchBackoff {
  private static final long MIN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
  private static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_DIRECTORIES = 1_024;

  private final Map<CacheKey, Fetch> lastFetch = new LinkedHashMap<>(16, 0.75f, true);

  private record Fetch(long nanos, long delayNanos) {}

  synchronized boolean isDue(CacheKey directory, long nowNanos) {
    Fetch last = lastFetch.get(directory);
    return last == null || nowNanos - last.nanos() >= last.delayNanos();
  }

  /// Records that a failed lookup made the server list the directory.
  synchronized void recordFetch(CacheKey directory, long nowNanos) {
    Fetch last = lastFetch.get(directory);
    long delay =
        last != null && nowNanos - last.nanos() < 2 * MAX_DELAY_NANOS
            ? 2 * last.delayNanos()
            : MIN_DELAY_NANOS;
    lastFetch.put(directory, new Fetch(nowNanos, Math.min(delay, MAX_DELAY_NANOS)));
    if (lastFetch.size() > MAX_DIRECTORIES) {
      lastFetch.remove(lastFetch.keySet().iterator().next());
    }
  }
}
