package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.chunk.DerivedRow;
import io.skerry.metadata.model.chunk.ErasureIndex;
import io.skerry.metadata.model.chunk.MemberBacklog;
import io.skerry.metadata.model.chunk.PackUsage;
import io.skerry.metadata.model.chunk.PackedChunk;
import io.skerry.metadata.model.chunk.PendingDeletion;
import io.skerry.metadata.model.chunk.PlacedChunk;
import io.skerry.metadata.model.chunk.PlacementGroupTotal;
import io.skerry.metadata.model.chunk.ShareIndex;
import io.skerry.metadata.model.chunk.TierIndex;
import io.skerry.metadata.model.chunk.TierTotal;
import io.skerry.metadata.state.DerivedRows;
import java.util.List;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/// Checks that the [DerivedRow]s are exactly those that follow from their sources.
final class IndexChecks {
  private final CountReconciler reconciler;

  IndexChecks(CountReconciler reconciler) {
    this.reconciler = reconciler;
  }

  List<TableScan<?>> passes() {
    return Stream.concat(
            Stream.of(Table.INODE, Table.CHUNK, Table.GARBAGE, Table.MISSING_REPLICA),
            Stream.of(Table.values()).filter(Table::isDerived))
        .<TableScan<?>>map(table -> new TableScan<Row>(RowRange.all(table), this::check))
        .toList();
  }

  private void check(Row row) {
    DerivedRows.of(row).forEach(expected -> count(expected, reconciler::addActual));
    if (row instanceof DerivedRow stored) {
      count(stored, reconciler::addRecorded);
    }
  }

  /// Index entries are compared by the sum of their hashes, which needs no random reads.
  private static void count(DerivedRow row, ObjLongConsumer<CheckedCount.Key> sum) {
    long hash = 2L * row.hashCode() + 1;
    switch (row) {
      case PlacedChunk it -> sum.accept(CheckedCount.INDEX_ENTRIES.of(it.id()), hash);
      case PendingDeletion it -> sum.accept(CheckedCount.INDEX_ENTRIES.of(it.chunk()), hash);
      case ErasureIndex it -> sum.accept(CheckedCount.INDEX_ENTRIES.of(it.chunk()), hash);
      case TierIndex it -> sum.accept(CheckedCount.INDEX_ENTRIES.of(it.chunk()), hash);
      case PackedChunk it -> sum.accept(CheckedCount.INDEX_ENTRIES.of(it.chunk()), hash);
      case TierTotal it -> {
        sum.accept(CheckedCount.TIER_CHUNKS.of(it.namespace(), it.tier().hashCode()), it.chunks());
        sum.accept(CheckedCount.TIER_BYTES.of(it.namespace(), it.tier().hashCode()), it.bytes());
      }
      case ShareIndex it ->
          sum.accept(
              CheckedCount.SHARE_INDEX.of(it.namespace(), 0),
              (2L * it.key().hashCode() + 1) * (it.count() + (it.writable() << Integer.SIZE)));
      case PackUsage it -> sum.accept(CheckedCount.PACK_BYTES.of(it.pack()), it.bytes());
      case PlacementGroupTotal it -> {
        sum.accept(CheckedCount.PLACED_CHUNKS.of(it.pg(), 0), it.chunks());
        sum.accept(CheckedCount.PLACED_BYTES.of(it.pg(), 0), it.bytes());
        sum.accept(CheckedCount.DIGEST.of(it.pg(), 0), it.digest().low());
      }
      case MemberBacklog it -> {
        sum.accept(CheckedCount.MISSING_REPLICAS.of(it.pg(), it.node()), it.missing());
        sum.accept(CheckedCount.CORRUPT_REPLICAS.of(it.pg(), it.node()), it.corrupt());
        sum.accept(CheckedCount.PENDING_DELETIONS.of(it.pg(), it.node()), it.deletions());
      }
    }
  }
}
