package io.skerry.metadata.store;

import io.skerry.metadata.codec.EncodedChange;
import io.skerry.metadata.codec.GroupIdentity;
import io.skerry.metadata.model.Table;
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

/// The rows of one group. A commit shows the changes of one log entry at once; RocksDB gets those
/// of many entries and the index of the last in one batch (ADR 0109). Its own log is off, since the
/// Raft log brings back what a crash took. One thread commits, writes checkpoints and loads them;
/// views may be taken from any thread.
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

  /// Replaced under the lock of the store, which views do not take.
  private volatile SharedSnapshot current;

  private volatile boolean closed;

  private MetadataStore(Path directory, GroupIdentity identity, Database database, long index) {
    this.directory = directory;
    this.identity = identity;
    database.lastChanges().beginAfter(index);
    this.current = new SharedSnapshot(database, index);
  }

  /// Opens the state in this directory, or begins a new one if the directory is empty or missing.
  ///
  /// @throws StoreRefusedException if the state belongs to something else or cannot be opened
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

  /// Whose state lies in a directory.
  public static GroupIdentity identity(Path directory) throws IOException {
    return StateDirectory.readIdentity(directory.resolve(IDENTITY));
  }

  /// Index of the last entry that is in the store; survives a crash together with its rows or not
  /// at all.
  public long appliedIndex() {
    return current.index();
  }

  /// Takes the changes of the entry with this index. An entry that is there already is skipped.
  ///
  /// @throws StoreFailedException if the database refuses
  public synchronized void commit(long index, List<EncodedChange> changes) {
    requireOpen();
    if (index <= appliedIndex()) {
      return;
    }
    List<EncodedChange> ranges = changes.stream().filter(EncodedChange::range).toList();
    if (!ranges.isEmpty() || current.recent().full()) {
      write();
    }
    SharedSnapshot sight = current;
    OutcomeBounds outcomes = sight.database().outcomes();
    for (EncodedChange change : changes) {
      if (!change.range()) {
        boolean unstored =
            change.table() == Table.OUTCOME && !change.delete() && outcomes.raise(change.key());
        sight.recent().add(index, change, unstored);
      }
    }
    sight.database().lastChanges().add(index, changes);
    if (ranges.isEmpty()) {
      sight.show(index);
    } else {
      write(index, ranges); // only the database knows what lies in them
    }
  }

  /// Does now, while nobody waits for it, what the next commit would have to do first.
  ///
  /// @throws StoreFailedException if the database refuses
  public synchronized void makeRoom() {
    if (current.recent().full()) {
      write();
    }
  }

  /// Gives the database what it lacks, so that scans need not step over recent deletions. Any
  /// thread may call it.
  ///
  /// @throws StoreFailedException if the database refuses
  public synchronized void write() {
    if (!closed && current.ahead()) {
      write(appliedIndex(), List.of());
    }
  }

  /// @param ranges deleted before all recent rows
  private void write(long index, List<EncodedChange> ranges) {
    Database database = current.database();
    try (WriteBatch batch = new WriteBatch()) {
      batch.put(Database.INDEX_KEY, ByteBuffer.allocate(Long.BYTES).putLong(index).array());
      for (EncodedChange range : ranges) {
        batch.deleteRange(
            StoreView.Keys.of(range.table(), range.key()),
            StoreView.Keys.of(range.table(), range.body()));
      }
      current.recent().addTo(batch, database.rows(), index);
      database.rocks().write(writeOptions, batch);
    } catch (RocksDBException e) {
      throw new StoreFailedException(
          "entry " + index + " cannot be written to " + directory + ": " + e.getMessage(), e);
    }
    database.retain(); // the present sight keeps it open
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

  /// The rows as of the last commit. The caller closes the view.
  public StoreView view() {
    while (true) {
      SharedSnapshot sight = current;
      requireOpen();
      if (sight.retain()) {
        return new StoreView(sight);
      }
    }
  }

  /// Writes all rows to the disk that are in memory only, and in the Raft log.
  ///
  /// @throws StoreFailedException if the database refuses them
  public void flush() throws IOException {
    write();
    Database database = current.database();
    if (!database.retain()) {
      return; // another one has taken its place, whose rows are on the disk
    }
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true)) {
      database.rocks().flush(flush);
    } catch (RocksDBException e) {
      throw new IOException("flush of " + database.directory() + ": " + e.getMessage(), e);
    } finally {
      database.release();
    }
  }

  /// Reads rows and compares the blocks and contents that they lie in with their checksums.
  ///
  /// @param after where the last call has ended; empty for the beginning
  /// @param bytes to read, about
  /// @return where the next call goes on; nothing when the end was reached
  /// @throws StoreFailedException if something is damaged
  public Optional<byte[]> verify(byte[] after, long bytes) {
    Database database = current.database();
    if (!database.retain()) {
      return Optional.empty(); // another one has taken its place, which was just written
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
      throw new StoreFailedException("rows in " + directory + " are damaged: " + e.getMessage(), e);
    } finally {
      database.release();
    }
  }

  /// Writes all rows, their index and identity to a directory that does not exist yet. When it
  /// returns, everything is on the disk.
  ///
  /// @return the files, relative to the directory
  public List<String> checkpoint(Path target) throws IOException {
    write();
    Database database = current.database();
    Path rows = target.resolve(ROWS);
    Files.createDirectories(target);
    long index = appliedIndex();
    try (FlushOptions flush = new FlushOptions().setWaitForFlush(true);
        Checkpoint checkpoint = Checkpoint.create(database.rocks())) {
      database.rocks().flush(flush);
      checkpoint.createCheckpoint(rows.toString());
    } catch (RocksDBException e) {
      throw new IOException("checkpoint of " + database.directory() + ": " + e.getMessage(), e);
    }
    Files.write(target.resolve(IDENTITY), identity.encode());
    Files.writeString(target.resolve(INDEX), Long.toString(index));
    Directories.forceAll(rows);
    Directories.force(target.resolve(IDENTITY));
    Directories.force(target.resolve(INDEX));
    Directories.force(target);
    Directories.force(Directories.parent(target));
    List<String> files = new ArrayList<>(List.of(IDENTITY, INDEX));
    for (Path file : Directories.list(rows)) {
      files.add(ROWS + '/' + file.getFileName());
    }
    return List.copyOf(files);
  }

  /// Takes the rows of a checkpoint in place of the present ones, unless these are as new. Views
  /// that are open keep what they see; the old files go with the last of them.
  ///
  /// @return whether the rows were replaced
  /// @throws StoreRefusedException if the checkpoint belongs to something else
  public synchronized boolean load(Path checkpoint) throws IOException {
    requireOpen();
    GroupIdentity theirs = StateDirectory.readIdentity(checkpoint.resolve(IDENTITY));
    if (!theirs.equals(identity)) {
      throw new StoreRefusedException(
          "checkpoint in " + checkpoint + " is of " + theirs + ", this is " + identity);
    }
    long index = indexOf(checkpoint);
    if (index <= appliedIndex()) {
      LOG.info("checkpoint at index {} is not newer than the state at {}", index, appliedIndex());
      return false;
    }
    Database loaded;
    long found;
    try {
      loaded = new StateDirectory(directory).adopt(checkpoint.resolve(ROWS));
      found = loaded.appliedIndex();
    } catch (RocksDBException e) {
      throw new IOException("checkpoint in " + checkpoint + ": " + e.getMessage(), e);
    }
    if (found != index) {
      loaded.deleteWhenClosed();
      loaded.release();
      throw new IOException(
          "checkpoint in " + checkpoint + " says index " + index + " and has " + found);
    }
    StateDirectory.point(directory, loaded.directory());
    current.database().deleteWhenClosed();
    loaded.lastChanges().beginAfter(index);
    replace(new SharedSnapshot(loaded, index));
    LOG.info("state at index {} loaded from a checkpoint", index);
    return true;
  }

  /// Lets go of the database; it closes when the last view does.
  @Override
  public synchronized void close() {
    if (closed) {
      return;
    }
    try {
      write();
    } catch (StoreFailedException e) {
      LOG.warn("the last entries come from the Raft log at the next start", e);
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
      throw new IOException("checkpoint in " + checkpoint + " has no index", e);
    }
  }
}
