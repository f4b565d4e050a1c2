package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.Table;

/// The end of a run of log entries that one leader produced in one term. Unlike terms and indexes,
/// timeline IDs do not repeat after the disks were rolled back.
///
/// @param id random; the current timeline's ID is the counter `TIMELINE`
/// @param lastIndex Raft index of its last entry
public record Timeline(long id, long lastIndex) implements Row {
  public static RowKey<Timeline> key(long id) {
    return new KeyBytes().int64(id).key(Table.TIMELINE);
  }

  @Override
  public RowKey<Timeline> key() {
    return key(id);
  }
}
