package io.skerry.client.internal.cache;

import io.skerry.client.spi.CacheInvalidationListener;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/// Applies a namespace's delegation recalls to the client's cache and to any external cache.
final class RecallHandler {
  private final String scope;
  private final MetadataCache cache;
  private final Supplier<Optional<CacheInvalidationListener>> keeper;
  private final Executor outside;

  /// @param executor runs the listener, which may block. If it rejects a task, the recall is never
  ///   acknowledged and the lease expires.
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

  /// @param acknowledge run once all caches are invalidated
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
      // The client is closing, or the recall queue is full.
    }
  }
}
