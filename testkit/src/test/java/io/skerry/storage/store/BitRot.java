package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkKey;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;

/// Corrupts chosen chunks. It is in the store's package because their locations are not public.
public final class BitRot {
  /// Past the headers of a chunk's first block, and within even a well-compressed one.
  private static final int OFFSET = 45;

  private BitRot() {}

  /// Flips one bit of each chunk; a second call restores it. The store must then be closed.
  public static void flip(RocksChunkStore store, List<ChunkKey> chunks) throws IOException {
    store.reclaimer().close();
    store.segments().close();
    for (ChunkKey key : chunks) {
      Location location = store.reader().locate(key).orElseThrow().location();
      Path file = store.segments().file(location.segment()).orElseThrow();
      try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
        bytes.seek(location.offset() + OFFSET);
        int value = bytes.read();
        bytes.seek(location.offset() + OFFSET);
        bytes.write(value ^ 0x10);
      }
    }
  }
}
