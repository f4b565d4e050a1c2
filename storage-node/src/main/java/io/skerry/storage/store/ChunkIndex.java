package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Ordered scans of the chunk index (the `chunks` column family).
final class ChunkIndex {
  private ChunkIndex() {}

  /// Returns up to `max` keys greater than `last`.
  static List<ChunkKey> keysAfter(ChunkDatabase.Handles handles, ChunkKey last, int max)
      throws RocksDBException {
    List<ChunkKey> keys = new ArrayList<>();
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator rows = handles.db().newIterator(handles.chunks(), options)) {
      for (rows.seek(ChunkKeys.row(last)); rows.isValid() && keys.size() < max; rows.next()) {
        ChunkKey key = ChunkKeys.of(rows.key());
        if (!key.equals(last)) {
          keys.add(key);
        }
      }
      rows.status();
    }
    return keys;
  }

  static Optional<ChunkKey> floorKey(ChunkDatabase.Handles handles, ChunkKey end)
      throws RocksDBException {
    try (RocksIterator rows = handles.db().newIterator(handles.chunks())) {
      rows.seekForPrev(ChunkKeys.row(end));
      rows.status();
      return rows.isValid() ? Optional.of(ChunkKeys.of(rows.key())) : Optional.empty();
    }
  }
}
