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

/// How RocksDB is set up. Memory outside the heap: about 32 MiB of cache and at most 50 MiB of
/// tables that are not flushed yet, whatever the load.
final class DatabaseSettings {
  private static final long MIB = 1L << 20;
  private static final long CACHE_BYTES = 32 * MIB;
  private static final long BLOCKS_BUFFER_BYTES = 16 * MIB;
  private static final long ROWS_BUFFER_BYTES = 4 * MIB;
  private static final long MAX_LOG_BYTES = 64 * MIB;
  private static final int MAX_OPEN_FILES = 512;

  /// More than any chunk has.
  private static final long BULK_FILE_BYTES = 128 * MIB;

  /// Unless there is no room.
  static final double GATHERED_PART = 0.25;

  private DatabaseSettings() {}

  static DBOptions database(boolean mayCreate) {
    return new DBOptions()
        .setCreateIfMissing(mayCreate)
        .setCreateMissingColumnFamilies(mayCreate)
        .setParanoidChecks(true)
        // Most reads go through whole chunks: the kernel may read ahead of them.
        .setAdviseRandomOnOpen(false)
        // A power cut may leave a hole in the last record, with more behind it: none of that was
        // acknowledged. What damage further up cuts off, digests find, and others have it.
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

  /// Blocks of small chunks lie in files beside the tables, so that merging tables does not read
  /// them: RocksDB would take no write any more once it met a single byte there that has flipped.
  /// {@link #gathering} says when it may read them.
  static ColumnFamilyOptions blocks(LRUCache cache) {
    return family(cache, BLOCKS_BUFFER_BYTES)
        .setEnableBlobFiles(true)
        .setMinBlobSize(0)
        .setEnableBlobGarbageCollection(false)
        .setBlobGarbageCollectionAgeCutoff(GATHERED_PART);
  }

  /// Whether blocks that are left over in old files are written to new ones, to free room.
  static MutableColumnFamilyOptions gathering(boolean allowed) {
    return MutableColumnFamilyOptions.builder().setEnableBlobGarbageCollection(allowed).build();
  }

  /// How many of the files with blocks, oldest first, merging looks into for that.
  static MutableColumnFamilyOptions gatheredPart(double part) {
    return MutableColumnFamilyOptions.builder().setBlobGarbageCollectionAgeCutoff(part).build();
  }

  static ColumnFamilyOptions rows(LRUCache cache) {
    return family(cache, ROWS_BUFFER_BYTES);
  }

  /// Where RocksDB writes bulk chunks anew, each stays one file, and so is dropped whole.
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

  /// Of the files that bulk chunks are written to.
  static Options bulkFile() {
    return new Options()
        .setCompressionType(CompressionType.NO_COMPRESSION)
        .setBytesPerSync(MIB)
        .setTableFormatConfig(new BlockBasedTableConfig().setNoBlockCache(true));
  }
}
