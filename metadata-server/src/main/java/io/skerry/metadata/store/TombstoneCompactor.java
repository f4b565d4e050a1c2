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

/// Keeps tombstones from slowing down directory listings. RocksDB drops tombstones only when later
/// writes trigger a compaction of their range, which may never happen for an emptied directory.
/// After a slow scan, this class counts the tombstones in the range and compacts it if they are the
/// cause.
final class TombstoneCompactor implements AutoCloseable {
  /// This many tombstones add milliseconds to a listing and always trigger a compaction.
  static final int MIN_MARKS = 10_000;

  /// Fewer tombstones than this cost less than the rest of a request.
  private static final int MARKS_FEW = 200;

  /// Between the two thresholds, a range is compacted once skipping its tombstones has cost about
  /// as much as a compaction.
  private static final long MIN_STEPS = 200_000;

  private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompactor.class);
  private static final long SLOW_NANOS = 200_000;
  private static final long ROW_NANOS = 4_000;
  private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// Limits the duty cycle to 10%. Compaction may not help while a backup pins tombstones or a busy
  /// directory keeps creating them.
  private static final int REST_FACTOR = 9;

  private final RocksDB rocks;
  private final Semaphore idle = new Semaphore(1);
  private final CompactRangeOptions merging =
      new CompactRangeOptions()
          .setCanceled(false) // the flag must exist before a compaction starts
          .setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(
              CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
  private final AtomicLong slowScans = new AtomicLong();
  private volatile long restedAtNanos = System.nanoTime();

  TombstoneCompactor(RocksDB rocks) {
    this.rocks = rocks;
  }

  /// Records a completed scan and examines its range in the background if it was slow.
  ///
  /// @param end exclusive upper bound of the scanned range
  /// @param rows number of rows returned
  void scanned(byte[] from, byte[] end, int rows, long beganNanos) {
    long now = System.nanoTime();
    if (now - beganNanos <= SLOW_NANOS + rows * ROW_NANOS) {
      return;
    }
    slowScans.incrementAndGet();
    if (now - restedAtNanos >= 0 && idle.tryAcquire()) {
      try {
        Thread.ofPlatform().name("tombstone-compactor").daemon().start(() -> examine(from, end, rows));
      } catch (OutOfMemoryError e) {
        idle.release(); // cannot start a thread; the next slow scan retries
      }
    }
  }

  private void examine(byte[] from, byte[] end, int rows) {
    long began = System.nanoTime();
    try {
      Stretch seen = walk(from, end, rows);
      // This scan is a sample of all slow scans, so frequently listed ranges are picked more often.
      if (seen.marks() < Math.clamp(rows, MARKS_FEW, MIN_MARKS)) {
        slowScans.set(0);
      } else if (seen.marks() >= MIN_MARKS || seen.marks() * slowScans.get() >= MIN_STEPS) {
        slowScans.set(0);
        rocks.compactRange(rocks.getDefaultColumnFamily(), from, seen.end(), merging);
        LOG.atInfo().addKeyValue("tombstones", seen.marks()).log("compacted dentry tombstones");
      }
    } catch (RocksDBException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("tombstone compaction failed");
    } finally {
      long now = System.nanoTime();
      restedAtNanos = now + Math.max(MIN_REST_NANOS, REST_FACTOR * (now - began));
      idle.release();
    }
  }

  /// @param end the key at which counting stopped
  @SuppressWarnings("ArrayRecordComponent") // the array is never modified
  record Stretch(long marks, byte[] end) {}

  /// Counts the tombstones skipped while iterating over `rows` rows and on to the next one.
  Stretch walk(byte[] from, byte[] end, int rows) throws RocksDBException {
    rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
    try (PerfContext counts = rocks.getPerfContext();
        Slice bound = new Slice(end);
        ReadOptions options = new ReadOptions().setIterateUpperBound(bound).setFillCache(false);
        RocksIterator walk = rocks.newIterator(options)) {
      counts.reset();
      walk.seek(from);
      for (int row = 0; row < rows && walk.isValid(); row++) {
        walk.next();
      }
      walk.status();
      return new Stretch(counts.getInternalDeleteSkippedCount(), walk.isValid() ? walk.key() : end);
    }
  }

  /// Cancels and awaits any running compaction. Must be called before the database is closed.
  @Override
  public void close() {
    merging.setCanceled(true);
    idle.acquireUninterruptibly();
    merging.close();
  }
}
