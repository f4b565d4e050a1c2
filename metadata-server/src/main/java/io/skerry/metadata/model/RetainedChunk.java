package io.skerry.metadata.model;

import io.skerry.proto.types.ChunkId;

/// A chunk that nothing refers to any more but a backup. Until that ends it is a chunk like all
/// others, with no live bytes: it is repaired, moved and compared.
///
/// @param newestBackup at the time of its death; later ones know it as dead
public record RetainedChunk(long newestBackup, ChunkId chunk) implements Row {
  /// All of the group, by their death.
  public static RowRange<RetainedChunk> all() {
    return RowRange.all(Table.HELD_CHUNK, new byte[0]);
  }

  @Override
  public RowKey<RetainedChunk> key() {
    return new RowKey<>(
        Table.HELD_CHUNK,
        new KeyBytes().int64(newestBackup).int64(chunk.high()).int64(chunk.low()).done());
  }
}
