package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.EncryptedBlock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import org.rocksdb.EnvOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Appends chunks to an open segment, an SST file that RocksDB ingests once it is full. Used by one
/// thread at a time. Methods that access the disk throw [ChunkRefusedException].
final class SegmentWriter implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SegmentWriter.class);
  private static final int MAX_VALUE_BYTES =
      BlockValue.HEADER_BYTES + BlockLayout.MAX_BLOCK_BYTES + BlockLayout.TAG_BYTES;

  /// Bounds the file's index, which is in memory while RocksDB has the file open.
  private static final int MAX_ENTRIES = 8_192;

  /// Per-thread buffer for one block value.
  private static final ThreadLocal<ByteBuffer> SCRATCH =
      ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(MAX_VALUE_BYTES));

  private final ChunkDatabase database;
  private final long id;
  private final Path path;
  private final boolean shared;
  private final SstFileWriter writer;
  private final ByteBuffer key = ByteBuffer.allocateDirect(SegmentFormat.KEY_BYTES);
  private Optional<RandomAccessFile> file = Optional.empty();
  private int size;
  private int chunkOffset;
  private int entries;
  private boolean nameSynced;
  private volatile boolean retired;

  @FunctionalInterface
  private interface Step {
    void run() throws RocksDBException, IOException;
  }

  /// @param shared false if the segment takes only one chunk, which allows direct I/O
  SegmentWriter(ChunkDatabase database, long id, Path path, boolean shared) {
    this.database = database;
    this.id = id;
    this.path = path;
    this.shared = shared;
    this.writer =
        database.use(
            it -> new SstFileWriter(shared ? it.sharedIo() : it.dedicatedIo(), it.segmentFile()));
  }

  /// Enables `O_DIRECT` for dedicated segments if a trial write succeeds. A failed trial is not a
  /// disk failure: the file system may be full or may not support the flag.
  static boolean tryDirectWrites(ChunkDatabase database, Path trial) {
    return database.use(handles -> {
      EnvOptions environment = handles.dedicatedIo().setUseDirectWrites(true);
      try (SstFileWriter writer = new SstFileWriter(environment, handles.segmentFile())) {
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

  /// RocksDB deletes a file that it cannot finish, for example on a full disk. Because this file
  /// will hold acknowledged chunks by then, RocksDB knows it only by a temporary name.
  void create() {
    run(
        database.transfers(),
        () -> {
          Path temporary = path.resolveSibling(id + ".tmp");
          writer.open(temporary.toString());
          Files.move(temporary, path, StandardCopyOption.ATOMIC_MOVE);
          file = Optional.of(new RandomAccessFile(path.toFile(), "rw"));
          putSeparator();
        });
  }

  /// Appends blocks to the current chunk.
  void append(List<EncryptedBlock> blocks) {
    run(
        database.transfers(),
        () -> {
          for (EncryptedBlock block : blocks) {
            long startNanos = System.nanoTime();
            put(chunkOffset, block.number(), BlockValue.encode(SCRATCH.get(), block));
            database.latency().write().recordSince(startNanos);
          }
        });
  }

  /// Ends the current chunk and returns its location.
  Location endChunk() {
    int offset = chunkOffset;
    run(database.transfers(), this::putSeparator);
    return new Location(id, offset, size - offset);
  }

  /// RocksDB writes an entry when it receives the next, so only the separator remains in memory.
  private void putSeparator() throws RocksDBException {
    put(size, 0, SCRATCH.get().limit(0));
    chunkOffset = size;
  }

  private void put(int offset, int block, ByteBuffer value) throws RocksDBException {
    size += SegmentFormat.entryBytes(value.remaining());
    entries++;
    writer.put(key.clear().put(SegmentFormat.key(id, offset, block)).flip(), value);
  }

  /// Makes all chunks durable. The last one must have been ended.
  void sync() {
    run(
        database.syncs(),
        () -> {
          long startNanos = System.nanoTime();
          if (shared) {
            syncUnfinished(file.orElseThrow());
          } else {
            writer.finish();
          }
          if (!nameSynced) {
            syncDirectory();
          }
          database.latency().sync().recordSince(startNanos);
        });
  }

  /// The length check prevents a receipt if a version of RocksDB buffers or encodes differently.
  private void syncUnfinished(RandomAccessFile unfinished) throws IOException {
    int expected = size - SegmentFormat.SEPARATOR_BYTES;
    if (unfinished.length() != expected) {
      throw new IOException(path + " has " + unfinished.length() + " bytes, not " + expected);
    }
    unfinished.getFD().sync();
  }

  /// Unlike `FileChannel`, this channel does not fail if the thread is interrupted.
  private void syncDirectory() throws IOException {
    try (var directory = AsynchronousFileChannel.open(path.toAbsolutePath().getParent())) {
      directory.force(true);
    }
    nameSynced = true;
  }

  /// Completes the file and moves it into the database without rewriting it.
  void seal() {
    if (shared) {
      run(database.syncs(), writer::finish);
    }
    var _ =
        database.write(handles -> {
          try (var _ = database.syncs().begin()) {
            handles.families().of(id).ingest(path);
            return true;
          }
        });
  }

  /// Retires the segment after a failure, because the end of the file is then unknown.
  private void run(DiskStallDetector detector, Step step) {
    try (var _ = detector.begin()) {
      var _ =
          database.use(_ -> {
            step.run();
            return true;
          });
    } catch (RuntimeException e) {
      retire();
      throw e;
    }
  }

  long id() {
    return id;
  }

  int size() {
    return size;
  }

  boolean isShared() {
    return shared;
  }

  boolean isFull(long segmentBytes) {
    return !shared || size >= segmentBytes || entries >= MAX_ENTRIES;
  }

  /// Prevents reuse and sealing once the current user has released the segment. Thread-safe.
  void retire() {
    retired = true;
  }

  boolean isRetired() {
    return retired;
  }

  /// Closes the file without deleting it.
  @Override
  public void close() {
    try {
      var _ = database.calls().call(this::closeFile);
    } catch (ChunkRefusedException | UncheckedIOException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot close segment");
    }
  }

  private boolean closeFile() {
    try (var _ = database.transfers().begin()) {
      writer.close(); // blocks on the disk for an unfinished O_DIRECT file
      if (file.isPresent()) {
        file.get().close();
      }
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
