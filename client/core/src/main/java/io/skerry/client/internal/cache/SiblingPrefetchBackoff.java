package io.skerry.client.internal.cache;

import io.skerry.client.internal.cache.Principal.AnswerKey;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Exponential backoff for fetching a directory's name set. Each fetch costs the server a listing,
/// and a recall when another client creates an entry there.
final class SiblingPrefetchBackoff {
  private static final long MIN_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(30);
  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final int MAX_DIRECTORIES = 1_024;

  private final Map<AnswerKey, Asked> asked = new LinkedHashMap<>(16, 0.75f, true);

  private record Asked(long nanos, long pauseNanos) {}

  synchronized boolean due(AnswerKey directory, long nowNanos) {
    Asked last = asked.get(directory);
    return last == null || nowNanos - last.nanos() >= last.pauseNanos();
  }

  /// Records that a failed lookup made the server list the directory.
  synchronized void listed(AnswerKey directory, long nowNanos) {
    Asked last = asked.get(directory);
    long pause =
        last != null && nowNanos - last.nanos() < 2 * MAX_PAUSE_NANOS
            ? 2 * last.pauseNanos()
            : MIN_PAUSE_NANOS;
    asked.put(directory, new Asked(nowNanos, Math.min(pause, MAX_PAUSE_NANOS)));
    if (asked.size() > MAX_DIRECTORIES) {
      asked.remove(asked.keySet().iterator().next());
    }
  }
}
