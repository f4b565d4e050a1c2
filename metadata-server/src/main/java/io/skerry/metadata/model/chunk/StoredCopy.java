package io.skerry.metadata.model.chunk;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;

/// The copy of a chunk in an external store.
///
/// @param damaged whether a worker found it missing or corrupt and could not repair it
public record StoredCopy(PackRange range, boolean damaged) {
  /// Returns the copy of a chunk that was lost before it could be uploaded. It names a pack with
  /// the chunk's own ID, which has neither a row nor an object.
  public static StoredCopy absent(int store, Chunk chunk) {
    return new StoredCopy(new PackRange(store, chunk.id(), 0, chunk.length()), true);
  }

  public int store() {
    return range.store();
  }

  public ChunkId pack() {
    return range.pack();
  }
}
