package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.model.Table;
import io.skerry.proto.files.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.Checkpoint;
import org.rocksdb.FlushOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the rows of one metadata group. A commit makes the changes of one log entry visible
/// atomically. The changes of many entries are buffered and written to RocksDB in one batch,
/// together with the applied index (ADR 0002). RocksDB's WAL is disabled, because the Raft log is
/// replayed after a crash.
///
/// One thread commits, writes checkpoints and loads them. Any thread may open views.
public final class MetadataStore implements AutoCloseable {
  static final String IDENTITY = "identity";
  static final String POINTER = "CURRENT_STATE";
  static final String INDEX = "index";
  static final String ROWS = "rows";

  private static final Logger LOG = LoggerFactory.getLogger(MetadataStore.class);
  private static final long VERIFY_READ_AHEAD = 1 << 20;

  private final Path directory;
  private final GroupIdentity identity;
  private final WriteOptions writeOptions = new WriteOptions().setDisableWAL(true);

  /// Replaced under the store's lock. Views read it without locking.
  private volatile SharedSnapshot current;

  private volatile boolean closed;

  private MetadataStore(Path directory, GroupIdentity identity, Database database, long index) {
    this.directory = directory;
    this.identity = identity;
    database.lastChanges().setBaseline(index);
    this.current = new SharedSnapshot(database, index);
  }

  /// Opens the store in a directory, or creates one if the directory is empty or missing.
  ///
  /// @throws StoreRefusedException if the store has a different identity or cannot be opened
  public static MetadataStore open(Path directory, GroupIdentity identity) {
    NativeLibrary.load();
    try {
      StateDirectory state = StateDirectory.claim(directory, identity);
      Database database = state.openCurrent();
      return new MetadataStore(directory, identity, database, database.appliedIndex());
    } catch (RocksDBException e) {
      throw StateDirectory.unreadable(directory, e);
    } catch (IOException e) {
      throw new StoreRefusedException(
          "metadata state in " + directory + " cannot be opened: " + e, e);
    }
  }

  /// Reads the identity of the store in a directory.
  public static GroupIdentity identity(Path directory) throws IOException {
    return StateDirectory.readIdentity(directory.resolve(IDENTITY));
  }

  /// Returns the index of the last applied entry. It is persisted atomically with the rows.
  public long appliedIndex() {
    return current.index();
  }

  /// Applies the changes of a log entry, unless it has already been applied.
  ///
  /// @throws StoreFailedException if the database write fails
  public synchronized void commit(long index, List<EncodedChange> changes) {
    requireOpen();
    if (index <= appliedIndex()) {
      return;
    }
    List<EncodedChange> ranges = changes.stream().filter(EncodedChange::isRangeDelete).toList();
    if (!ranges.isEmpty() || current.unflushed().isFull()) {
      writeBuffered();
    }
    SharedSnapshot snapshot = current;
    OutcomeBounds outcomes = snapshot.database().outcomes();
    for (EncodedChange change : changes) {
      if (!change.isRangeDelete()) {
        boolean absentFromDatabase =
            change.table() == Table.OUTCOME && !change.delete() && outcomes.raise(change.key());
        snapshot.unflushed().add(index, change, absentFromDatabase);
      }
    }
    snapshot.database().lastChanges().add(index, changes);
    if (ranges.isEmpty()) {
      snapshot.publish(index);
    } else {
      writeBuffered(index, ranges); // range deletions cannot be buffered
    }
  }

  /// Writes the buffer if it is full, which takes that work off the next commit's critical path.
  ///
  /// @throws StoreFailedException if the database write fails
  public synchronized void writeBufferedIfFull() {
    if (current.unflushed().isFull()) {
      writeBuffered();
    }
  }

  /// Writes buffered changes to RocksDB, so that scans need not skip buffered deletions. May be
  /// called from any thread.
  ///
  /// @throws StoreFailedException if the database write fails
  public synchronized void writeBuffered() {
    if (!closed && current.hasUnflushedEntries()) {
      writeBuffered(appliedIndex(), List.of());
    }
  }

  /// @param ranges range deletions, which are applied before the buffered rows
  private void writeBuffered(long index, List<EncodedChange> ranges) {
    Database database = current.database();
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(Database.INDEX_KEY, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
      for (EncodedChange range : ranges) {
        batch.deleteRange(
            StoreView.Keys.of(range.table(), range.key()),
            StoreView.Keys.of(range.table(), range.body()));
      }
      current.unflushed().addTo(batch, database.rowCache(), index);
      database.rocks().write(writeOptions, batch);
    } catch (RocksDBException e) {
      throw new StoreFailedException(
          "entry " + index + " cannot be written to " + directory + ": " + e.getMessage(), e);
    }
    database.retain(); // cannot fail: the current snapshot has a reference
    replace(new SharedSnapshot(database, index));
  }

  private void replace(SharedSnapshot next) {
    SharedSnapshot last = current;
    current = next;
    last.release();
  }

  private void requireOpen() {
    if (closed) {
      throw new IllegalStateException("the store in " + directory + " is closed");
    }
  }

  /// Returns a view as of the last commit. The caller closes it.
  public StoreView view() {
    while (true) {
      SharedSnapshot snapshot = current;
      requireOpen();
      if (snapshot.retain()) {
        return new StoreView(snapshot);
      }
    }
  }

  /// Writes buffered changes and flushes RocksDB's memtables to disk.
  ///
  /// @throws StoreFailedException if the database write fails
  public void flush() throws IOException {
    writeBuffered();
    Database database = current.database();
    if (!database.retain()) {
      return; // replaced by a checkpoint, which is already durable
    }
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      database.rocks().flush(flush);
    } catch (RocksDBException e) {
      throw new IOException("cannot flush " + database.directory() + ": " + e.getMessage(), e);
    } finally {
      database.release();
    }
  }

  /// Reads a range of rows, verifying the checksums of their blocks and blobs.
  ///
  /// @param after the cursor from the previous call, or an empty array to start at the beginning
  /// @param bytes approximate number of bytes to read
  /// @return the cursor for the next call, or empty at the end
  /// @throws StoreFailedException if corruption is found
  public Optional<byte[]> verify(byte[] after, long bytes) {
    Database database = current.database();
    if (!database.retain()) {
      return Optional.empty(); // replaced by a newly written database
    }
    try (ReadOptions options =
            new ReadOptions().setFillCache(false).setReadaheadSize(VERIFY_READ_AHEAD);
        RocksIterator rows = database.rocks().newIterator(options)) {
      long read = 0;
      for (rows.seek(after); rows.isValid() && read < bytes; rows.next()) {
        read += rows.key().length + rows.value().length;
      }
      rows.status();
      return rows.isValid() ? Optional.of(rows.key()) : Optional.empty();
    } catch (RocksDBException e) {
      throw database.readFailed(e);
    } finally {
      database.release();
    }
  }

  /// Describes the first corruption that any read has found. Cleared when the rows are replaced.
  public Optional<String> corruption() {
    return current.database().corruption();
  }

  /// Records corruption that RocksDB's checksums did not detect.
  public void reportCorruption(String description) {
    current.database().reportCorruption(description);
  }

  /// Durably writes all rows, the applied index and the identity to a new directory.
  ///
  /// @return the checkpoint's files, relative to that directory
  public List<String> checkpoint(Path target) throws IOException {
    writeBuffered();
    Database database = current.database();
    Path rows = target.resolve(ROWS);
    Files.createDirectories(target);
    long index = appliedIndex();
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true);
        Checkpoint checkpoint = Checkpoint.create(database.rocks())) {
      database.rocks().flush(flush);
      checkpoint.createCheckpoint(rows.toString());
    } catch (RocksDBException e) {
      throw new IOException("cannot checkpoint " + database.directory() + ": " + e.getMessage(), e);
    }
    Files.write(target.resolve(IDENTITY), identity.encode());
    Files.writeString(target.resolve(INDEX), Long.toString(index));
    Directories.forceAll(rows);
    DurableFiles.sync(target.resolve(IDENTITY));
    DurableFiles.sync(target.resolve(INDEX));
    DurableFiles.sync(target);
    DurableFiles.sync(Directories.parent(target));
    List<String> files = new ArrayList<>(List.of(IDENTITY, INDEX));
    for (Path file : Directories.list(rows)) {
      files.add(ROWS + '/' + file.getFileName());
    }
    return List.copyOf(files);
  }

  /// Replaces the store's rows with a checkpoint if the checkpoint is newer. Open views are
  /// unaffected, and the old files are deleted when the last of them closes.
  ///
  /// @return whether the rows were replaced
  /// @throws StoreRefusedException if the checkpoint has a different identity
  public synchronized boolean load(Path checkpoint) throws IOException {
    requireOpen();
    GroupIdentity checkpointIdentity = StateDirectory.readIdentity(checkpoint.resolve(IDENTITY));
    if (!checkpointIdentity.equals(identity)) {
      throw new StoreRefusedException(
          "checkpoint in %s belongs to %s, but this store belongs to %s"
              .formatted(checkpoint, checkpointIdentity, identity));
    }
    long index = indexOf(checkpoint);
    if (index <= appliedIndex()) {
      LOG.info("checkpoint at index {} is not newer than the state at {}", index, appliedIndex());
      return false;
    }
    Database loaded;
    long actualIndex;
    try {
      loaded = new StateDirectory(directory).importCheckpoint(checkpoint.resolve(ROWS));
      actualIndex = loaded.appliedIndex();
    } catch (RocksDBException e) {
      throw new IOException("checkpoint in " + checkpoint + ": " + e.getMessage(), e);
    }
    if (actualIndex != index) {
      loaded.deleteWhenClosed();
      loaded.release();
      throw new IOException(
          "checkpoint in %s declares index %s but contains index %s"
              .formatted(checkpoint, index, actualIndex));
    }
    StateDirectory.setCurrent(directory, loaded.directory());
    current.database().deleteWhenClosed();
    loaded.lastChanges().setBaseline(index);
    replace(new SharedSnapshot(loaded, index));
    LOG.info("state at index {} loaded from a checkpoint", index);
    return true;
  }

  /// Releases the database, which closes when the last view is closed.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    try {
      writeBuffered();
    } catch (StoreFailedException e) {
      LOG.warn("final write failed; the Raft log will be replayed at next start", e);
    }
    closed = true;
    current.release();
    writeOptions.close();
  }

  private static long indexOf(Path checkpoint) throws IOException {
    String text = Files.readString(checkpoint.resolve(INDEX), StandardCharsets.US_ASCII).strip();
    try {
      return Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IOException("checkpoint in " + checkpoint + " has an invalid index file", e);
    }
  }
}
