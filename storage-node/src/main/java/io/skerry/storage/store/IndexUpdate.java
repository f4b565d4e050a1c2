package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// One atomic update of the chunk index and the [Ledger]. Each change sees the earlier ones. The
/// [CommitLoop] runs one update at a time, which orders deletions and relocations of a chunk.
final class IndexUpdate {
  private static final byte[] ABSENT = {};

  private final ChunkDatabase.Handles handles;
  private final Map<byte[], byte[]> chunks = new TreeMap<>(Arrays::compareUnsigned);
  private final Map<byte[], byte[]> ledger = new TreeMap<>(Arrays::compareUnsigned);

  IndexUpdate(ChunkDatabase.Handles handles) {
    this.handles = handles;
  }

  /// Adds a chunk that has no row.
  void add(StoredChunk stored) throws RocksDBException {
    link(stored);
    changeTotal(stored.key(), total -> total.plus(Ledger.Total.of(stored.chunk())));
  }

  /// Removes a chunk from its current location.
  void remove(ChunkKey key) throws RocksDBException {
    Optional<StoredChunk> stored = find(key);
    if (stored.isPresent()) {
      unlink(stored.get().location());
      changeTotal(key, total -> total.minus(Ledger.Total.of(stored.get().chunk())));
    }
    removeRow(key);
  }

  /// Removes only a chunk's row, which may be unreadable.
  void removeRow(ChunkKey key) {
    chunks.put(ChunkKeys.row(key), ABSENT);
  }

  /// Points a chunk to its copy. If the chunk was deleted meanwhile, the copy becomes garbage.
  void move(StoredChunk stored, Location copy) throws RocksDBException {
    if (find(stored.key()).filter(stored::equals).isPresent()) {
      unlink(stored.location());
      link(new StoredChunk(stored.chunk(), copy));
    } else {
      discard(copy);
    }
  }

  /// Records appended bytes that belong to no chunk.
  void discard(Location location) throws RocksDBException {
    changeUsage(location, 0);
  }

  /// Removes the rows of a deleted segment.
  void forget(long segment) throws RocksDBException {
    ledger.put(Ledger.usageKey(segment), ABSENT);
    ledger.put(Ledger.garbageKey(segment), ABSENT);
    for (int offset : Ledger.members(handles, segment).keySet()) {
      ledger.put(Ledger.memberKey(segment, offset), ABSENT);
    }
  }

  /// Changes the totals that cover this chunk.
  void changeTotal(ChunkKey chunk, UnaryOperator<Ledger.Total> change) throws RocksDBException {
    byte[] partition = Ledger.totalKey(chunk.chunk().group(), chunk.pg());
    for (byte[] key : List.of(partition, Ledger.diskTotalKey())) {
      Ledger.Total total = change.apply(Ledger.Total.decode(ledgerRow(key)));
      ledger.put(key, total.digest().count() == 0 ? ABSENT : total.encode());
    }
  }

  private void link(StoredChunk stored) throws RocksDBException {
    Location location = stored.location();
    byte[] key = ChunkKeys.row(stored.key());
    chunks.put(key, ChunkRowCodec.encode(stored));
    ledger.put(Ledger.memberKey(location.segment(), location.offset()), key);
    changeUsage(location, location.bytes());
  }

  private void unlink(Location location) throws RocksDBException {
    ledger.put(Ledger.memberKey(location.segment(), location.offset()), ABSENT);
    changeUsage(location, -location.bytes());
  }

  private void changeUsage(Location location, int liveDelta) throws RocksDBException {
    long segment = location.segment();
    var before = Ledger.Usage.decode(segment, ledgerRow(Ledger.usageKey(segment)));
    int bytes = Math.max(before.bytes(), location.end() - SegmentFormat.SEPARATOR_BYTES);
    var after = new Ledger.Usage(segment, bytes, before.liveBytes() + liveDelta);
    ledger.put(Ledger.usageKey(segment), after.encode());
    if (after.liveBytes() < bytes) {
      ledger.put(Ledger.garbageKey(segment), after.encode());
    }
  }

  private Optional<StoredChunk> find(ChunkKey chunk) throws RocksDBException {
    byte[] key = ChunkKeys.row(chunk);
    byte[] row = chunks.get(key);
    return ChunkRowCodec.tryDecode(
        key, row == null ? Ledger.orEmpty(handles.db().get(handles.chunks(), key)) : row);
  }

  private byte[] ledgerRow(byte[] key) throws RocksDBException {
    byte[] row = ledger.get(key);
    return row == null ? Ledger.orEmpty(handles.db().get(key)) : row;
  }

  /// Writes and syncs the changes.
  void commit() throws RocksDBException {
    try (WriteBatch batch = new WriteBatch();
        WriteOptions synced = new WriteOptions().setSync(true)) {
      addTo(batch, handles.chunks(), chunks);
      addTo(batch, handles.ledger(), ledger);
      handles.db().write(synced, batch);
    }
  }

  private static void addTo(WriteBatch batch, ColumnFamilyHandle family, Map<byte[], byte[]> rows)
      throws RocksDBException {
    for (Map.Entry<byte[], byte[]> row : rows.entrySet()) {
      if (row.getValue().length == 0) {
        batch.delete(family, row.getKey());
      } else {
        batch.put(family, row.getKey(), row.getValue());
      }
    }
  }
}
