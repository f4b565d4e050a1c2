package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/// One of the {@link BulkFamilies}: a column family that stores each chunk as its own SST file.
final class BulkFamily {
  private final RocksDB db;
  private final int number;
  private final ColumnFamilyHandle handle;
  private volatile Size cachedSize = new Size(-1, 0, 0);

  /// @param version the RocksDB super version at which the size was measured
  record Size(long version, int files, long bytes) {}

  BulkFamily(RocksDB db, int number, ColumnFamilyHandle handle) {
    this.db = db;
    this.number = number;
    this.handle = handle;
  }

  int number() {
    return number;
  }

  ColumnFamilyHandle handle() {
    return handle;
  }

  /// Returns the file count and size, recomputing them only if the files have changed.
  Size size() throws RocksDBException {
    long version = db.getLongProperty(handle, "rocksdb.current-super-version-number");
    Size size = cachedSize;
    if (size.version() != version) {
      int files = 0;
      for (int level = db.numberLevels(handle) - 1; level >= 0; level--) {
        files += Integer.parseInt(db.getProperty(handle, "rocksdb.num-files-at-level" + level));
      }
      size = new Size(version, files, db.getLongProperty(handle, "rocksdb.live-sst-files-size"));
      cachedSize = size;
    }
    return size;
  }

  /// Atomically ingests finished SST files, syncing their new names and the manifest.
  void ingest(List<Path> files) throws RocksDBException {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      // Snapshots are used only for chunk rows. Hiding a file from them would cause it to be
      // rewritten later.
      options.setMoveFiles(true).setSnapshotConsistency(false);
      db.ingestExternalFile(handle, files.stream().map(Path::toString).toList(), options);
    }
  }

  /// Returns whether a file's key range covers the chunk's first block. Performs no disk I/O.
  boolean mayContain(ChunkKey key) {
    return db.keyMayExist(handle, ChunkKeys.block(key, 0), null);
  }

  /// Deletes the SST files that contain only blocks of one of these chunks.
  ///
  /// @return the chunks that may still have blocks in a file shared with other chunks
  List<ChunkKey> dropFiles(List<ChunkKey> chunks) throws RocksDBException {
    List<ChunkKey> keys = chunks.stream().filter(this::mayContain).toList();
    List<byte[]> ranges = new ArrayList<>();
    for (ChunkKey key : keys) {
      ranges.add(ChunkKeys.block(key, 0));
      ranges.add(ChunkKeys.blockUpperBound(key));
    }
    db.deleteFilesInRanges(handle, ranges, false);
    List<ChunkKey> remaining = new ArrayList<>();
    for (ChunkKey key : keys) {
      if (mayHaveBlocks(key)) {
        remaining.add(key);
      }
    }
    return remaining;
  }

  /// The seek opens the next chunk's file. A read error there must fail neither this delete nor the
  /// disk, so it counts as blocks remaining.
  private boolean mayHaveBlocks(ChunkKey key) throws RocksDBException {
    try (var blocks = db.newIterator(handle)) {
      blocks.seek(ChunkKeys.block(key, 0));
      blocks.status();
      return blocks.isValid()
          && Arrays.compareUnsigned(blocks.key(), ChunkKeys.blockUpperBound(key)) < 0;
    } catch (RocksDBException e) {
      Status.Code code = e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
      if (code != Status.Code.Corruption && code != Status.Code.IOError) {
        throw e;
      }
      return true;
    }
  }
}
