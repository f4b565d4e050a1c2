package io.skerry.client.internal.content;

import io.skerry.client.internal.layout.LocatedChunk;
import io.skerry.proto.rpc.RequestId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

/// Reuses chunks that were allocated but never written. Otherwise every empty file would leave a
/// garbage chunk for storage nodes to delete. Thread-safe.
public final class SpareChunkPool {
  /// Per namespace.
  private static final int MAX_POOLED = 32;

  private final Map<String, Deque<LocatedChunk>> namespaces = new ConcurrentHashMap<>();
  private final BiConsumer<String, LocatedChunk> onDiscard;

  /// @param onDiscard receives surplus and expired chunks with their namespace
  SpareChunkPool(BiConsumer<String, LocatedChunk> onDiscard) {
    this.onDiscard = onDiscard;
  }

  /// Adds chunks, which must not have been sent to a storage node.
  void addAll(String namespace, Collection<LocatedChunk> unused) {
    Deque<LocatedChunk> pool = namespaces.computeIfAbsent(namespace, name -> new ArrayDeque<>());
    synchronized (pool) {
      for (LocatedChunk chunk : unused) {
        if (chunk.isUsable() && pool.size() < MAX_POOLED) {
          pool.add(chunk);
        } else {
          onDiscard.accept(namespace, chunk);
        }
      }
    }
  }

  /// Starts a checkout for one open request.
  Checkout checkout(String namespace) {
    return new Checkout(namespace);
  }

  private Optional<LocatedChunk> take(String namespace, long session) {
    Deque<LocatedChunk> pool = namespaces.computeIfAbsent(namespace, name -> new ArrayDeque<>());
    synchronized (pool) {
      for (LocatedChunk next = pool.poll(); next != null; next = pool.poll()) {
        if (next.session() == session && next.isUsable()) {
          return Optional.of(next);
        }
        onDiscard.accept(namespace, next);
      }
      return Optional.empty();
    }
  }

  /// Selects a writer's first chunk. If the request is retried in a new session, the chunk is
  /// selected again, because a session can commit only its own chunks.
  final class Checkout {
    private final String namespace;
    private long session;
    private Optional<LocatedChunk> spare = Optional.empty();

    private Checkout(String namespace) {
      this.namespace = namespace;
    }

    /// Returns the number of chunks that the request must allocate.
    int chunksToAllocate(RequestId id) {
      if (session != id.getSession()) {
        session = id.getSession();
        spare = take(namespace, session);
      }
      return spare.isPresent() ? 0 : 1;
    }

    /// Returns the session of the last attempt.
    long session() {
      return session;
    }

    /// Returns the granted chunks plus the spare one, if any.
    List<LocatedChunk> with(List<LocatedChunk> granted) {
      List<LocatedChunk> all = new ArrayList<>(granted);
      spare.ifPresent(all::add);
      return all;
    }

    /// Returns the spare chunk to the pool after a failed request.
    void cancel() {
      addAll(namespace, spare.stream().toList());
    }
  }
}
