package io.skerry.metadata.rules.chunk;

import io.skerry.metadata.model.chunk.Chunk;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.store.Pack;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;
import java.util.List;

/// Availability checks for the copies of chunks in external stores.
public final class StoredCopies {
  private StoredCopies() {}

  /// Returns whether the chunk has an intact copy in a pack that is not under suspicion.
  public static boolean hasSoundCopy(StateReader state, Chunk chunk) {
    return chunk.intactCopies().stream().anyMatch(range -> isSound(state, range));
  }

  /// Returns whether the pack of an intact copy is not under suspicion.
  public static boolean isSound(StateReader state, PackRange range) {
    return state
        .get(Pack.key(range.pack()))
        .filter(pack -> pack.isInUse() && pack.state() != Pack.State.SUSPECT)
        .isPresent();
  }

  /// Returns the chunks that have a copy in a pack.
  public static List<Chunk> chunksIn(StateReader state, ChunkId pack) {
    return state.scanAll(PackedChunk.of(pack)).stream()
        .map(entry -> state.get(Chunk.key(entry.chunk())).orElseThrow())
        .toList();
  }
}
