package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;

/// A row write or deletion. All metadata mutations are expressed as changes.
public sealed interface Change {
  RowKey<?> key();

  /// Inserts or replaces a row.
  record Put(Row row) implements Change {
    @Override
    public RowKey<?> key() {
      return row.key();
    }
  }

  /// Deletes a row if it exists.
  record Delete(RowKey<?> key) implements Change {}

  /// Deletes the rows of one table from `key` (inclusive) to `end` (exclusive). Valid only for
  /// tables that are read by scans and never by point lookups.
  record DeleteRange(RowKey<?> key, RowKey<?> end) implements Change {}
}
