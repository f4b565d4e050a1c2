package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// Indexes a [Garbage] row by a node that has yet to delete the chunk.
public record PendingDeletion(int node, int pg, ChunkId chunk, long notBeforeMillis)
    implements DerivedRow {
  public static RowKey<PendingDeletion> key(int node, int pg, ChunkId chunk) {
    return new KeyBytes().int32(node).int32(pg).chunk(chunk).key(Table.PENDING_DELETION);
  }

  public static RowRange<PendingDeletion> of(int node) {
    return new KeyBytes().int32(node).range(Table.PENDING_DELETION);
  }

  public static RowRange<PendingDeletion> of(int node, int pg) {
    return new KeyBytes().int32(node).int32(pg).range(Table.PENDING_DELETION);
  }

  @Override
  public RowKey<PendingDeletion> key() {
    return key(node, pg, chunk);
  }
}
