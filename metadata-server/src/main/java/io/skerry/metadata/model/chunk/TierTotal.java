package io.skerry.metadata.model.chunk;

import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// The sum of the [TierIndex] rows of one namespace and tier. Absent if there are none.
///
/// @param bytes total plaintext length
public record TierTotal(int namespace, Tier tier, long chunks, long bytes) implements DerivedRow {
  public static RowRange<TierTotal> all() {
    return RowRange.all(Table.TIER_TOTAL);
  }

  public static RowRange<TierTotal> of(int namespace) {
    return RowRange.inNamespace(Table.TIER_TOTAL, namespace);
  }

  /// Returns the range of the rows that this one sums.
  public RowRange<TierIndex> entries() {
    return TierIndex.of(namespace, tier);
  }

  @Override
  public RowKey<TierTotal> key() {
    return tier.key(namespace).key(Table.TIER_TOTAL);
  }
}
