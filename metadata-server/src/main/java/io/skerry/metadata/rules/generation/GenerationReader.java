package io.skerry.metadata.rules.generation;

import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.state.StateReader;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// Reads a namespace as it was at a restore point, with live inode IDs. Inodes that the restore
/// point does not cover are absent, as are all inodes once it is deleted. Tables without history,
/// such as chunks, keys and ACLs, are read live. An inode's `fileKey` and `quota` may refer to rows
/// that no longer exist. Not thread-safe.
public final class GenerationReader implements StateReader {
  private static final int INODE_KEY_BYTES = Integer.BYTES + Long.BYTES;

  private final StateReader live;
  private final Optional<RestorePoint> point;

  public GenerationReader(StateReader live, int namespace, long generation) {
    this.live = live;
    this.point = RestorePointLookup.find(live, namespace, generation);
  }

  /// @param point a restore point that exists in `live`
  public GenerationReader(StateReader live, RestorePoint point) {
    this.live = live;
    this.point = Optional.of(point);
  }

  @Override
  @SuppressWarnings("unchecked") // the history of a RowKey<R> consists of rows of type R
  public <R extends Row> Optional<R> get(RowKey<R> key) {
    if (!key.table().hasHistory()) {
      return live.get(key);
    }
    if (!covers(key)) {
      return Optional.empty();
    }
    RestorePoint at = point.orElseThrow();
    return firstRow(live, key, at.generation())
        .map(row -> (Optional<R>) row.value())
        .orElseGet(() -> live.get(key))
        .filter(at::canContain);
  }

  /// A range in a table with history may span inodes, but must start at a covered one. The time is
  /// linear in the rows returned plus those added among them since; the extra memory is constant.
  @Override
  public <R extends Row> List<R> scan(RowRange<R> range, int limit) {
    if (!range.table().hasHistory()) {
      return live.scan(range, limit);
    }
    if (point.isEmpty()) {
      return List.of();
    }
    int wanted = limit;
    Predicate<RowKey<?>> inBounds = this::covers;
    if (range.prefix().length == INODE_KEY_BYTES) {
      // The inode tells where the rows end, which avoids skipping those appended since.
      Optional<Inode> owner = get(new RowKey<Inode>(Table.INODE, range.prefix()));
      if (owner.isEmpty()) {
        return List.of();
      }
      Inode inode = owner.get();
      if (range.table() == Table.DENTRY) {
        wanted = (int) Math.min(limit, inode.children());
      } else if (range.table() == Table.EXTENT) {
        RowKey<Extent> end = Extent.key(inode.namespace(), inode.id(), inode.size());
        inBounds = key -> key.compareTo(end) < 0;
      }
    }
    return new GenerationScan<>(live, point.get(), range, wanted).takeWhile(inBounds);
  }

  private boolean covers(RowKey<?> key) {
    return point.isPresent()
        && point.get().namespace() == HistoryRow.namespaceOf(key)
        && point.get().covers(HistoryRow.inodeOf(key));
  }

  /// Returns a key's first history row at or after a generation.
  public static Optional<HistoryRow> firstRow(StateReader state, RowKey<?> key, long generation) {
    return state.scan(HistoryRow.from(key, generation), 1).stream().findFirst();
  }
}
