package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.rocksdb.EnvOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Streams the blocks of one bulk chunk into an SST file, which RocksDB then ingests without
/// rewriting it.
final class BulkFile implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BulkFile.class);
  private static final int MAX_VALUE_BYTES =
      BlockValue.HEADER_BYTES + BlockLayout.MAX_BLOCK_BYTES + BlockLayout.TAG_BYTES;

  /// Per-thread buffer for one block value.
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(MAX_VALUE_BYTES));

  private final ChunkDatabase database;
  private final Path file;
  private final SstFileWriter writer;
  private final ByteBuffer key = ByteBuffer.allocateDirect(ChunkKeys.BLOCK_BYTES);
  private boolean closed;

  private BulkFile(ChunkDatabase database, Path file, SstFileWriter writer) {
    this.database = database;
    this.file = file;
    this.writer = writer;
  }

  /// Enables `O_DIRECT` for bulk files if a trial write succeeds. A failed trial is not a disk
  /// failure: the file system may be full or may not support the flag.
  static boolean tryDirectWrites(ChunkDatabase database, Path trial) {
    return database.use(
        handles -> {
          EnvOptions environment = handles.environment().setUseDirectWrites(true);
          try (SstFileWriter writer = new SstFileWriter(environment, handles.bulkFile())) {
            writer.open(trial.toString());
            writer.put(new byte[1], new byte[1]);
            writer.finish();
            Files.delete(trial);
            return true;
          } catch (RocksDBException | IOException e) {
            environment.setUseDirectWrites(false); // the next startup removes the trial file
            log.atInfo()
                .addKeyValue("error", e.getMessage())
                .log("direct I/O unavailable, using buffered writes");
            return false;
          }
        });
  }

  static BulkFile create(ChunkDatabase database, Path file) {
    return database.use(
        handles -> {
          SstFileWriter writer = new SstFileWriter(handles.environment(), handles.bulkFile());
          boolean open = false;
          try (var _ = database.transfers().begin()) {
            writer.open(file.toString());
            open = true;
            return new BulkFile(database, file, writer);
          } finally {
            if (!open) {
              writer.close();
            }
          }
        });
  }

  void put(ChunkKey chunk, EncryptedBlock block) {
    var _ =
        database.use(
            handles -> {
              try (var _ = database.transfers().begin()) {
                long startNanos = System.nanoTime();
                writer.put(
                    ChunkKeys.block(key, chunk, block.number()),
                    BlockValue.encode(SCRATCH.get(), block));
                database.latency().write().recordSince(startNanos);
                return true;
              }
            });
  }

  void put(byte[] blockKey, byte[] value) {
    var _ =
        database.use(
            handles -> {
              writer.put(blockKey, value);
              return true;
            });
  }

  /// Finishes and ingests the file. This syncs the file, its new name and the manifest, so the
  /// blocks are durable afterwards.
  ///
  /// @return the number of the column family that received the file
  int ingest() {
    return database.write(
        handles -> {
          try (var _ = database.syncs().begin()) {
            long startNanos = System.nanoTime();
            writer.finish();
            BulkFamily family = handles.bulk().forNewFile();
            family.ingest(List.of(file));
            database.latency().sync().recordSince(startNanos);
            return family.number();
          }
        });
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    var _ = database.calls().call(this::remove);
  }

  private boolean remove() {
    try (var _ = database.transfers().begin()) {
      writer.close(); // blocks on the disk for an unfinished O_DIRECT file
    }
    try {
      return Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new ChunkRefusedException(
          ErrorCode.INTERNAL, "the temporary file " + file + " cannot be removed: " + e, e);
    }
  }
}
