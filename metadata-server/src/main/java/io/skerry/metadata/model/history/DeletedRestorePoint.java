package io.skerry.metadata.model.history;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// The generation of a deleted snapshot or file version whose history rows await reclamation.
public record DeletedRestorePoint(int namespace, long generation) implements Row {
  public static RowRange<DeletedRestorePoint> all() {
    return RowRange.all(Table.DELETED_RESTORE_POINT);
  }

  public static RowRange<DeletedRestorePoint> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.DELETED_RESTORE_POINT);
  }

  @Override
  public RowKey<DeletedRestorePoint> key() {
    return new KeyBytes().int32(namespace).int64(generation).key(Table.DELETED_RESTORE_POINT);
  }
}
