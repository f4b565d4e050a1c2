package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// The sum of a pack's [PackedChunk] rows. Absent if there are none.
public record PackUsage(ChunkId pack, long bytes) implements DerivedRow {
  public static RowKey<PackUsage> key(ChunkId pack) {
    return new KeyBytes().chunk(pack).key(Table.PACK_USAGE);
  }

  @Override
  public RowKey<PackUsage> key() {
    return key(pack);
  }
}
