package io.skerry.metadata.model.feed;

import io.skerry.metadata.model.KeyBytes;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;

/// The end of a run of change feed events that one server process produced. Like a PostgreSQL
/// timeline, it distinguishes events that reuse sequence numbers after the disks were rolled back.
///
/// @param id random; the current timeline's ID is the counter `FEED_TIMELINE`
/// @param last sequence number of its last event
public record FeedTimeline(int namespace, long id, long last) implements Row {
  public static RowKey<FeedTimeline> key(int namespace, long id) {
    return new KeyBytes().int32(namespace).int64(id).key(Table.FEED_TIMELINE);
  }

  public static RowRange<FeedTimeline> of(int namespace) {
    return new KeyBytes().int32(namespace).range(Table.FEED_TIMELINE);
  }

  @Override
  public RowKey<FeedTimeline> key() {
    return key(namespace, id);
  }
}
