package io.skerry.client.internal.cache;

import io.skerry.client.internal.cache.Principal.CacheKey;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.types.Name;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Detects consecutive lookups in a directory that was not listed, as `git status` and `make`
/// issue. One listing satisfies them all in a single round trip.
final class SequentialLookupDetector {
  /// Lookups within one window that justify a listing if latency is low. A full page costs about as
  /// much as a hundred lookups, which this rate reaches before the entries expire.
  static final int LOW_LATENCY_LOOKUPS = 16;

  /// Number of entries to list, about 100 kB.
  private static final int ENTRIES = 1_000;

  private static final long WINDOW_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Minimum interval between listings of a directory; a repeat means that the last one helped
  /// little.
  private static final long RELIST_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_DIRECTORIES = 1_024;

  private final Map<CacheKey, Access> lastAccess = new LinkedHashMap<>(16, 0.75f, true);

  /// @param nanos the start of the window, or the time of the listing
  /// @param lookups the number of lookups in the window, without immediate repetitions
  /// @param name the name looked up last; empty if the directory was listed
  private record Access(long nanos, int lookups, Optional<Name> name) {}

  /// Records a successful lookup for which a delegation was granted.
  synchronized void recordLookup(Principal principal, FileRef file, long nowNanos) {
    CacheKey directory = principal.key(CacheKeys.parent(file));
    Access last = lastAccess.get(directory);
    Optional<Name> name = Optional.of(CacheKeys.name(file));
    if (last == null
        || nowNanos - last.nanos()
            >= (last.name().isPresent() ? WINDOW_NANOS : RELIST_INTERVAL_NANOS)) {
      lastAccess.put(directory, new Access(nowNanos, 1, name));
    } else if (last.name().isPresent() && !last.name().equals(name)) {
      lastAccess.put(directory, new Access(last.nanos(), last.lookups() + 1, name));
    }
    if (lastAccess.size() > MAX_DIRECTORIES) {
      lastAccess.remove(lastAccess.keySet().iterator().next());
    }
  }

  /// Returns a listing to send instead of a lookup, if enough siblings were looked up just before.
  synchronized Optional<ListRequest> suggestListing(
      Principal principal, FileRef file, boolean highLatency, long nowNanos) {
    CacheKey directory = principal.key(CacheKeys.parent(file));
    Access last = lastAccess.get(directory);
    if (last == null
        || nowNanos - last.nanos() >= WINDOW_NANOS
        || (!highLatency && last.lookups() < LOW_LATENCY_LOOKUPS)
        || last.name().filter(name -> !name.equals(CacheKeys.name(file))).isEmpty()) {
      return Optional.empty();
    }
    lastAccess.put(directory, new Access(nowNanos, 0, Optional.empty()));
    FileRef followed = CacheKeys.parent(file).toBuilder().setFollow(true).build();
    return Optional.of(
        ListRequest.newBuilder()
            .setDirectory(followed)
            .setLimit(ENTRIES)
            .setSpeculative(true)
            .build());
  }
}
