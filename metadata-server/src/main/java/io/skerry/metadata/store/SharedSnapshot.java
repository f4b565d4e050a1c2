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
  private final ReadOptions cacheOnlyOptions;
  private final UnflushedRows unflushed = new UnflushedRows();
  private final EmptyRanges emptyRanges = new EmptyRanges();
  private final long storedIndex;
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile long index;

  /// @param database must not be written concurrently. The snapshot takes over one reference to it.
  /// @param storedIndex index of the last entry written to the database
  SharedSnapshot(Database database, long storedIndex) {
    this.database = database;
    this.snapshot = database.rocks().getSnapshot();
    this.options = new ReadOptions().setSnapshot(snapshot);
    this.cacheOnlyOptions = new ReadOptions(options).setReadTier(ReadTier.BLOCK_CACHE_TIER);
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
  ReadOptions cacheOnlyOptions() {
    return cacheOnlyOptions;
  }

  EmptyRanges emptyRanges() {
    return emptyRanges;
  }

  UnflushedRows unflushed() {
    return unflushed;
  }

  /// Makes an entry visible to new views. All its changes must already be buffered.
  void publish(long entryIndex) {
    index = entryIndex;
  }

  boolean hasUnflushedEntries() {
    return index > storedIndex;
  }

  /// Returns the Raft index of the last visible entry.
  long index() {
    return index;
  }

  /// Acquires a reference. Returns false if the snapshot has already been released.
  boolean retain() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) != 0;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      options.close();
      cacheOnlyOptions.close();
      database.rocks().releaseSnapshot(snapshot);
      snapshot.close();
      database.release();
    }
  }
}
