package io.skerry.metadata.model;

import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.Optional;

/// A directory whose entries may still be charged to a different quota than the directory itself
/// (ADR 0024).
///
/// @param after the last entry already scanned
public record QuotaScan(int namespace, InodeId directory, Optional<Name> after) implements Row {
  public static RowRange<QuotaScan> of(int namespace) {
    return RowRange.all(Table.QUOTA_SCAN, new KeyBytes().int32(namespace).build());
  }

  @Override
  public RowKey<QuotaScan> key() {
    return new RowKey<>(
        Table.QUOTA_SCAN, new KeyBytes().int32(namespace).int64(directory.value()).build());
  }

  public RowRange<Dentry> remainingEntries() {
    RowRange<Dentry> all = Dentry.of(namespace, directory);
    return after.map(name -> all.after(Dentry.key(namespace, directory, name))).orElse(all);
  }
}
