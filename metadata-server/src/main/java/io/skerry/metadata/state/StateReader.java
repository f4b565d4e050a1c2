package io.skerry.metadata.state;

import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// A consistent view of one metadata group's rows. Implemented on RocksDB, on sorted maps and by
/// {@link Overlay}.
public interface StateReader {
  <R extends Row> Optional<R> get(RowKey<R> key);

  /// Returns the rows for `keys`, in the same order.
  default <R extends Row> List<Optional<R>> getAll(List<RowKey<R>> keys) {
    List<Optional<R>> rows = new ArrayList<>(keys.size());
    keys.forEach(key -> rows.add(get(key)));
    return rows;
  }

  /// Reads a directory for path traversal. The caller may use only the fields that {@link
  /// Inode#forTraversal()} preserves, so that changes to other fields do not invalidate its result.
  default Optional<Inode> getForTraversal(RowKey<Inode> directory) {
    return get(directory);
  }

  /// Returns whether the rows behind a listing are known to be unchanged, which counts as reading
  /// them. Returns false if that cannot be determined without reading them.
  default boolean isUnchanged(ListingDependencies listed) {
    return false;
  }

  /// Returns up to `limit` rows from the start of the range, in key order.
  <R extends Row> List<R> scan(RowRange<R> range, int limit);
}
