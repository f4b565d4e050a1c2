package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkId;

/// Identifies a chunk on a node by placement group and chunk ID.
public record ChunkKey(int pg, ChunkId chunk) implements Comparable<ChunkKey> {
  /// Sorts before every valid key.
  public static final ChunkKey BEFORE_ALL = new ChunkKey(0, new ChunkId(0, 0));

  /// Compares in on-disk key order.
  @Override
  public int compareTo(ChunkKey other) {
    return pg != other.pg ? Integer.compareUnsigned(pg, other.pg) : chunk.compareTo(other.chunk);
  }

  @Override
  public String toString() {
    return "pg " + pg + " chunk " + chunk;
  }
}
