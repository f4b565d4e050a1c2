package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// Indexes a [StoredCopy] by its pack.
///
/// @param bytes size of its entry in the pack
public record PackedChunk(ChunkId pack, ChunkId chunk, int bytes) implements DerivedRow {
  public static RowRange<PackedChunk> of(ChunkId pack) {
    return new KeyBytes().chunk(pack).range(Table.PACKED_CHUNK);
  }

  @Override
  public RowKey<PackedChunk> key() {
    return new KeyBytes().chunk(pack).chunk(chunk).key(Table.PACKED_CHUNK);
  }
}
