package io.skerry.hadoop;

import org.apache.hadoop.fs.BulkDelete;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;

/// The file system for Hadoop 3.4.1 and later. Older ones lack the type in its method, which breaks
/// all reflection on the class, PySpark's too; so there it leaves the scheme to its parent, which
/// is registered before it (ADR 0134).
public final class BulkDeletingFileSystem extends SkerryFileSystem {
  static final boolean USABLE = FileSystem.class.getResource("BulkDelete.class") != null;

  @Override
  public String getScheme() {
    return USABLE ? super.getScheme() : "skerry-unused";
  }

  @Override
  public BulkDelete createBulkDelete(Path path) {
    return SkerryBulkDelete.of(this, makeQualified(path));
  }
}
