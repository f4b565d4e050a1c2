package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkRefusedException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reclaims the space of deleted chunks on its own thread. It deletes empty segments, and rewrites
/// retired ones and those with enough garbage, emptiest first. Its work list is in the [Ledger] and
/// survives a restart. Thread-safe.
final class SpaceReclaimer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

  /// A rewrite copies at most four bytes for each byte that it frees.
  private static final double MIN_GARBAGE = 0.2;

  private static final double MIN_GARBAGE_WHEN_FULL = 0.03;

  /// Deletions come in bursts, which often empty a segment and make its rewrite unnecessary.
  private static final Duration SETTLE_TIME = Duration.ofSeconds(10);

  private static final Duration CORRUPTION_DELAY = Duration.ofHours(1);
  private static final Duration MIN_PAUSE = Duration.ofMillis(250);
  private static final int MAX_SEGMENTS_PER_PASS = 1_024;
  private static final long MAX_COPIED_BYTES_PER_PASS = 1L << 30;

  /// Free space that a rewrite leaves for the index.
  private static final long HEADROOM_BYTES = 1 << 20;

  private final RocksChunkStore store;
  private final Segments segments;
  private final SegmentRewriter rewriter;

  /// The [System#nanoTime] before which a segment is not rewritten.
  private final Map<Long, Long> deferred = new ConcurrentHashMap<>();

  private final Semaphore wakeups = new Semaphore(1);
  private final CountDownLatch stop = new CountDownLatch(1);
  private final Thread thread;
  private volatile boolean full;

  SpaceReclaimer(RocksChunkStore store, Segments segments) {
    this.store = store;
    this.segments = segments;
    this.rewriter = new SegmentRewriter(store, this::isStopping);
    this.thread = Thread.ofPlatform().name("space-reclaimer").daemon().unstarted(this::run);
  }

  void start() {
    segments.setRetirementListener(wakeups::release);
    thread.start();
  }

  /// Reports that the ledger shows new garbage in a segment.
  void onGarbage(long segment) {
    defer(segment, full ? Duration.ZERO : SETTLE_TIME);
    wakeups.release();
  }

  void setFull(boolean isFull) {
    if (full != isFull) {
      full = isFull;
      wakeups.release();
    }
  }

  private void defer(long segment, Duration delay) {
    deferred.put(segment, System.nanoTime() + delay.toNanos());
  }

  private boolean isStopping() {
    return stop.getCount() == 0;
  }

  private void run() {
    try {
      while (!isStopping() && store.failure().isEmpty()) {
        long now = System.nanoTime();
        long wait =
            deferred.values().stream().mapToLong(it -> it - now).min().orElse(Long.MAX_VALUE);
        var _ = wakeups.tryAcquire(wait, TimeUnit.NANOSECONDS);
        wakeups.drainPermits();
        var _ = stop.await(tryPass(), TimeUnit.NANOSECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /// Returns the nanoseconds to pause, which leave half of the time to clients unless the disk is
  /// full.
  private long tryPass() {
    long startNanos = System.nanoTime();
    try {
      deferred.values().removeIf(due -> due - startNanos <= 0);
      if (!isStopping() && runPass()) {
        wakeups.release();
      }
      return Math.max(MIN_PAUSE.toNanos(), full ? 0 : System.nanoTime() - startNanos);
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("space reclamation failed");
      wakeups.release();
      return SETTLE_TIME.toNanos();
    }
  }

  /// Reclaims what it can without waiting for deletions to settle, for tests.
  synchronized void reclaimNow() {
    deferred.clear();
    if (runPass()) {
      wakeups.release();
    }
  }

  /// @return whether another pass may find more work
  private synchronized boolean runPass() {
    List<Ledger.Usage> candidates = candidates();
    if (candidates.isEmpty()) {
      return !store.database().tryDeleteObsoleteFiles();
    }
    long copied = 0;
    for (Ledger.Usage usage : candidates) {
      if (isStopping() || copied >= MAX_COPIED_BYTES_PER_PASS) {
        break;
      }
      if (usage.liveBytes() > 0 && segments.usableBytes() < usage.liveBytes() + HEADROOM_BYTES) {
        defer(usage.segment(), SETTLE_TIME);
      } else if (isDue(usage) && segments.tryFreeze(usage.segment())) {
        reclaim(usage.segment());
        copied += usage.liveBytes();
      }
    }
    return true;
  }

  private void reclaim(long segment) {
    try {
      if (rewriter.evacuate(segment)) {
        segments.drop(segment);
        store.commits().submit(update -> update.forget(segment)).join();
        return;
      }
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot rewrite segment");
    }
    deferred.putIfAbsent(segment, System.nanoTime() + CORRUPTION_DELAY.toNanos());
  }

  private boolean isDue(Ledger.Usage usage) {
    return usage.liveBytes() == 0 || !deferred.containsKey(usage.segment());
  }

  /// Reads only the rows of segments that are retired or contain garbage.
  private List<Ledger.Usage> candidates() {
    ChunkDatabase database = store.database();
    TreeSet<Ledger.Usage> best =
        new TreeSet<>(
            Comparator.comparingDouble(Ledger.Usage::garbageFraction)
                .reversed()
                .thenComparingLong(Ledger.Usage::segment));
    double threshold = full ? MIN_GARBAGE_WHEN_FULL : MIN_GARBAGE;
    List<Ledger.Usage> page = List.of();
    do {
      long from = page.isEmpty() ? 0 : page.getLast().segment() + 1;
      page = database.readIndex(it -> Ledger.withGarbage(it, from, MAX_SEGMENTS_PER_PASS));
      page.stream().filter(it -> it.garbageFraction() >= threshold && isDue(it)).forEach(best::add);
      while (best.size() > MAX_SEGMENTS_PER_PASS) {
        best.removeLast();
      }
    } while (page.size() == MAX_SEGMENTS_PER_PASS);
    segments.retired().stream()
        .map(segment -> database.readIndex(it -> Ledger.usage(it, segment)))
        .filter(this::isDue)
        .forEach(best::add);
    return List.copyOf(best);
  }

  /// Stops after the chunk that is being copied. Must be called before the commit loop is closed.
  @Override
  public void close() {
    stop.countDown();
    wakeups.release();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
