package io.skerry.storage.store;

import io.skerry.daemon.runtime.ResourceExhaustion;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/// The open RocksDB database. All access to native objects goes through {@link #use} and its
/// variants, which prevent use after close (a JVM crash) and classify errors in one place.
final class ChunkDatabase implements AutoCloseable {
  private static final byte[] SPACE_PROBE = "space-probe".getBytes(StandardCharsets.UTF_8);

  private final ReentrantReadWriteLock closeLock = new ReentrantReadWriteLock();
  private final List<AutoCloseable> resources;
  private final Handles handles;
  private final DiskStallDetector syncs = new DiskStallDetector(System::nanoTime);
  private final DiskLatency latency = new DiskLatency();
  private final DiskStallDetector transfers = new DiskStallDetector(System::nanoTime);
  private final DiskCalls calls = new DiskCalls();
  private volatile Optional<String> failure = Optional.empty();
  private volatile Optional<String> indexCorruption = Optional.empty();
  private volatile boolean outOfSpace;
  private boolean closed;

  private ChunkDatabase(List<AutoCloseable> resources, Handles handles) {
    this.resources = resources;
    this.handles = handles;
  }

  static ChunkDatabase open(Path directory, boolean mayCreate, StoreResources limits)
      throws RocksDBException {
    List<AutoCloseable> resources = new ArrayList<>();
    boolean opened = false;
    try {
      LRUCache cache = register(resources, DatabaseSettings.cache(limits));
      ColumnFamilyOptions rows = register(resources, DatabaseSettings.rows(cache));
      ColumnFamilyOptions sealed = register(resources, DatabaseSettings.segments());
      DBOptions options = register(resources, DatabaseSettings.database(mayCreate, limits));
      EnvOptions sharedIo = register(resources, DatabaseSettings.sharedIo());
      EnvOptions dedicatedIo = register(resources, new EnvOptions());
      Options segmentFile = register(resources, DatabaseSettings.segmentFile());
      List<ColumnFamilyHandle> all = new ArrayList<>();
      List<ColumnFamilyDescriptor> descriptors =
          new ArrayList<>(List.of(family("default", rows), family("chunks", rows)));
      SegmentFamilies.names(directory).forEach(name -> descriptors.add(family(name, sealed)));
      RocksDB db =
          register(resources, RocksDB.open(options, directory.toString(), descriptors, all));
      resources.addAll(all);
      db.setDBOptions(DatabaseSettings.afterOpen(limits));
      SegmentFamilies families =
          register(resources, new SegmentFamilies(db, sealed, all.subList(2, all.size())));
      opened = true;
      return new ChunkDatabase(
          resources,
          new Handles(db, all.get(0), all.get(1), families, sharedIo, dedicatedIo, segmentFile));
    } finally {
      if (!opened) {
        closeAll(resources);
      }
    }
  }

  private static <R extends AutoCloseable> R register(List<AutoCloseable> resources, R resource) {
    resources.add(resource);
    return resource;
  }

  private static ColumnFamilyDescriptor family(String name, ColumnFamilyOptions options) {
    return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options);
  }

  /// The kind of access, which determines the scope of an error.
  private enum Access {
    /// Corruption fails only this operation; an I/O error fails the disk.
    GENERAL,
    /// Like `GENERAL`, but corruption of the chunk index is also recorded, because it needs
    /// operator action.
    INDEX_READ,
    /// Both corruption and I/O errors count as corruption of one block.
    BLOCK_READ,
    /// Corruption fails the disk if it has put RocksDB into read-only mode, as it does during a
    /// flush or compaction.
    WRITE
  }

  /// Runs an operation on the open database.
  ///
  /// @throws ChunkRefusedException if it fails or the database is closed
  <T> T use(Work<T> work) {
    return calls.call(() -> run(work, Access.GENERAL));
  }

  /// Moves the index from the write-ahead log to table files.
  void flush() {
    var _ =
        write(open -> {
          try (FlushOptions options = new FlushOptions().setAllowWriteStall(true)) {
            open.db().flush(options, List.of(open.ledger(), open.chunks()));
            return true;
          }
        });
  }

  /// Deletes the files of segments that were dropped during a read. RocksDB keeps them until its
  /// next flush, which never happens on an idle node.
  ///
  /// @return false if a read still prevents this; the caller should try again later
  boolean tryDeleteObsoleteFiles() {
    boolean pinned = use(open -> open.families().hasPinnedFiles());
    if (use(open -> open.db().getLongProperty("rocksdb.obsolete-sst-files-size")) > 0) {
      var _ = write(ChunkDatabase::tryWrite); // RocksDB skips the flush of empty memtables
      flush();
    }
    return !pinned;
  }

  /// Starts a synced write to test whether the disk is responsive.
  CompletableFuture<Boolean> probe() {
    return calls.submit(() -> run(ChunkDatabase::tryWrite, Access.GENERAL));
  }

  /// See {@link SegmentFamilies#setMaxFiles}. Accesses neither the disk nor native objects.
  void setMaxFilesPerFamily(int files) {
    handles.families().setMaxFiles(files);
  }

  DiskCalls calls() {
    return calls;
  }

  /// Reads from the chunk index or the ledger.
  <T> T readIndex(Work<T> work) {
    return calls.call(() -> run(work, Access.INDEX_READ));
  }

  /// Reads blocks of a chunk. An unreadable sector marks only that chunk as corrupt; failure of the
  /// whole disk is detected by the next write.
  <T> T readBlock(Work<T> work) {
    try (var _ = transfers.begin()) {
      long startNanos = System.nanoTime();
      T result = calls.call(() -> run(work, Access.BLOCK_READ));
      latency.read().recordSince(startNanos);
      return result;
    }
  }

  /// Runs an operation that modifies the database.
  <T> T write(Work<T> work) {
    return calls.call(() -> run(work, Access.WRITE));
  }

  private <T> T run(Work<T> work, Access access) {
    closeLock.readLock().lock();
    try {
      if (closed) {
        throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping");
      }
      return work.run(handles);
    } catch (RocksDBException e) {
      throw classify(e, access);
    } catch (IOException e) {
      Status status = new Status(Status.Code.IOError, Status.SubCode.None, e.toString());
      throw classify(new RocksDBException(e.toString(), status), access);
    } finally {
      closeLock.readLock().unlock();
    }
  }

  void release(Snapshot snapshot) {
    var _ =
        use(open -> {
          open.db().releaseSnapshot(snapshot);
          return true;
        });
  }

  /// Returns the stall detector for synced writes.
  DiskStallDetector syncs() {
    return syncs;
  }

  DiskLatency latency() {
    return latency;
  }

  /// Returns the stall detector for block reads and file writes. It is separate because the page
  /// cache can complete some of these while the disk is hung.
  DiskStallDetector transfers() {
    return transfers;
  }

  /// Returns how long operations have been pending without any completing.
  long stalledNanos() {
    return Math.max(syncs.stalledNanos(), transfers.stalledNanos());
  }

  /// Returns the failure that prevents further writes, if any.
  Optional<String> failure() {
    return failure.or(calls::abandonReason);
  }

  /// Describes any chunk index corruption seen since startup. It does not fail the disk, because a
  /// readable chunk may be the last good replica (P6).
  Optional<String> indexCorruption() {
    return indexCorruption;
  }

  /// Returns whether a write failed for lack of space and none has succeeded since. RocksDB rejects
  /// writes until a flush succeeds, which it retries every few seconds, so this method probes with
  /// a write.
  boolean isOutOfSpace() {
    if (outOfSpace) {
      try {
        var _ = use(ChunkDatabase::tryWrite);
        outOfSpace = false;
      } catch (ChunkRefusedException e) {
        outOfSpace = e.code() == ErrorCode.NO_SPACE;
      }
    }
    return outOfSpace;
  }

  /// Writes a dummy key to the default column family.
  private static boolean tryWrite(Handles handles) throws RocksDBException {
    try (WriteOptions synced = new WriteOptions().setSync(true)) {
      handles.db().put(synced, SPACE_PROBE, new byte[0]);
      return true;
    }
  }

  private ChunkRefusedException classify(RocksDBException e, Access access) {
    Status status = e.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    String message = "the chunk store failed: " + String.valueOf(e.getMessage()).strip();
    if (ResourceExhaustion.isOutOfFileDescriptors(message)) {
      // Not a disk fault, but RocksDB becomes read-only if the error hit its log or a compaction.
      if (access == Access.WRITE && !isWritable()) {
        failure = Optional.of(message);
      }
      return new ChunkRefusedException(ErrorCode.BUSY, message, e);
    }
    boolean unreadable = code == Status.Code.IOError && access == Access.BLOCK_READ;
    if (code == Status.Code.Corruption || unreadable) {
      if (access == Access.INDEX_READ) {
        indexCorruption = Optional.of(message);
      }
      if (access == Access.WRITE && !isWritable()) {
        failure = Optional.of(message);
      }
      return new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, message, e);
    }
    // RocksDB does not always set the subcode.
    if ((status != null && status.getSubCode() == Status.SubCode.NoSpace)
        || message.contains("No space left on device")) {
      outOfSpace = true;
      return new ChunkRefusedException(ErrorCode.NO_SPACE, message, e);
    }
    if (code == Status.Code.IOError) {
      failure = Optional.of(message);
    }
    return new ChunkRefusedException(ErrorCode.INTERNAL, message, e);
  }

  /// Returns whether RocksDB still accepts writes, as it does after failing to ingest one corrupt
  /// file.
  private boolean isWritable() {
    try {
      return tryWrite(handles);
    } catch (RocksDBException e) {
      return false;
    }
  }

  @Override
  public void close() {
    closeLock.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        closeAll(resources);
      }
    } finally {
      closeLock.writeLock().unlock();
    }
  }

  private static void closeAll(List<AutoCloseable> resources) {
    for (AutoCloseable resource : resources.reversed()) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new IllegalStateException("cannot close the chunk store", e);
      }
    }
  }

  /// An operation on the open database.
  @FunctionalInterface
  interface Work<T> {
    T run(Handles handles) throws RocksDBException, IOException;
  }

  /// The native objects. Valid only within {@link #use} and its variants.
  record Handles(
      RocksDB db,
      ColumnFamilyHandle ledger,
      ColumnFamilyHandle chunks,
      SegmentFamilies families,
      EnvOptions sharedIo,
      EnvOptions dedicatedIo,
      Options segmentFile) {}
}
