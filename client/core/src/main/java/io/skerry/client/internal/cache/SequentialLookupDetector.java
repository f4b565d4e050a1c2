package io.skerry.client.internal.cache;

import io.skerry.client.internal.cache.Principal.AnswerKey;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.types.Name;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Detects consecutive lookups in a directory that was not listed, as `git status` and `make`
/// issue. On a high-latency link, one listing satisfies them all in a single round trip.
final class SequentialLookupDetector {
  /// Number of entries to list, about 100 kB.
  private static final int ENTRIES = 1_000;

  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Minimum interval between listings of a directory; a repeat means that the last one helped
  /// little.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_DIRECTORIES = 1_024;

  private final Map<AnswerKey, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);

  /// @param name the name looked up; empty if the directory was listed
  private record Seen(long nanos, Optional<Name> name) {}

  /// Records a successful lookup for which a delegation was granted.
  synchronized void found(Principal principal, FileRef file, long nowNanos) {
    AnswerKey directory = principal.key(CacheKeys.directory(file));
    Seen last = seen.get(directory);
    if (last == null || last.name().isPresent() || nowNanos - last.nanos() >= PAUSE_NANOS) {
      seen.put(directory, new Seen(nowNanos, Optional.of(CacheKeys.name(file))));
    }
    if (seen.size() > MAX_DIRECTORIES) {
      seen.remove(seen.keySet().iterator().next());
    }
  }

  /// Returns a listing to send instead of a lookup, if a sibling was looked up just before.
  synchronized Optional<ListRequest> instead(Principal principal, FileRef file, long nowNanos) {
    AnswerKey directory = principal.key(CacheKeys.directory(file));
    Seen last = seen.get(directory);
    if (last == null
        || nowNanos - last.nanos() >= RUN_NANOS
        || last.name().filter(name -> !name.equals(CacheKeys.name(file))).isEmpty()) {
      return Optional.empty();
    }
    seen.put(directory, new Seen(nowNanos, Optional.empty()));
    FileRef followed = CacheKeys.directory(file).toBuilder().setFollow(true).build();
    return Optional.of(ListRequest.newBuilder().setDirectory(followed).setLimit(ENTRIES).build());
  }
}
