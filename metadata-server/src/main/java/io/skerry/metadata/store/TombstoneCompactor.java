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

/// Keeps listings from stepping over names that were deleted. RocksDB drops their marks when later
/// writes happen to merge that place, which for a directory that was emptied may be never; so a
/// stretch that somebody has found slow is looked at, and merged if marks are the reason.
final class TombstoneCompactor implements AutoCloseable {
  /// Some milliseconds for whoever lists.
  static final int MIN_MARKS = 10_000;

  /// Fewer cost less than the rest of a call.
  private static final int MARKS_FEW = 200;

  /// Between the two, marks go when the steps over them have cost about what merging does.
  private static final long MIN_STEPS = 200_000;

  private static final Logger LOG = LoggerFactory.getLogger(TombstoneCompactor.class);
  private static final long SLOW_NANOS = 200_000;
  private static final long ROW_NANOS = 4_000;
  private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(1);

  /// An open backup keeps marks, and a busy queue makes new ones: this works a tenth of the time.
  private static final int REST_FACTOR = 9;

  private final RocksDB rocks;
  private final Semaphore idle = new Semaphore(1);
  private final CompactRangeOptions merging =
      new CompactRangeOptions()
          .setCanceled(false) // RocksDB looks only at a flag that was there when it began
          .setExclusiveManualCompaction(false)
          .setBottommostLevelCompaction(
              CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
  private final AtomicLong slowScans = new AtomicLong();
  private volatile long restedAtNanos = System.nanoTime();

  TombstoneCompactor(RocksDB rocks) {
    this.rocks = rocks;
  }

  /// Takes note of a scan that has just ended.
  ///
  /// @param end behind the range that it was a part of
  /// @param rows that it has found
  void scanned(byte[] from, byte[] end, int rows, long beganNanos) {
    long now = System.nanoTime();
    if (now - beganNanos <= SLOW_NANOS + rows * ROW_NANOS) {
      return;
    }
    slowScans.incrementAndGet();
    if (now - restedAtNanos >= 0 && idle.tryAcquire()) {
      try {
        Thread.ofPlatform().name("tombstones").daemon().start(() -> examine(from, end, rows));
      } catch (OutOfMemoryError e) {
        idle.release(); // no thread is to be had; another scan will be slow
      }
    }
  }

  private void examine(byte[] from, byte[] end, int rows) {
    long began = System.nanoTime();
    try {
      Stretch seen = walk(from, end, rows);
      // This scan stands for all slow ones: the more often a stretch is listed, the likelier it is.
      if (seen.marks() < Math.clamp(rows, MARKS_FEW, MIN_MARKS)) {
        slowScans.set(0);
      } else if (seen.marks() >= MIN_MARKS || seen.marks() * slowScans.get() >= MIN_STEPS) {
        slowScans.set(0);
        rocks.compactRange(rocks.getDefaultColumnFamily(), from, seen.end(), merging);
        LOG.atInfo().addKeyValue("marks", seen.marks()).log("deleted names merged away");
      }
    } catch (RocksDBException e) {
      LOG.atWarn().addKeyValue("why", e.getMessage()).log("deleted names not merged away");
    } finally {
      long now = System.nanoTime();
      restedAtNanos = now + Math.max(MIN_REST_NANOS, REST_FACTOR * (now - began));
      idle.release();
    }
  }

  /// @param end of what was walked over
  @SuppressWarnings("ArrayRecordComponent") // handed over, not changed
  record Stretch(long marks, byte[] end) {}

  /// Walks over so many rows, up to the next one.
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

  /// Ends what is under way; the database is still open.
  @Override
  public void close() {
    merging.setCanceled(true);
    idle.acquireUninterruptibly();
    merging.close();
  }
}
