package io.skerry.storage.store;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/// One of the {@link SegmentFamilies}: its files never overlap, so they are ingested into the last
/// level and never compacted.
final class SegmentFamily {
  private final RocksDB db;
  private final int number;
  private final ColumnFamilyHandle handle;
  private volatile Size cachedSize = new Size(-1, 0, 0);

  /// @param version the RocksDB super version at which the size was measured
  record Size(long version, int files, long bytes) {}

  SegmentFamily(RocksDB db, int number, ColumnFamilyHandle handle) {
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

  /// Ingests a finished SST file, syncing its new name and the manifest.
  void ingest(Path file) throws RocksDBException {
    try (IngestExternalFileOptions options = new IngestExternalFileOptions()) {
      // Snapshots are used only for chunk rows. Hiding a file from them would cause it to be
      // rewritten later.
      options.setMoveFiles(true).setSnapshotConsistency(false);
      db.ingestExternalFile(handle, List.of(file.toString()), options);
    }
  }

  /// Deletes the segments with IDs in `[from, to)` without reading them.
  void drop(long from, long to) throws RocksDBException {
    db.deleteFilesInRanges(
        handle, List.of(SegmentFormat.key(from, 0, 0), SegmentFormat.key(to, 0, 0)), false);
  }

  /// Returns whether a read in progress still refers to a previous list of files.
  boolean hasPinnedFiles() throws RocksDBException {
    return db.getLongProperty(handle, "rocksdb.num-live-versions") > 1;
  }

  Optional<Path> file(long segment) {
    byte[] first = SegmentFormat.key(segment, 0, 0);
    return db.getColumnFamilyMetaData(handle).levels().stream()
        .flatMap(level -> level.files().stream())
        .filter(file -> Arrays.equals(file.smallestKey(), first))
        .map(file -> Path.of(file.path(), file.fileName()))
        .findAny();
  }
}
