package io.skerry.metadata.store;

import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.Snapshot;

/// One RocksDB snapshot and what entries have changed since, shared by all views that are taken
/// until the database is written again: whoever lets go of it last releases it.
final class SharedSnapshot {
  private final Database database;
  private final Snapshot snapshot;
  private final ReadOptions options;
  private final ReadOptions inMemory;
  private final UnflushedRows recent = new UnflushedRows();
  private final long storedIndex;
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile long index;

  /// @param database that nobody writes meanwhile; a reference is held already and released with
  ///   this sight
  /// @param storedIndex of the last entry in it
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

  /// With these a read fails that needs the disk.
  ReadOptions inMemory() {
    return inMemory;
  }

  UnflushedRows recent() {
    return recent;
  }

  /// All changes of the entry with this index are among the recent rows.
  void show(long entry) {
    index = entry;
  }

  /// Whether it shows entries that the database does not have.
  boolean ahead() {
    return index > storedIndex;
  }

  /// Raft index of the last entry that it shows.
  long index() {
    return index;
  }

  /// Takes a reference; false if it is released already.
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
