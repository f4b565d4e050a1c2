package io.skerry.web;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.RemovalCause;
import com.github.benmanes.caffeine.cache.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Keeps a gateway's client for each credential in use. An evicted client is closed as soon as no
/// request uses it. Thread-safe.
public final class ClientCache<T> implements AutoCloseable {
  private final Consumer<T> closer;
  private final Cache<String, Entry> entries;

  /// @param idleTimeout evicts a client for which no request has begun for this long
  public ClientCache(int capacity, Duration idleTimeout, Consumer<T> closer) {
    this.closer = closer;
    entries =
        Caffeine.newBuilder()
            .maximumSize(capacity)
            .expireAfterAccess(idleTimeout)
            .scheduler(Scheduler.systemScheduler())
            .evictionListener(this::evicted)
            .build();
  }

  private void evicted(@Nullable String key, @Nullable Entry entry, RemovalCause cause) {
    if (entry != null) {
      Thread.startVirtualThread(entry::close);
    }
  }

  /// Returns the cached client, which the caller must release by closing the entry.
  public Optional<Entry> find(String key) {
    return Optional.ofNullable(entries.getIfPresent(key)).filter(Entry::retain);
  }

  /// Like [#find], but creates a missing client.
  ///
  /// @param factory must not block
  public Entry get(String key, Supplier<T> factory) {
    while (true) {
      Entry entry = entries.get(key, _ -> new Entry(key, factory.get()));
      if (entry.retain()) {
        return entry;
      }
    }
  }

  /// Returns the number of cached clients.
  public long size() {
    return entries.estimatedSize();
  }

  /// Evicts all clients.
  @Override
  public void close() {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      entries.asMap().values().forEach(entry -> threads.execute(entry::evict));
    }
  }

  /// Counts the references to a client: one for the cache and one for each request.
  public final class Entry implements AutoCloseable {
    private final AtomicInteger references = new AtomicInteger(1);
    private final String key;
    private final T client;

    private Entry(String key, T client) {
      this.key = key;
      this.client = client;
    }

    public T client() {
      return client;
    }

    /// Returns false if the client is already closed.
    private boolean retain() {
      return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0;
    }

    /// Drops the client from the cache, for example after the cluster has refused it.
    public void evict() {
      if (entries.asMap().remove(key, this)) {
        close();
      }
    }

    /// Releases one reference.
    @Override
    public void close() {
      if (references.decrementAndGet() == 0) {
        try {
          closer.accept(client);
        } catch (RejectedExecutionException e) {
          // The gateway's client, whose threads this one shares, has closed. The sessions expire.
        }
      }
    }
  }
}
