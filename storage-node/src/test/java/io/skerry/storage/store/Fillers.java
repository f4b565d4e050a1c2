package io.skerry.storage.store;

import io.skerry.proto.types.ChunkId;
import io.skerry.storage.chunk.ChunkKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;

/// Files of one byte and without rows, which count for RocksDB's lists as those of large chunks do.
public final class Fillers {
  /// As many as a family takes.
  public static final int FAMILY = BulkFamilies.MAX_FILES;

  private static final int AT_ONCE = 512;

  private int count;

  /// Adds some until there are so many.
  public void fill(RocksChunkStore store, int wanted) {
    while (count < wanted) {
      int end = Math.min(wanted, (count / AT_ONCE + 1) * AT_ONCE);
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
