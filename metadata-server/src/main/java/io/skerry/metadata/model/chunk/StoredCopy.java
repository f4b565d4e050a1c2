package io.skerry.metadata.model.chunk;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.PackRange;

/// The copy of a chunk in an external store.
///
/// @param damaged whether a worker found it missing or corrupt and could not repair it
public record StoredCopy(PackRange range, boolean damaged) {
  public int store() {
    return range.store();
  }

  public ChunkId pack() {
    return range.pack();
  }
}
