package io.skerry.storage.chunk;

import io.skerry.proto.types.ChunkId;

/// Where a chunk is kept on a node: its placement group and its id.
public record ChunkKey(int pg, ChunkId chunk) implements Comparable<ChunkKey> {
  /// Before every chunk that there can be.
  public static final ChunkKey BEFORE_ALL = new ChunkKey(0, new ChunkId(0, 0));

  /// As they lie on a disk.
  @Override
  public int compareTo(ChunkKey other) {
    return pg != other.pg ? Integer.compareUnsigned(pg, other.pg) : chunk.compareTo(other.chunk);
  }

  @Override
  public String toString() {
    return "pg " + pg + " chunk " + chunk;
  }
}
