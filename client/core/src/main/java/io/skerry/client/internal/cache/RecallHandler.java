package io.skerry.client.internal.cache;

import io.skerry.client.spi.CacheInvalidationListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Takes back what is kept of one namespace when the service asks for it: in this client's memory,
/// and with whoever gives its answers again.
final class RecallHandler {
  private final String scope;
  private final MetadataCache cache;
  private final Supplier<Optional<CacheInvalidationListener>> keeper;
  private final Executor outside;

  /// @param outside runs what may take a moment; what it refuses is never answered, so that the
  ///   lease runs out
  RecallHandler(
      String scope,
      MetadataCache cache,
      Supplier<Optional<CacheInvalidationListener>> keeper,
      Executor outside) {
    this.scope = scope;
    this.cache = cache;
    this.keeper = keeper;
    this.outside = outside;
  }

  MetadataCache cache() {
    return cache;
  }

  /// @param forgotten is run when nobody has it any more
  void recall(List<Long> inodes, Runnable forgotten) {
    cache.recall(inodes);
    Optional<CacheInvalidationListener> other = keeper.get();
    if (other.isEmpty()) {
      forgotten.run();
      return;
    }
    try {
      outside.execute(
          () -> {
            other.get().forget(scope, inodes);
            forgotten.run();
          });
    } catch (RejectedExecutionException e) {
      // The client is being closed, or far too much is asked back at once.
    }
  }
}
