package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedRun;
import io.skerry.transport.marshal.ArrayPool;
import java.nio.file.Path;
import java.util.Optional;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;

/// Locates chunks and reads their blocks while segments are sealed and rewritten. Thread-safe.
final class ChunkReader {
  /// Shared by all disks, because demand depends on the number of reading threads.
  private static final ArrayPool BUFFERS = new ArrayPool(4 << 20);

  private final ChunkDatabase database;
  private final Segments segments;

  ChunkReader(ChunkDatabase database, Segments segments) {
    this.database = database;
    this.segments = segments;
  }

  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if the row is corrupt
  Optional<StoredChunk> locate(ChunkKey key) {
    try {
      return database
          .readIndex(it -> Optional.ofNullable(it.db().get(it.chunks(), ChunkKeys.row(key))))
          .map(row -> ChunkRowCodec.decode(key, row));
    } catch (IllegalArgumentException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "corrupt chunk row: " + e.getMessage(), e);
    }
  }

  /// Reads blocks, and follows the chunk if it is relocated meanwhile.
  ///
  /// @throws ChunkRefusedException `CHECKSUM_MISMATCH` if a block is missing or corrupt
  EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks) {
    long from = (long) firstBlock * chunk.blockBytes();
    long to = Math.min(chunk.length(), from + (long) blocks * chunk.blockBytes());
    byte[] bytes =
        BUFFERS.acquire(
            BlockValue.HEADER_BYTES + (int) (to - from) + blocks * BlockLayout.TAG_BYTES);
    RunReader run = new RunReader(chunk, firstBlock, blocks, bytes);
    Optional<StoredChunk> stored = locate(chunk.key());
    while (stored.isPresent()) {
      try {
        return read(stored.get(), run);
      } catch (ChunkRefusedException e) {
        e.rethrowUnlessCorruption();
        Optional<StoredChunk> current = locate(chunk.key());
        if (current.equals(stored)) {
          throw e;
        }
        stored = current;
      }
    }
    throw new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, chunk.key() + " is missing");
  }

  private EncryptedRun read(StoredChunk stored, RunReader run) {
    long segment = stored.location().segment();
    boolean sealed = segments.isSealed(segment);
    try {
      return sealed ? get(stored, run) : scan(segments.unsealedFile(segment), stored, run);
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      if (!sealed) {
        return get(stored, run); // ingestion may have moved the file
      }
      // A corrupt index or footer makes the whole file unreadable for RocksDB.
      EncryptedRun salvaged = scan(segments.file(segment).orElseThrow(() -> e), stored, run);
      segments.retire(segment);
      return salvaged;
    }
  }

  private EncryptedRun get(StoredChunk stored, RunReader run) {
    Location location = stored.location();
    return database.readBlock(handles -> {
      RocksDB db = handles.db();
      ColumnFamilyHandle family = handles.families().of(location.segment()).handle();
      try (ReadOptions options = new ReadOptions().setFillCache(false)) {
        return run.read((block, into, at) -> {
          byte[] key = SegmentFormat.key(location.segment(), location.offset(), block);
          return db.get(family, options, key, 0, key.length, into, at, into.length - at);
        });
      }
    });
  }

  private EncryptedRun scan(Path file, StoredChunk stored, RunReader run) {
    return database.readBlock(_ -> {
      try (SegmentScanner scanner = new SegmentScanner(file, stored)) {
        return run.read(scanner::read);
      }
    });
  }

  void release(EncryptedRun run) {
    BUFFERS.release(run.payload().array());
  }
}
