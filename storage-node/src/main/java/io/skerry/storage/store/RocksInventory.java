package io.skerry.storage.store;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;

/// A RocksDB snapshot of the chunk index together with the matching totals.
record RocksInventory(ChunkDatabase database, Snapshot snapshot) implements ChunkInventory {
  private static final int PAGE_ROWS = 8_192;

  private record Partition(int pg, int group) {}

  /// Runs a query on a new snapshot and releases it.
  static <T> T withSnapshot(ChunkDatabase database, Function<? super RocksInventory, T> query) {
    var inventory = new RocksInventory(database, database.use(it -> it.db().getSnapshot()));
    try {
      return query.apply(inventory);
    } finally {
      database.release(inventory.snapshot);
    }
  }

  @Override
  public boolean hasTotals() {
    return true;
  }

  @Override
  public ChunkDigest total(int pg, int group) {
    return storedTotal(pg, group).digest();
  }

  private Ledger.Total storedTotal(int pg, int group) {
    return database.readIndex(handles -> {
      try (ReadOptions options = new ReadOptions().setSnapshot(snapshot)) {
        return Ledger.Total.decode(
            Ledger.orEmpty(handles.db().get(options, Ledger.totalKey(group, pg))));
      }
    });
  }

  /// Scans a placement group and returns the part of its total that no readable row explains.
  Ledger.Total surplus(int pg, int group) {
    Ledger.Total surplus = storedTotal(pg, group);
    Optional<ChunkId> from = Optional.of(new ChunkId(0, 0));
    while (from.isPresent()) {
      Page page = range(pg, group, from.get(), new ChunkId(-1, -1), PAGE_ROWS);
      for (ChunkRecord chunk : page.chunks()) {
        surplus = surplus.minus(Ledger.Total.of(chunk));
      }
      from = page.until();
    }
    return surplus;
  }

  @Override
  public List<Integer> placementGroups(int group) {
    return database.readIndex(handles -> Ledger.placementGroups(handles, snapshot, group));
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    byte[] row = ChunkKeys.row(key);
    return database.readIndex(handles -> {
      try (ReadOptions options = new ReadOptions()) {
        byte[] value = handles.db().get(handles.chunks(), options.setSnapshot(snapshot), row);
        return value == null
            ? Optional.empty()
            : ChunkRowCodec.tryDecode(row, value).map(StoredChunk::chunk);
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
          ChunkRowCodec.tryDecode(rows.key(), rows.value())
              .map(StoredChunk::chunk)
              .ifPresent(chunks::add);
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
