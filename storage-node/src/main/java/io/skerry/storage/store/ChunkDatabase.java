package io.skerry.storage.store;

import io.skerry.daemon.runtime.ResourceExhaustion;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkRefusedException;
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
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

/// The open database. Every use of native objects passes {@link #use}: none runs after closing,
/// which would end the process, and each failure is judged at one place.
final class ChunkDatabase implements AutoCloseable {
  private static final byte[] SPACE_PROBE = "space-probe".getBytes(StandardCharsets.UTF_8);

  private final ReentrantReadWriteLock openness = new ReentrantReadWriteLock();
  private final List<AutoCloseable> resources;
  private final Handles handles;
  private final DiskStallDetector syncs = new DiskStallDetector(System::nanoTime);
  private final DiskStallDetector transfers = new DiskStallDetector(System::nanoTime);
  private final DiskCalls calls = new DiskCalls();
  private volatile Optional<String> failure = Optional.empty();
  private volatile Optional<String> listDamage = Optional.empty();
  private volatile boolean outOfSpace;
  private boolean closed;

  private ChunkDatabase(List<AutoCloseable> resources, Handles handles) {
    this.resources = resources;
    this.handles = handles;
  }

  static ChunkDatabase open(Path directory, boolean mayCreate) throws RocksDBException {
    List<AutoCloseable> resources = new ArrayList<>();
    boolean opened = false;
    try {
      LRUCache cache = kept(resources, DatabaseSettings.cache());
      ColumnFamilyOptions blocks = kept(resources, DatabaseSettings.blocks(cache));
      ColumnFamilyOptions rows = kept(resources, DatabaseSettings.rows(cache));
      var byChunk = kept(resources, DatabaseSettings.byChunk());
      ColumnFamilyOptions large = kept(resources, DatabaseSettings.bulk(cache, byChunk));
      DBOptions options = kept(resources, DatabaseSettings.database(mayCreate));
      EnvOptions environment = kept(resources, new EnvOptions());
      Options bulkFile = kept(resources, DatabaseSettings.bulkFile());
      List<ColumnFamilyHandle> families = new ArrayList<>();
      List<ColumnFamilyDescriptor> wanted =
          new ArrayList<>(
              List.of(family("default", rows), family("chunks", rows), family("blocks", blocks)));
      BulkFamilies.names(directory).forEach(name -> wanted.add(family(name, large)));
      RocksDB db = kept(resources, RocksDB.open(options, directory.toString(), wanted, families));
      resources.addAll(families);
      BulkFamilies bulk =
          kept(resources, new BulkFamilies(db, large, families.subList(3, families.size())));
      opened = true;
      return new ChunkDatabase(
          resources,
          new Handles(db, families.get(1), families.get(2), bulk, environment, bulkFile));
    } finally {
      if (!opened) {
        closeAll(resources);
      }
    }
  }

  private static <R extends AutoCloseable> R kept(List<AutoCloseable> resources, R resource) {
    resources.add(resource);
    return resource;
  }

  private static ColumnFamilyDescriptor family(String name, ColumnFamilyOptions options) {
    return new ColumnFamilyDescriptor(name.getBytes(StandardCharsets.UTF_8), options);
  }

  /// How far a failure goes.
  private enum Use {
    /// Damage concerns what was looked for; a disk that does not answer, everything.
    LOOK,
    /// The same in the list of chunks, whose damage nothing but a person puts right.
    LIST,
    /// Whatever cannot be read is the damage of one block.
    BLOCK,
    /// RocksDB takes no change any more once it has met damage where it merges or writes files.
    CHANGE
  }

  /// Runs one piece of work on the open database.
  ///
  /// @throws ChunkRefusedException if it fails or the database is closed
  <T> T use(Work<T> work) {
    return calls.call(() -> run(work, Use.LOOK));
  }

  /// The same for work that takes as long as it likes, on a thread that only this disk needs.
  <T> T useAtLength(Work<T> work) {
    return run(work, Use.LOOK);
  }

  /// Completes when the disk has synced a write.
  CompletableFuture<Boolean> probe() {
    return calls.begin(() -> run(ChunkDatabase::tryWrite, Use.LOOK));
  }

  /// See {@link BulkFamilies#limit}. Touches neither the disk nor native objects.
  void limitFamilies(int files) {
    handles.bulk().limit(files);
  }

  DiskCalls calls() {
    return calls;
  }

  /// Reads rows of the list of chunks.
  <T> T readList(Work<T> work) {
    return calls.call(() -> run(work, Use.LIST));
  }

  /// Reads blocks of a chunk. A place of the disk that cannot be read damages that chunk and
  /// nothing else; if all of the disk has gone, the next change tells.
  <T> T readBlock(Work<T> work) {
    try (var _ = transfers.begin()) {
      return calls.call(() -> run(work, Use.BLOCK));
    }
  }

  /// Changes what is here.
  <T> T change(Work<T> work) {
    return calls.call(() -> run(work, Use.CHANGE));
  }

  private <T> T run(Work<T> work, Use use) {
    openness.readLock().lock();
    try {
      if (closed) {
        throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping");
      }
      return work.with(handles);
    } catch (RocksDBException e) {
      throw judged(e, use);
    } finally {
      openness.readLock().unlock();
    }
  }

  void release(Snapshot snapshot) {
    var _ =
        use(
            open -> {
              open.db().releaseSnapshot(snapshot);
              return true;
            });
  }

  /// Sees writes that wait until the disk has them.
  DiskStallDetector syncs() {
    return syncs;
  }

  /// Sees blocks that are read, or written to files. The system's memory answers for the disk now
  /// and then.
  DiskStallDetector transfers() {
    return transfers;
  }

  /// For how long the disk has not answered though somebody waits for it.
  long silentNanos() {
    return Math.max(syncs.silentNanos(), transfers.silentNanos());
  }

  /// Why the disk cannot be trusted with writes any more, if so.
  Optional<String> failure() {
    return failure.or(calls::givenUp);
  }

  /// What is wrong with the list of chunks, if damage was met there since the start. That is no
  /// failure: among the chunks that can still be read may be the last good copy of one (P6).
  Optional<String> listDamage() {
    return listDamage;
  }

  /// Whether a write has found the disk full and none has gone through since. RocksDB then takes
  /// none until it has flushed what it has, which it tries every few seconds; so one is tried here.
  boolean outOfSpace() {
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

  /// Writes a row that nobody reads, in the family that is otherwise empty.
  private static boolean tryWrite(Handles handles) throws RocksDBException {
    try (WriteOptions synced = new WriteOptions().setSync(true)) {
      handles.db().put(synced, SPACE_PROBE, new byte[0]);
      return true;
    }
  }

  private ChunkRefusedException judged(RocksDBException e, Use use) {
    Status status = e.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    String message = "the chunk store failed: " + String.valueOf(e.getMessage()).strip();
    if (ResourceExhaustion.ofDescriptors(message)) {
      // Says nothing of the disk. But RocksDB takes no change any more if it was its own log or
      // merge.
      if (use == Use.CHANGE && !changeable()) {
        failure = Optional.of(message);
      }
      return new ChunkRefusedException(ErrorCode.BUSY, message, e);
    }
    boolean unreadable = code == Status.Code.IOError && use == Use.BLOCK;
    if (code == Status.Code.Corruption || unreadable) {
      if (use == Use.LIST) {
        listDamage = Optional.of(message);
      }
      if (use == Use.CHANGE && !changeable()) {
        failure = Optional.of(message);
      }
      return new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, message, e);
    }
    // Not every part of RocksDB says so by the code.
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

  /// Whether it takes changes at all. One file that is damaged on its way in is no reason not to.
  private boolean changeable() {
    try {
      return tryWrite(handles);
    } catch (RocksDBException e) {
      return false;
    }
  }

  @Override
  public void close() {
    openness.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        closeAll(resources);
      }
    } finally {
      openness.writeLock().unlock();
    }
  }

  private static void closeAll(List<AutoCloseable> resources) {
    for (AutoCloseable resource : resources.reversed()) {
      try {
        resource.close();
      } catch (Exception e) {
        throw new IllegalStateException("closing the chunk store", e);
      }
    }
  }

  /// Work that needs the open database.
  @FunctionalInterface
  interface Work<T> {
    T with(Handles handles) throws RocksDBException;
  }

  /// The native objects, valid inside {@link #use} only.
  record Handles(
      RocksDB db,
      ColumnFamilyHandle chunks,
      ColumnFamilyHandle blocks,
      BulkFamilies bulk,
      EnvOptions environment,
      Options bulkFile) {}
}
