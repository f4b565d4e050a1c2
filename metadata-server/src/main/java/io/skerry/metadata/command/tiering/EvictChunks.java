package io.skerry.metadata.command.tiering;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.namespace.Namespace;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.rules.chunk.ErasureCodedChunks;
import io.skerry.metadata.rules.chunk.StoredCopies;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import java.util.List;
import java.util.Optional;

/// Turns the replicas and shards of a pack's due chunks into garbage. A worker must have just found
/// the pack unchanged (P6). Outcome: the number of chunks evicted.
public record EvictChunks(long nowMillis, ChunkId pack) implements Command {
  /// Returns whether a chunk is old enough, has a sound copy in its namespace's store, and has
  /// replicas or shards that no backup needs.
  public static boolean isDue(StateReader state, Chunk chunk, long nowMillis) {
    Optional<Namespace> namespace = state.get(Namespace.key(chunk.namespace()));
    return chunk.liveBytes() > 0
        && !chunk.isExternal()
        && namespace.filter(it -> !StoredCopies.belongsOnNodes(it, chunk, nowMillis)).isPresent()
        && namespace
            .flatMap(Namespace::tiering)
            .flatMap(it -> chunk.copyIn(it.store()))
            .filter(copy -> !copy.damaged() && StoredCopies.isSound(state, copy.range()))
            .flatMap(copy -> state.get(Pack.key(copy.pack())))
            .filter(it -> !StoredCopies.pins(state).needsReplicas(chunk.id(), it))
            .isPresent();
  }

  @Override
  public Outcome execute(Overlay state) {
    Optional<Pack> row =
        state.get(Pack.key(pack)).filter(it -> StoredCopies.isTieringStore(state, it));
    List<Chunk> due =
        row.stream()
            .flatMap(it -> StoredCopies.chunksIn(state, pack).stream())
            .filter(chunk -> isDue(state, chunk, nowMillis))
            .toList();
    for (Chunk chunk : due) {
      if (chunk.shardSet().isPresent()) {
        state.add(Counter.Kind.ERASURE_CODED_BYTES, chunk.namespace(), -chunk.length());
      }
      StoredCopies.update(state, chunk, chunk.asExternal());
      ErasureCodedChunks.discard(state, chunk, nowMillis + state.leases().ttlMillis());
    }
    return Outcome.done((long) due.size());
  }
}
