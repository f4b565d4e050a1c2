package io.skerry.metadata.model;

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
