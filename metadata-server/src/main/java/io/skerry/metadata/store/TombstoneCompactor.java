package io.skerry.metadata.store;

import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.PerfContext;
import org.rocksdb.PerfLevel;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps tombstones from slowing down repeated scans. RocksDB drops tombstones only when later
/// writes trigger a compaction of their range, which may never happen for an emptied directory.
/// After a slow scan, this class counts the tombstones in the range and compacts it if they are the
/// cause.
final class TombstoneCompactor implements AutoCloseable {
  /// This many tombstones add milliseconds to a listing and always trigger a compaction.
  static final int MANY_TOMBSTONES = 10_000;

  /// Fewer tombstones than this cost less than the rest of a request.
  private static final int FEW_TOMBSTONES = 200;

  /// Between the two thresholds, a range is compacted once skipping its tombstones has cost about
  /// as much as a compaction.
  private static final long MIN_TOTAL_SKIPS = 200_000;

  private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompactor.class);
  private static final long SLOW_NANOS = 200_000;
  private static final long ROW_NANOS = 4_000;
  private static final long MIN_COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Limits the duty cycle to 10%. Compaction may not help while a backup pins tombstones or a busy
  /// directory keeps creating them.
  private static final int COOLDOWN_FACTOR = 9;

  private final RocksDB rocks;
  private final Semaphore idle = new Semaphore(1);
  private final CompactRangeOptions compactOptions =
      new CompactRangeOptions()
          .setCanceled(false) // the flag must exist before a compaction starts
          .setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(
              CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
  private final AtomicLong slowScans = new AtomicLong();
  private volatile long nextRunNanos = System.nanoTime();

  TombstoneCompactor(RocksDB rocks) {
    this.rocks = rocks;
  }

  /// Records a completed scan and examines its range in the background if it was slow.
  ///
  /// @param end exclusive upper bound of the scanned range
  /// @param rows number of rows returned
  void onScan(byte[] from, byte[] end, int rows, long startNanos) {
    long now = System.nanoTime();
    if (now - startNanos <= SLOW_NANOS + rows * ROW_NANOS) {
      return;
    }
    slowScans.incrementAndGet();
    if (now - nextRunNanos >= 0 && idle.tryAcquire()) {
      try {
        Thread.ofPlatform()
            .name("tombstone-compactor")
            .daemon()
            .start(() -> examine(from, end, rows));
      } catch (OutOfMemoryError e) {
        idle.release(); // cannot start a thread; the next slow scan retries
      }
    }
  }

  private void examine(byte[] from, byte[] end, int rows) {
    long startNanos = System.nanoTime();
    try {
      RangeSample sample = countTombstones(from, end, rows);
      // This scan is a sample of all slow scans, so frequently listed ranges are picked more often.
      if (sample.tombstones() < Math.clamp(rows, FEW_TOMBSTONES, MANY_TOMBSTONES)) {
        slowScans.set(0);
      } else if (sample.tombstones() >= MANY_TOMBSTONES
          || sample.tombstones() * slowScans.get() >= MIN_TOTAL_SKIPS) {
        slowScans.set(0);
        rocks.compactRange(rocks.getDefaultColumnFamily(), from, sample.end(), compactOptions);
        LOG.atInfo().addKeyValue("tombstones", sample.tombstones()).log("compacted tombstones");
      }
    } catch (RocksDBException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("tombstone compaction failed");
    } finally {
      long now = System.nanoTime();
      nextRunNanos = now + Math.max(MIN_COOLDOWN_NANOS, COOLDOWN_FACTOR * (now - startNanos));
      idle.release();
    }
  }

  /// @param end the key at which counting stopped
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  record RangeSample(long tombstones, byte[] end) {}

  /// Counts the tombstones skipped while iterating over `rows` rows and on to the next one.
  RangeSample countTombstones(byte[] from, byte[] end, int rows) throws RocksDBException {
    rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
    try (PerfContext counts = rocks.getPerfContext();
        Slice bound = new Slice(end);
        ReadOptions options = new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
        RocksIterator iterator = rocks.newIterator(options)) {
      counts.reset();
      iterator.seek(from);
      for (int row = 0; row < rows && iterator.isValid(); row++) {
        iterator.next();
      }
      iterator.status();
      return new RangeSample(
          counts.getInternalDeleteSkippedCount(), iterator.isValid() ? iterator.key() : end);
    }
  }

  /// Cancels and awaits any running compaction. Must be called before the database is closed.
  @Override
  public void close() {
    compactOptions.setCanceled(true);
    idle.acquireUninterruptibly();
    compactOptions.close();
  }
}
