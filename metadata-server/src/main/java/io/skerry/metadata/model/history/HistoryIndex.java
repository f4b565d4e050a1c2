package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.Arrays;

/// Indexes a [HistoryRow] by generation, then table and key.
///
/// Everything that differs between snapshots `a` and `b` is indexed in the generations `[a, b)`,
/// except for inodes created after `a` and the dentries that name them. Reclamation moves entries
/// from a deleted generation to a lower one.
public record HistoryIndex(RowKey<?> original, long generation) implements Row {
  /// Returns the range of the entries of one generation.
  public static RowRange<HistoryIndex> of(int namespace, long generation) {
    return new KeyBytes().int32(namespace).int64(generation).range(Table.HISTORY_INDEX);
  }

  /// Returns the range of a namespace's entries at or after a generation.
  public static RowRange<HistoryIndex> from(int namespace, long generation) {
    return new RowRange<>(
        Table.HISTORY_INDEX,
        new KeyBytes().int32(namespace).build(),
        of(namespace, generation).prefix());
  }

  @Override
  public RowKey<HistoryIndex> key() {
    byte[] bytes = original.bytes();
    return new KeyBytes(bytes.length + 1 + Long.BYTES)
        .int32(HistoryRow.namespaceOf(original))
        .int64(generation)
        .int8(original.table().number())
        .raw(Arrays.copyOfRange(bytes, Integer.BYTES, bytes.length))
        .key(Table.HISTORY_INDEX);
  }

  public RowKey<HistoryRow> historyKey() {
    return HistoryRow.key(original, generation);
  }
}
