package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.proto.types.ChunkId;

/// Indexes a live [Chunk] by its namespace, its [Tier] and its age, oldest first. Inline chunks and
/// shards are not listed.
///
/// @param length plaintext length in bytes
public record TierIndex(int namespace, Tier tier, long committedAtMillis, ChunkId chunk, int length)
    implements DerivedRow {
  public static RowRange<TierIndex> of(int namespace, Tier tier) {
    return tier.key(namespace).range(Table.TIER_INDEX);
  }

  @Override
  public RowKey<TierIndex> key() {
    return tier.key(namespace).int64(committedAtMillis).chunk(chunk).key(Table.TIER_INDEX);
  }
}
