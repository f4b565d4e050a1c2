package io.skerry.metadata.fsck;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowRange;
import java.util.function.Consumer;

/// One way through a table, in key order.
///
/// @param pageRows rows that are read at once; fewer where they are large
/// @param row looks at the next row
/// @param end looks at what the last rows came to
record TableScan<R extends Row>(RowRange<R> range, int pageRows, Consumer<R> row, Runnable end) {
  private static final int ROWS = 1_024;

  TableScan(RowRange<R> range, Consumer<R> row, Runnable end) {
    this(range, ROWS, row, end);
  }

  TableScan(RowRange<R> range, Consumer<R> row) {
    this(range, row, () -> {});
  }
}
