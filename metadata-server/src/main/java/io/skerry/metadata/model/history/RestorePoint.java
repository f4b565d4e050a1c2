package io.skerry.metadata.model.history;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.file.Dentry;
import java.util.List;

/// A snapshot or a file version: a generation at which some inodes remain readable (ADR 0034).
public sealed interface RestorePoint extends Row permits Snapshot, FileVersion {
  int namespace();

  /// Returns the position among the namespace's restore points. It is positive and never reused.
  long generation();

  /// Returns whether this restore point preserves the rows of an inode.
  boolean covers(long inode);

  /// Returns the secondary index entries that refer to this row.
  List<RestorePointIndex> indexRows();

  /// Returns whether a row of a covered inode can have existed at this restore point. A dentry of a
  /// newer inode cannot, so creating a file needs no history row.
  default boolean canContain(Row row) {
    return !(row instanceof Dentry entry) || covers(entry.child().value());
  }
}
