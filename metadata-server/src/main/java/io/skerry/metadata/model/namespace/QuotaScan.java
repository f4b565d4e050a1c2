package io.skerry.metadata.model.namespace;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// A directory whose entries may still be charged to a different quota than the directory itself
/// (ADR 0024).
///
/// @param after the last entry already scanned
public record QuotaScan(int namespace, InodeId directory, Optional<Name> after) implements Row {
  public static RowRange<QuotaScan> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.QUOTA_SCAN);
  }

  @Override
  public RowKey<QuotaScan> key() {
    return new KeyBytes().inode(namespace, directory).key(Table.QUOTA_SCAN);
  }

  public RowRange<Dentry> remainingEntries() {
    return Dentry.after(namespace, directory, after);
  }
}
