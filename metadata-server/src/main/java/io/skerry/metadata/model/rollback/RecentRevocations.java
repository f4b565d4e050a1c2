package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;
import java.util.List;

/// A row that Skerry 0.1.0 wrote in the root group. Nothing uses it, and a restore drops it.
public record RecentRevocations(List<RevocationEntry> entries) implements Row {
  public RecentRevocations {
    entries = List.copyOf(entries);
  }

  @Override
  public RowKey<RecentRevocations> key() {
    return new KeyBytes().key(Table.RECENT_REVOCATIONS);
  }
}
