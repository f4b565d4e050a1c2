package io.skerry.client.internal.cache;

import io.skerry.client.internal.cache.Principal.AnswerKey;
import io.skerry.proto.rpc.FileRef;
import io.skerry.proto.rpc.ListRequest;
import io.skerry.proto.types.Name;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/// Sees who looks at one name of a directory after the other without having listed it, as `git
/// status` and `make` do. From far away a listing answers for all of them in the time of one.
final class SequentialLookupDetector {
  /// The first so many entries are listed, some 100 kB.
  private static final int ENTRIES = 1_000;

  private static final long RUN_NANOS = TimeUnit.SECONDS.toNanos(2);

  /// Before a directory is listed again: the last time has not helped, or not for long.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private static final int MAX_DIRECTORIES = 1_024;

  private final Map<AnswerKey, Seen> seen = new LinkedHashMap<>(16, 0.75f, true);

  /// @param name that was found; empty if the directory was listed
  private record Seen(long nanos, Optional<Name> name) {}

  /// The service has found a file at rest under this name.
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

  /// What to ask for in place of a name that is not known, if it follows another one.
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
