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
  private final Supplier<Optional<CacheInvalidationListener>> listener;
  private final Executor executor;

  /// @param executor runs the listener, which may block. If it rejects a task, the recall is never
  ///   acknowledged and the lease expires.
  RecallHandler(
      String scope,
      MetadataCache cache,
      Supplier<Optional<CacheInvalidationListener>> listener,
      Executor executor) {
    this.scope = scope;
    this.cache = cache;
    this.listener = listener;
    this.executor = executor;
  }

  MetadataCache cache() {
    return cache;
  }

  /// @param acknowledge run once all caches are invalidated
  void recall(List<Long> inodes, Runnable acknowledge) {
    cache.recall(inodes);
    Optional<CacheInvalidationListener> current = listener.get();
    if (current.isEmpty()) {
      acknowledge.run();
      return;
    }
    try {
      executor.execute(() -> {
        current.get().invalidate(scope, inodes);
        acknowledge.run();
      });
    } catch (RejectedExecutionException e) {
      // The client is closing, or the recall queue is full.
    }
  }
}
