package io.skerry.metadata.model.rollback;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// The end of a run of log entries that one leader produced in one term. Unlike terms and indexes,
/// timeline IDs do not repeat after the disks were rolled back.
///
/// @param id random; the current timeline's ID is the counter `TIMELINE`
/// @param lastIndex Raft index of its last entry
/// @param lastChunk the chunk counter at its end
/// @param skippedThrough the chunk counter from which the next timeline continued
/// @param endedMillis when the next timeline started
public record Timeline(
    long id, long lastIndex, long lastChunk, long skippedThrough, long endedMillis) implements Row {
  public static RowRange<Timeline> all() {
    return RowRange.all(Table.TIMELINE);
  }

  /// Returns whether this history never issued a chunk counter. If such a chunk exists, it was
  /// written before a rollback.
  public boolean isSkipped(long chunk) {
    return lastChunk < chunk && chunk <= skippedThrough;
  }

  public static RowKey<Timeline> key(long id) {
    return new KeyBytes().int64(id).key(Table.TIMELINE);
  }

  @Override
  public RowKey<Timeline> key() {
    return key(id);
  }
}
