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

/// Chunks that writers were given and did not need: files that stayed empty, and what was allocated
/// ahead. The next writer begins with one of them. Without this every empty file leaves garbage,
/// which the service asks storage nodes to delete. Safe from any thread.
public final class SpareChunkPool {
  /// For each namespace.
  private static final int MAX_KEPT = 32;

  private final Map<String, Deque<LocatedChunk>> namespaces = new ConcurrentHashMap<>();
  private final BiConsumer<String, LocatedChunk> leftovers;

  /// @param leftovers takes those that are not kept, or no longer, with their namespace
  SpareChunkPool(BiConsumer<String, LocatedChunk> leftovers) {
    this.leftovers = leftovers;
  }

  /// Keeps chunks that no storage node has heard of.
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

  /// What a request for a writer takes along.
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

  /// The chunk that one writer begins with. Its request may be made again for another session, in
  /// which only chunks of that session can be committed.
  final class Taking {
    private final String namespace;
    private long session;
    private Optional<LocatedChunk> spare = Optional.empty();

    private Taking(String namespace) {
      this.namespace = namespace;
    }

    /// How many chunks this request must ask for.
    int missing(RequestId id) {
      if (session != id.getSession()) {
        session = id.getSession();
        spare = take(namespace, session);
      }
      return spare.isPresent() ? 0 : 1;
    }

    /// The session of the request that was answered.
    long session() {
      return session;
    }

    /// What was there and what the answer brings.
    List<LocatedChunk> with(List<LocatedChunk> granted) {
      List<LocatedChunk> all = new ArrayList<>(granted);
      spare.ifPresent(all::add);
      return all;
    }

    /// The request was refused.
    void failed() {
      keep(namespace, spare.stream().toList());
    }
  }
}
