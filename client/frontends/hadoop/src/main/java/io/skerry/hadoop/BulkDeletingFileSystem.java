package io.skerry.hadoop;

import org.apache.hadoop.fs.BulkDelete;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/// Adds bulk delete for Hadoop 3.4.1 and later. Older versions lack the `BulkDelete` type, which
/// breaks all reflection on this class, including PySpark's. On those versions it reports a dummy
/// scheme, leaving `skerry` to its superclass, which is registered first (ADR 0031).
public final class BulkDeletingFileSystem extends SkerryFileSystem {
  static final boolean SUPPORTED = FileSystem.class.getResource("BulkDelete.class") != null;

  @Override
  public String getScheme() {
    return SUPPORTED ? super.getScheme() : "skerry-unused";
  }

  @Override
  public BulkDelete createBulkDelete(Path path) {
    return SkerryBulkDelete.of(this, makeQualified(path));
  }
}
