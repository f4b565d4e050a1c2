package io.skerry.metadata.store;

import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.Snapshot;

/// A reference-counted RocksDB snapshot plus the changes buffered since it was taken. All views
/// opened before the next database write share it.
final class SharedSnapshot {
  private final Database database;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final ReadOptions inMemory;
  private final UnflushedRows recent = new UnflushedRows();
  private final long storedIndex;
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile long index;

  /// @param database must not be written concurrently. The snapshot takes over one reference to it.
  /// @param storedIndex index of the last entry written to the database
  SharedSnapshot(Database database, long storedIndex) {
    this.database = database;
    this.snapshot = database.rocks().getSnapshot();
    this.options = new ReadOptions().setSnapshot(snapshot);
    this.inMemory = new ReadOptions(options).setReadTier(ReadTier.BLOCK_CACHE_TIER);
    this.storedIndex = storedIndex;
    this.index = storedIndex;
  }

  Database database() {
    return database;
  }

  Snapshot snapshot() {
    return snapshot;
  }

  ReadOptions options() {
    return options;
  }

  /// Returns options under which a read fails instead of accessing the disk.
  ReadOptions inMemory() {
    return inMemory;
  }

  UnflushedRows recent() {
    return recent;
  }

  /// Makes an entry visible to new views. All its changes must already be buffered.
  void show(long entry) {
    index = entry;
  }

  boolean ahead() {
    return index > storedIndex;
  }

  /// Returns the Raft index of the last visible entry.
  long index() {
    return index;
  }

  /// Acquires a reference. Returns false if the snapshot has already been released.
  boolean retain() {
    int held;
    do {
      held = references.get();
      if (held == 0) {
        return false;
      }
    } while (!references.compareAndSet(held, held + 1));
    return true;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      options.close();
      inMemory.close();
      database.rocks().releaseSnapshot(snapshot);
      snapshot.close();
      database.release();
    }
  }
}
