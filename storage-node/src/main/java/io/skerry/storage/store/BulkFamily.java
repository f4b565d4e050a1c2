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

/// One column family of bulk chunks, a file for each. One of the {@link BulkFamilies}.
final class BulkFamily {
  private final RocksDB db;
  private final int number;
  private final ColumnFamilyHandle handle;
  private volatile Size known = new Size(-1, 0, 0);

  /// @param version of RocksDB's list of the files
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

  /// Walks over the files only if they have changed.
  Size size() throws RocksDBException {
    long version = db.getLongProperty(handle, "rocksdb.current-super-version-number");
    Size size = known;
    if (size.version() != version) {
      int files = 0;
      for (int level = db.numberLevels(handle) - 1; level >= 0; level--) {
        files += Integer.parseInt(db.getProperty(handle, "rocksdb.num-files-at-level" + level));
      }
      size = new Size(version, files, db.getLongProperty(handle, "rocksdb.live-sst-files-size"));
      known = size;
    }
    return size;
  }

  /// Takes over finished files, all or none, and syncs their new names and the manifest.
  void ingest(List<Path> files) throws RocksDBException {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      // Snapshots are taken for rows only. A file that was hidden from one is written again later.
      options.setMoveFiles(true).setSnapshotConsistency(false);
      db.ingestExternalFile(handle, files.stream().map(Path::toString).toList(), options);
    }
  }

  /// Whether a file covers the chunk's first block; reads nothing from the disk.
  boolean mayHold(ChunkKey key) {
    return db.keyMayExist(handle, ChunkKeys.block(key, 0), null);
  }

  /// Drops the files that hold nothing but blocks of one of these chunks.
  ///
  /// @return those of which blocks may be left, in a file that holds others too
  List<ChunkKey> dropFiles(List<ChunkKey> chunks) throws RocksDBException {
    List<ChunkKey> keys = chunks.stream().filter(this::mayHold).toList();
    List<byte[]> ranges = new ArrayList<>();
    for (ChunkKey key : keys) {
      ranges.add(ChunkKeys.block(key, 0));
      ranges.add(ChunkKeys.behindLastBlock(key));
    }
    db.deleteFilesInRanges(handle, ranges, false);
    List<ChunkKey> left = new ArrayList<>();
    for (ChunkKey key : keys) {
      if (anyBlock(key)) {
        left.add(key);
      }
    }
    return left;
  }

  /// Looking opens the file of the next chunk, whose damage is neither this one's nor the disk's.
  private boolean anyBlock(ChunkKey key) throws RocksDBException {
    try (var blocks = db.newIterator(handle)) {
      blocks.seek(ChunkKeys.block(key, 0));
      blocks.status();
      return blocks.isValid()
          && Arrays.compareUnsigned(blocks.key(), ChunkKeys.behindLastBlock(key)) < 0;
    } catch (RocksDBException e) {
      Status.Code code = e.getStatus() == null ? Status.Code.Undefined : e.getStatus().getCode();
      if (code != Status.Code.Corruption && code != Status.Code.IOError) {
        throw e;
      }
      return true;
    }
  }
}
