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
  private static final int MAX_KEPT = 32;

  private final Map<String, Deque<LocatedChunk>> namespaces = new ConcurrentHashMap<>();
  private final BiConsumer<String, LocatedChunk> leftovers;

  /// @param onDiscard receives surplus and expired chunks with their namespace
  SpareChunkPool(BiConsumer<String, LocatedChunk> leftovers) {
    this.leftovers = leftovers;
  }

  /// Adds chunks, which must not have been sent to a storage node.
  void keep(String namespace, Collection<LocatedChunk> unused) {
    Deque<LocatedChunk> kept = namespaces.computeIfAbsent(namespace, name -> new ArrayDeque<>());
    synchronized (kept) {
      for (LocatedChunk chunk : unused) {
        if (chunk.usable() && kept.size() < MAX_KEPT) {
          kept.add(chunk);
        } else {
          leftovers.accept(namespace, chunk);
        }
      }
    }
  }

  /// Starts a checkout for one open request.
  Taking taking(String namespace) {
    return new Taking(namespace);
  }

  private Optional<LocatedChunk> take(String namespace, long session) {
    Deque<LocatedChunk> kept = namespaces.computeIfAbsent(namespace, name -> new ArrayDeque<>());
    synchronized (kept) {
      for (LocatedChunk next = kept.poll(); next != null; next = kept.poll()) {
        if (next.session() == session && next.usable()) {
          return Optional.of(next);
        }
        leftovers.accept(namespace, next);
      }
      return Optional.empty();
    }
  }

  /// Selects a writer's first chunk. If the request is retried in a new session, the chunk is
  /// selected again, because a session can commit only its own chunks.
  final class Taking {
    private final String namespace;
    private long session;
    private Optional<LocatedChunk> spare = Optional.empty();

    private Taking(String namespace) {
      this.namespace = namespace;
    }

    /// Returns the number of chunks that the request must allocate.
    int missing(RequestId id) {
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
    void failed() {
      keep(namespace, spare.stream().toList());
    }
  }
}
