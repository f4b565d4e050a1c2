package io.skerry.storage.store;

import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.Options;
import org.rocksdb.SstPartitionerFactory;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.WALRecoveryMode;

/// RocksDB options. Regardless of load, native memory use is about 32 MiB of block cache plus at
/// most 50 MiB of memtables.
final class DatabaseSettings {
  private static final long MIB = 1L << 20;
  private static final long CACHE_BYTES = 32 * MIB;
  private static final long BLOCKS_BUFFER_BYTES = 16 * MIB;
  private static final long ROWS_BUFFER_BYTES = 4 * MIB;
  private static final long MAX_LOG_BYTES = 64 * MIB;
  private static final int MAX_OPEN_FILES = 512;

  /// Larger than any chunk.
  private static final long BULK_FILE_BYTES = 128 * MIB;

  /// Default blob garbage collection age cutoff. [SpaceReclaimer] overrides it when the disk is
  /// full.
  static final double DEFAULT_BLOB_GC_CUTOFF = 0.25;

  private DatabaseSettings() {}

  static DBOptions database(boolean mayCreate) {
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
        .setMaxBackgroundJobs(2)
        .setMaxOpenFiles(MAX_OPEN_FILES)
        .setBytesPerSync(MIB)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(4)
        .setMaxLogFileSize(4 * MIB)
        .setStatsDumpPeriodSec(0);
  }

  static LRUCache cache() {
    return new LRUCache(CACHE_BYTES);
  }

  /// Stores small chunks' blocks in blob files so that compaction does not read them: one corrupt
  /// byte would make RocksDB reject all further writes. {@link #blobGc} controls when it may read
  /// them.
  static ColumnFamilyOptions blocks(LRUCache cache) {
    return family(cache, BLOCKS_BUFFER_BYTES)
        .setEnableBlobFiles(true)
        .setMinBlobSize(0)
        .setEnableBlobGarbageCollection(false)
        .setBlobGarbageCollectionAgeCutoff(DEFAULT_BLOB_GC_CUTOFF);
  }

  /// Enables or disables blob garbage collection, which moves live blocks out of old blob files to
  /// reclaim space.
  static MutableColumnFamilyOptions blobGc(boolean enabled) {
    return MutableColumnFamilyOptions.builder().setEnableBlobGarbageCollection(enabled).build();
  }

  /// Sets the fraction of blob files, oldest first, that garbage collection rewrites.
  static MutableColumnFamilyOptions blobGcCutoff(double fraction) {
    return MutableColumnFamilyOptions.builder().setBlobGarbageCollectionAgeCutoff(fraction).build();
  }

  static ColumnFamilyOptions rows(LRUCache cache) {
    return family(cache, ROWS_BUFFER_BYTES);
  }

  /// Partitions compaction output by chunk, so that each bulk chunk stays in its own file and can
  /// be dropped whole.
  static ColumnFamilyOptions bulk(LRUCache cache, SstPartitionerFactory byChunk) {
    return rows(cache).setSstPartitionerFactory(byChunk).setTargetFileSizeBase(BULK_FILE_BYTES);
  }

  static SstPartitionerFactory byChunk() {
    return new SstPartitionerFixedPrefixFactory(ChunkKeys.ROW_BYTES);
  }

  private static ColumnFamilyOptions family(LRUCache cache, long bufferBytes) {
    return new ColumnFamilyOptions()
        .setCompressionType(CompressionType.NO_COMPRESSION) // ciphertext does not compress
        .setWriteBufferSize(bufferBytes)
        .setMaxWriteBufferNumber(2)
        .setTableFormatConfig(new BlockBasedTableConfig().setBlockCache(cache));
  }

  /// Options for writing the SST file of a bulk chunk.
  static Options bulkFile() {
    return new Options()
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setBytesPerSync(MIB)
        .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
  }
}
