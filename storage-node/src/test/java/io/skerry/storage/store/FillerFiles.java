package io.skerry.storage.store;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Adds tiny SST files without chunk rows. They cost RocksDB as much file metadata as large chunks
/// do.
public final class FillerFiles {
  /// Maximum number of files in a column family.
  public static final int FILES_PER_FAMILY = BulkFamilies.MAX_FILES;

  private static final int BATCH_SIZE = 512;

  private int count;

  /// Adds files until `target` have been added in total.
  public void fill(RocksChunkStore store, int target) {
    while (count < target) {
      int end = Math.min(target, (count / BATCH_SIZE + 1) * BATCH_SIZE);
      count = store.database().use(handles -> fill(store, handles, end));
    }
  }

  private int fill(RocksChunkStore store, ChunkDatabase.Handles handles, int end)
      throws RocksDBException {
    List<Path> files = new ArrayList<>();
    for (int number = count; number < end; number++) {
      ChunkKey key = new ChunkKey(number % 64, ChunkId.of(1, 1, number));
      files.add(store.temporaryFile(key));
      try (EnvOptions buffered = new EnvOptions();
          SstFileWriter writer = new SstFileWriter(buffered, handles.bulkFile())) {
        writer.open(files.getLast().toString());
        writer.put(ChunkKeys.block(key, 0), new byte[1]);
        writer.finish();
      }
    }
    handles.bulk().forNewFile().ingest(files);
    return end;
  }
}
