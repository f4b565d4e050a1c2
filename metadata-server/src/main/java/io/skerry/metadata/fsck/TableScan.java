package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import java.util.function.Consumer;

/// One pass over a table in key order.
///
/// @param pageRows number of rows read at once; lower for large rows
/// @param onRow called for each row
/// @param onEnd called after the last row
record TableScan<R extends Row>(
    RowRange<R> range, int pageRows, Consumer<R> onRow, Runnable onEnd) {
  private static final int DEFAULT_PAGE_ROWS = 1_024;

  TableScan(RowRange<R> range, Consumer<R> onRow, Runnable onEnd) {
    this(range, DEFAULT_PAGE_ROWS, onRow, onEnd);
  }

  TableScan(RowRange<R> range, Consumer<R> onRow) {
    this(range, onRow, () -> {});
  }
}
