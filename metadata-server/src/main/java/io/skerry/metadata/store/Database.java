package io.skerry.metadata.store;

import io.skerry.daemon.runtime.ResourceExhaustion;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The RocksDB instance of one metadata group. It is reference-counted by the store and its views,
/// and closes on the last release.
final class Database {
  /// Key of the applied index. It sorts before all rows, because table numbers start at 1.
  static final byte[] INDEX_KEY = {0};

  private static final Logger LOG = LoggerFactory.getLogger(Database.class);

  /// Every flush spans all tables, so every four flushes rewrite the whole base level. That level
  /// is therefore about the size of four flushes. In deeper levels, new rows mostly fall at the end
  /// of their table and only the files there are rewritten.
  private static final int BASE_LEVEL_WRITE_BUFFERS = 2;

  private static final long FILE_BYTES = 4L << 20;

  /// Deeper levels use larger files to limit the file count of a large store.
  private static final int FILE_GROWTH = 4;

  /// Inline file data goes to blob files, so that compaction does not rewrite it repeatedly.
  private static final int MIN_BLOB_BYTES = 1 << 10;

  private static final int MAX_OPEN_FILES = 256;
  private static final int BLOOM_BITS = 10;

  /// Fraction of the write buffer used for a Bloom filter. Every create starts with a negative
  /// lookup.
  private static final double MEMTABLE_BLOOM_RATIO = 0.02;

  /// Filters and indexes are partitioned. Those of a large SST file would otherwise exceed a cache
  /// shard and be reread on every lookup.
  private static final int METADATA_BLOCK_BYTES = 8 << 10;

  private static final int MAX_INFO_LOG_FILES = 2;

  private final RocksDB rocks;
  private final Options options;
  private final Path directory;
  private final TombstoneCompactor tombstones;
  private final OutcomeBounds outcomes;
  private final RowCache rowCache = new RowCache();
  private final LastChanges lastChanges = new LastChanges();
  private final AtomicInteger references = new AtomicInteger(1);
  private volatile boolean deleteWhenClosed;
  private volatile Optional<String> corruption = Optional.empty();

  private Database(RocksDB rocks, Options options, Path directory) {
    this.rocks = rocks;
    this.options = options;
    this.directory = directory;
    this.tombstones = new TombstoneCompactor(rocks);
    this.outcomes = new OutcomeBounds(rocks);
  }

  static Database open(Path directory, boolean create) throws RocksDBException {
    StoreResources.Shared resources = StoreResources.get();
    Options options =
        new Options()
            .setCreateIfMissing(create)
            .setAtomicFlush(true)
            .setMaxOpenFiles(MAX_OPEN_FILES)
            .setMaxBackgroundJobs(resources.backgroundJobs())
            .setKeepLogFileNum(MAX_INFO_LOG_FILES)
            .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
            .setWriteBufferSize(resources.writeBufferBytes())
            .setMaxWriteBufferNumber(2)
            .setMemtableWholeKeyFiltering(true)
            .setMemtablePrefixBloomSizeRatio(MEMTABLE_BLOOM_RATIO)
            .setMaxBytesForLevelBase(BASE_LEVEL_WRITE_BUFFERS * resources.writeBufferBytes())
            .setTargetFileSizeBase(FILE_BYTES)
            .setTargetFileSizeMultiplier(FILE_GROWTH)
            .setEnableBlobFiles(true)
            .setMinBlobSize(MIN_BLOB_BYTES)
            .setEnableBlobGarbageCollection(true)
            .setTableFormatConfig(
                new BlockBasedTableConfig()
                    .setBlockCache(resources.blockCache())
                    .setCacheIndexAndFilterBlocks(true)
                    .setPinL0FilterAndIndexBlocksInCache(true)
                    .setIndexType(IndexType.kTwoLevelIndexSearch)
                    .setPartitionFilters(true)
                    .setMetadataBlockSize(METADATA_BLOCK_BYTES)
                    .setFilterPolicy(new BloomFilter(BLOOM_BITS)));
    try {
      return new Database(RocksDB.open(options, directory.toString()), options, directory);
    } catch (RocksDBException e) {
      options.close();
      throw e;
    }
  }

  RocksDB rocks() {
    return rocks;
  }

  RowCache rowCache() {
    return rowCache;
  }

  LastChanges lastChanges() {
    return lastChanges;
  }

  OutcomeBounds outcomes() {
    return outcomes;
  }

  TombstoneCompactor tombstones() {
    return tombstones;
  }

  Path directory() {
    return directory;
  }

  /// Returns the index of the last entry written to this database, or 0 if it is new.
  long appliedIndex() throws RocksDBException {
    byte[] value = rocks.get(INDEX_KEY);
    return value == null ? 0 : ByteBuffer.wrap(value).getLong();
  }

  Optional<String> corruption() {
    return corruption;
  }

  void reportCorruption(String description) {
    if (corruption.isEmpty()) {
      corruption = Optional.of(description);
      LOG.atError().addKeyValue("error", description).log("corrupt metadata rows detected");
    }
  }

  /// Records a read error as corruption, unless it is transient, and returns the exception to
  /// throw.
  StoreFailedException readFailed(RocksDBException e) {
    String message = "rows in " + directory + " cannot be read: " + e.getMessage();
    if (!ResourceExhaustion.isOutOfFileDescriptors(message)) {
      reportCorruption(message);
    }
    return new StoreFailedException(message, e);
  }

  /// Acquires a reference. Returns false if the database is already closed.
  boolean retain() {
    return references.getAndUpdate(count -> count == 0 ? 0 : count + 1) != 0;
  }

  void release() {
    if (references.decrementAndGet() == 0) {
      rowCache.clear();
      tombstones.close();
      rocks.close();
      options.close();
      if (deleteWhenClosed) {
        remove();
      }
    }
  }

  /// Arranges for the files to be deleted when the last reference is released.
  void deleteWhenClosed() {
    deleteWhenClosed = true;
  }

  private void remove() {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      LOG.warn("cannot delete obsolete database {}; will retry at next start", directory, e);
    }
  }
}
