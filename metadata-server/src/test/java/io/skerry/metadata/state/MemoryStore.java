package io.skerry.metadata.state;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/// An in-memory fake of the RocksDB store. Holds the rows of one metadata group in sorted maps.
public final class MemoryStore implements StateReader {
  private final Map<Table, NavigableMap<RowKey<?>, Row>> tables = new EnumMap<>(Table.class);
  private long appliedIndex;

  public long appliedIndex() {
    return appliedIndex;
  }

  public void commit(long index, List<Change> changes) {
    for (Change change : changes) {
      switch (change) {
        case Change.Put(Row row) -> table(row.key().table()).put(row.key(), row);
        case Change.Delete(RowKey<?> key) -> table(key.table()).remove(key);
        case Change.DeleteRange(RowKey<?> key, RowKey<?> end) ->
            table(key.table()).subMap(key, end).clear();
      }
    }
    appliedIndex = index;
  }

  /// Commits puts and deletions together with the rows derived from them.
  public void commitIndexed(long index, List<Change> changes) {
    Overlay overlay = new Overlay(this);
    for (Change change : changes) {
      if (change instanceof Change.Put(Row row)) {
        overlay.put(row);
      } else {
        overlay.delete(change.key());
      }
    }
    commit(index, overlay.changes());
  }

  /// Returns an independent store with the same rows.
  public MemoryStore copy() {
    MemoryStore copy = new MemoryStore();
    tables.forEach((name, rows) -> copy.tables.put(name, new TreeMap<>(rows)));
    return copy;
  }

  private NavigableMap<RowKey<?>, Row> table(Table table) {
    return tables.computeIfAbsent(table, name -> new TreeMap<>());
  }

  /// Returns all rows in key order.
  public List<Row> rows() {
    return tables.values().stream().flatMap(table -> table.values().stream()).toList();
  }

  /// Returns all rows of one type in key order.
  @SuppressWarnings("unchecked") // all rows of a table have the same type
  public <R extends Row> List<R> all(Class<R> type) {
    for (NavigableMap<RowKey<?>, Row> table : tables.values()) {
      if (!table.isEmpty() && type.isInstance(table.firstEntry().getValue())) {
        return (List<R>) List.copyOf(table.values());
      }
    }
    return List.of();
  }

  @Override
  @SuppressWarnings("unchecked") // a RowKey<R> always maps to an R
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    return Optional.ofNullable((R) table(key.table()).get(key));
  }

  @Override
  @SuppressWarnings("unchecked")
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    List<R> found = new ArrayList<>();
    RowKey<?> from = new RowKey<>(range.table(), range.from());
    for (Map.Entry<RowKey<?>, Row> entry : table(range.table()).tailMap(from, true).entrySet()) {
      RowKey<?> key = entry.getKey();
      if (!range.contains(key.bytes()) || found.size() == limit) {
        break;
      }
      found.add((R) entry.getValue());
    }
    return found;
  }
}
