package io.skerry.metadata.group;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.model.Table;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Records the last log entry that changed each table of a replica. Thread-safe.
final class TableChanges {
  private final Set<Table> watched;
  private final Map<Table, Long> changedAt = new EnumMap<>(Table.class);

  /// The last entry that changed a watched table. Every request asks for it.
  private long watchedChangedAt = -1;

  /// All entries after this index, up to [#last], were recorded. An installed snapshot or a Raft
  /// configuration entry leaves a gap.
  private long first = -1;

  private long last = -1;

  TableChanges(Set<Table> watched) {
    this.watched = watched;
  }

  /// Must be called before the changes reach the store.
  synchronized void add(long index, List<EncodedChange> changes) {
    first = last == index - 1 ? first : index - 1;
    last = index;
    for (EncodedChange change : changes) {
      changedAt.put(change.table(), index);
      watchedChangedAt = watched.contains(change.table()) ? index : watchedChangedAt;
    }
  }

  /// Returns whether the watched tables are known to have the same rows at both log indexes.
  synchronized boolean isUnchanged(long index, long otherIndex) {
    return precedes(watchedChangedAt, index, otherIndex);
  }

  /// Returns whether a table is known to have the same rows at both log indexes.
  synchronized boolean isUnchanged(Table table, long index, long otherIndex) {
    return precedes(changedAt.getOrDefault(table, first), index, otherIndex);
  }

  private boolean precedes(long change, long index, long otherIndex) {
    return Math.max(first, change) <= Math.min(index, otherIndex)
        && Math.max(index, otherIndex) <= last;
  }
}
