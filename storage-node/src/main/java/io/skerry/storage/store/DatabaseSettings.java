package io.skerry.storage.store;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableDBOptions;
import org.rocksdb.Options;
import org.rocksdb.WALRecoveryMode;

/// RocksDB options. Memtables take at most 16 MiB, and [StoreResources] bounds the caches.
final class DatabaseSettings {
  private static final long MIB = 1L << 20;
  private static final long ROWS_BUFFER_BYTES = 4 * MIB;
  private static final long MAX_LOG_BYTES = 16 * MIB;

  /// An upper bound for the index of one segment.
  private static final long OPEN_FILE_BYTES = MIB / 4;

  /// RocksDB preloads up to a quarter of its table cache, and fails to open if one of those files
  /// is corrupt. With this limit, its minimum, it preloads two files, starting with the index.
  private static final int OPEN_FILES_AT_STARTUP = 20;

  private DatabaseSettings() {}

  static DBOptions database(boolean mayCreate, StoreResources limits) {
    return new DBOptions()
        .setCreateIfMissing(mayCreate)
        .setCreateMissingColumnFamilies(mayCreate)
        .setParanoidChecks(true)
        // Most reads are sequential, so allow kernel read-ahead.
        .setAdviseRandomOnOpen(false)
        // A power failure can leave a hole in the log's unacknowledged tail, followed by more data.
        // If earlier corruption truncates the log, anti-entropy detects the loss and repair
        // restores it.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setMaxTotalWalSize(MAX_LOG_BYTES)
        .setMaxBackgroundJobs(limits.backgroundThreads())
        .setMaxOpenFiles(OPEN_FILES_AT_STARTUP)
        .setTableCacheNumshardbits(2)
        .setSkipStatsUpdateOnDbOpen(true)
        // Keeps the index and the ledger consistent even if the log is truncated.
        .setAtomicFlush(true)
        .setBytesPerSync(MIB)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(4)
        .setMaxLogFileSize(4 * MIB)
        .setStatsDumpPeriodSec(0);
  }

  static MutableDBOptions afterOpen(StoreResources limits) {
    int files = Math.clamp(limits.cacheBytes() / OPEN_FILE_BYTES, OPEN_FILES_AT_STARTUP, 1_024);
    return MutableDBOptions.builder().setMaxOpenFiles(files).build();
  }

  static LRUCache cache(StoreResources limits) {
    return new LRUCache(limits.cacheBytes());
  }

  /// The table indexes grow with the chunk count, so they are partitioned and kept in the cache.
  static ColumnFamilyOptions rows(LRUCache cache) {
    return new ColumnFamilyOptions()
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setWriteBufferSize(ROWS_BUFFER_BYTES)
        .setMaxWriteBufferNumber(2)
        .setTableFormatConfig(
            new BlockBasedTableConfig()
                .setBlockCache(cache)
                .setIndexType(IndexType.kTwoLevelIndexSearch));
  }

  /// RocksDB must not compact segments: that would invalidate offsets, and one corrupt byte would
  /// make it reject all further writes.
  static ColumnFamilyOptions segments() {
    return new ColumnFamilyOptions()
        .setDisableAutoCompactions(true)
        .setWriteBufferSize(ROWS_BUFFER_BYTES)
        .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
  }

  /// Produces the layout of [SegmentFormat].
  static Options segmentFile() {
    return new Options()
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true).setBlockSize(1));
  }

  /// Disables RocksDB's write buffer, so that an unfinished segment can be synced.
  static EnvOptions sharedIo() {
    return new EnvOptions().setWritableFileMaxBufferSize(0);
  }
}
