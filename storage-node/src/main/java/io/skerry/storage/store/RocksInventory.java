package io.skerry.storage.store;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.store.ChunkTotals.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// A RocksDB snapshot of the chunk index together with the matching totals.
record RocksInventory(
    ChunkDatabase database,
    Snapshot snapshot,
    Map<Partition, ChunkDigest> totals,
    boolean hasTotals)
    implements ChunkInventory {

  /// Runs a query on a new snapshot and releases it.
  static <T> T withSnapshot(
      ChunkDatabase database, ChunkTotals totals, Function<ChunkInventory, T> query) {
    RocksInventory inventory =
        database.use(
            handles -> {
              totals.lock();
              try {
                return new RocksInventory(
                    database, handles.db().getSnapshot(), totals.copy(), totals.isLoaded());
              } finally {
                totals.unlock();
              }
            });
    try {
      return query.apply(inventory);
    } finally {
      database.release(inventory.snapshot);
    }
  }

  @Override
  public ChunkDigest total(int pg, int group) {
    return totals.getOrDefault(new Partition(pg, group), ChunkDigest.EMPTY);
  }

  @Override
  public List<Integer> placementGroups(int group) {
    return totals.keySet().stream()
        .filter(partition -> partition.group() == group)
        .map(Partition::pg)
        .sorted()
        .toList();
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    byte[] row = ChunkKeys.row(key);
    return database.readIndex(
        handles -> {
          try (ReadOptions options = new ReadOptions()) {
            byte[] value = handles.db().get(handles.chunks(), options.setSnapshot(snapshot), row);
            return value == null ? Optional.empty() : ChunkRowCodec.tryDecode(row, value);
          }
        });
  }

  @Override
  public Page range(int pg, int group, ChunkId from, ChunkId to, int maxRows) {
    return database.readIndex(
        handles -> range(handles, new Partition(pg, group), from, to, maxRows));
  }

  private Page range(
      ChunkDatabase.Handles handles, Partition partition, ChunkId from, ChunkId to, int maxRows)
      throws RocksDBException {
    int pg = partition.pg();
    int group = partition.group();
    List<ChunkRecord> chunks = new ArrayList<>();
    // Without an upper bound, advancing past the last row would scan all tombstones that follow it.
    try (Slice end = new Slice(ChunkKeys.row(new ChunkKey(pg, to)));
        ReadOptions bounded = new ReadOptions().setSnapshot(snapshot).setIterateUpperBound(end);
        RocksIterator rows = handles.db().newIterator(handles.chunks(), bounded)) {
      rows.seek(ChunkKeys.row(new ChunkKey(pg, from)));
      for (int scanned = 0; rows.isValid(); scanned++) {
        ChunkKey key = ChunkKeys.of(rows.key());
        if (scanned == maxRows) {
          return new Page(chunks, Optional.of(key.chunk()));
        }
        if (key.chunk().group() == group) {
          ChunkRowCodec.tryDecode(rows.key(), rows.value()).ifPresent(chunks::add);
          rows.next();
        } else {
          rows.seek(ChunkKeys.row(new ChunkKey(pg, nextIdInGroup(key.chunk(), group))));
        }
      }
      rows.status();
      return new Page(chunks, Optional.empty());
    }
  }

  /// Returns the smallest ID of `group` after `chunk`, which belongs to another group. IDs sort by
  /// incarnation first.
  private static ChunkId nextIdInGroup(ChunkId chunk, int group) {
    long incarnation = chunk.incarnation() + (chunk.group() < group ? 0 : 1);
    return new ChunkId(incarnation << 16 | group, 0);
  }
}
