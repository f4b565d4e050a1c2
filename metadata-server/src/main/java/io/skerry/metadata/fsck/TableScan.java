package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import java.util.function.Consumer;

/// One pass over a table in key order.
///
/// @param pageRows number of rows read at once; lower for large rows
/// @param onRow called for each row
/// @param onEnd called after the last row
record TableScan<R extends Row>(RowRange<R> range, int pageRows, Consumer<R> row, Runnable end) {
  private static final int ROWS = 1_024;

  TableScan(RowRange<R> range, Consumer<R> row, Runnable end) {
    this(range, ROWS, row, end);
  }

  TableScan(RowRange<R> range, Consumer<R> row) {
    this(range, row, () -> {});
  }
}
