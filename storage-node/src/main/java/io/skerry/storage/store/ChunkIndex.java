package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Ordered scans of the chunk index (the `chunks` column family).
final class ChunkIndex {
  /// Bounds the search for the next bulk chunk, because a writer is waiting.
  private static final int MAX_ROWS = 100_000;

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

  /// Returns the first chunk after an absent key that is in the column family for new files,
  /// scanning at most `MAX_ROWS` rows.
  static Optional<ChunkKey> nextBulkChunk(ChunkDatabase.Handles handles, ChunkKey absent)
      throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setFillCache(false);
        RocksIterator rows = handles.db().newIterator(handles.chunks(), options)) {
      OptionalInt family = OptionalInt.of(handles.bulk().forNewFile().number());
      int scanned = 0;
      for (rows.seek(ChunkKeys.row(absent)); rows.isValid() && scanned < MAX_ROWS; rows.next()) {
        Optional<ChunkRecord> chunk = ChunkRowCodec.tryDecode(rows.key(), rows.value());
        if (chunk.filter(it -> it.family().equals(family)).isPresent()) {
          return chunk.map(ChunkRecord::key);
        }
        scanned++;
      }
      rows.status();
      return Optional.empty();
    }
  }
}
