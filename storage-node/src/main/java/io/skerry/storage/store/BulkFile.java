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

/// The blocks of one bulk chunk on their way into a file that RocksDB then takes over as it is.
/// Holds no blocks in memory.
final class BulkFile implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(BulkFile.class);
  private static final int MAX_VALUE_BYTES =
      BlockValue.HEADER_BYTES + BlockLayout.MAX_BLOCK_BYTES + BlockLayout.TAG_BYTES;

  /// Room for one value, of the thread that writes it.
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

  /// Has all files written with `O_DIRECT` if a trial succeeds. One that fails says nothing against
  /// the disk: the file system may not know the flag, or be full.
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
            environment.setUseDirectWrites(false); // what is left goes with the next start
            log.atInfo().addKeyValue("why", e.getMessage()).log("no-direct-writes");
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
                writer.put(
                    ChunkKeys.block(key, chunk, block.number()),
                    BlockValue.encode(SCRATCH.get(), block));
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

  /// Finishing syncs the file, ingesting syncs its new name and the manifest: afterwards the blocks
  /// survive a power cut.
  ///
  /// @return the number of the family that has them
  int ingest() {
    return database.change(
        handles -> {
          try (var _ = database.syncs().begin()) {
            writer.finish();
            BulkFamily family = handles.bulk().withRoom();
            family.ingest(List.of(file));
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
      writer.close(); // waits for the disk if it wrote directly and is not finished
    }
    try {
      return Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new ChunkRefusedException(
          ErrorCode.INTERNAL, "the temporary file " + file + " cannot be removed: " + e, e);
    }
  }
}
