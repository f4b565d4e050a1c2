package io.skerry.metadata.state;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A view of one group's rows as of one moment. Implemented over RocksDB, over sorted maps, and by
/// {@link Overlay}.
public interface StateReader {
  <R extends Row> Optional<R> get(RowKey<R> key);

  /// The rows of several keys, in the order of the keys.
  default <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    List<Optional<R>> rows = new ArrayList<>(keys.size());
    keys.forEach(key -> rows.add(get(key)));
    return rows;
  }

  /// A directory on the way to something. Of the row only that may be used which {@link
  /// Inode#asWay()} keeps: what else changes in it does not matter to who went through.
  default Optional<Inode> way(RowKey<Inode> directory) {
    return get(directory);
  }

  /// Whether these rows are here as they were then, which counts as reading them. False if that is
  /// not known without reading them.
  default boolean unchanged(ListingDependencies listed) {
    return false;
  }

  /// The first rows of the range in key order, at most `limit`.
  <R extends Row> List<R> scan(RowRange<R> range, int limit);
}
