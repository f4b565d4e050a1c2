package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;

/// A row of the chunk index. The location changes when the chunk's segment is rewritten.

record StoredChunk(ChunkRecord chunk, Location location) {
  ChunkKey key() {
    return chunk.key();
  }
}
