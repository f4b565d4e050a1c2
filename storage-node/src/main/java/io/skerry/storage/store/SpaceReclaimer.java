package io.skerry.storage.store;

import io.skerry.storage.chunk.ChunkRefusedException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Reclaims the space of deleted small chunks with manual compactions. RocksDB normally does this
/// as a side effect of writes, but a full node receives none.
final class SpaceReclaimer implements AutoCloseable {
  /// Live blocks are relocated only when more than 1/8 of the blob files' bytes are garbage.
  private static final int GARBAGE_DIVISOR = 8;

  /// A compaction rewrites all keys, so a node that stays full compacts at most a fifth of the
  /// time.
  private static final int COOLDOWN_FACTOR = 4;

  private static final long MIN_COOLDOWN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

  private final ChunkDatabase database;
  private final Path directory;

  /// Runs one pass at a time, without a queue.
  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("space-reclaimer").factory());

  /// Initially true, because deletes from before the restart are unknown.
  private volatile boolean hasDeletes = true;

  /// Whether the last pass only dropped fully dead blob files.
  private volatile boolean dropOnly;

  private volatile boolean relocationAllowed;
  private volatile long endedNanos = System.nanoTime();
  private volatile long cooldownNanos;
  private Optional<CompactRangeOptions> runningCompaction = Optional.empty();
  private boolean stopping;

  /// @param directory the database directory
  SpaceReclaimer(ChunkDatabase database, Path directory) {
    this.database = database;
    this.directory = directory;
  }

  /// Records that a small chunk was deleted.
  void recordDelete() {
    hasDeletes = true;
  }

  /// Sets whether live blocks may be relocated, which requires reading them.
  void setRelocationAllowed(boolean allowed) {
    relocationAllowed = allowed;
  }

  /// Starts a background pass if there is space to reclaim and none is running or cooling down.
  void trigger() {
    boolean cooledDown = System.nanoTime() - endedNanos >= cooldownNanos;
    if (!cooledDown || (!hasDeletes && !(relocationAllowed && hasEnoughGarbage()))) {
      return;
    }
    try {
      executor.execute(this::runPass);
    } catch (RejectedExecutionException e) {
      // A pass is already running, or the node is stopping.
    }
  }

  private boolean hasEnoughGarbage() {
    return database.use(
        handles -> {
          long garbage =
              handles.db().getLongProperty(handles.blocks(), "rocksdb.live-blob-file-garbage-size");
          long all = handles.db().getLongProperty(handles.blocks(), "rocksdb.live-blob-file-size");
          return garbage > all / GARBAGE_DIVISOR;
        });
  }

  /// Runs one pass. After deletes, it drops fully dead blob files, which needs no free space. The
  /// next pass relocates live blocks from the other files, even if deletes continue.
  void runPass() {
    long startNanos = System.nanoTime();
    try {
      dropOnly = hasDeletes && !(dropOnly && relocationAllowed && hasEnoughGarbage());
      if (dropOnly) {
        hasDeletes = false;
        compact(0, BottommostLevelCompaction.kIfHaveCompactionFilter);
      } else {
        double fraction = relocatableFraction();
        if (fraction > 0) {
          compact(fraction, BottommostLevelCompaction.kForce);
        }
      }
    } catch (ChunkRefusedException | IOException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("space reclamation failed");
    } finally {
      endedNanos = System.nanoTime();
      cooldownNanos = Math.max(MIN_COOLDOWN_NANOS, COOLDOWN_FACTOR * (endedNanos - startNanos));
    }
  }

  /// Returns the fraction of blob files, oldest first, that fits into half of the free space.
  /// Relocated blocks exist twice until the compaction ends.
  private double relocatableFraction() throws IOException {
    List<Path> oldestFirst;
    try (Stream<Path> all = Files.list(directory)) {
      oldestFirst = all.filter(file -> file.toString().endsWith(".blob")).sorted().toList();
    }
    long budget = Files.getFileStore(directory).getUsableSpace() / 2;
    int fitting = 0;
    for (Path file : oldestFirst) {
      budget -= Files.size(file);
      if (budget < 0) {
        break;
      }
      fitting++;
    }
    return oldestFirst.isEmpty() ? 0 : (double) fitting / oldestFirst.size();
  }

  /// Compacts the column family of small chunks.
  ///
  /// @param cutoff fraction of blob files whose live blocks are relocated
  private void compact(double cutoff, BottommostLevelCompaction bottom) {
    long startNanos = System.nanoTime();
    var _ =
        database.useUnmonitored(
            handles -> {
              handles.db().setOptions(handles.blocks(), DatabaseSettings.blobGcCutoff(cutoff));
              try (CompactRangeOptions options =
                  new CompactRangeOptions()
                      // creates the flag, which must exist before the start
                      .setCanceled(false)
                      .setExclusiveManualCompaction(false)
                      .setBottommostLevelCompaction(bottom)) {
                compact(handles, options);
              } finally {
                handles
                    .db()
                    .setOptions(
                        handles.blocks(),
                        DatabaseSettings.blobGcCutoff(DatabaseSettings.DEFAULT_BLOB_GC_CUTOFF));
              }
              return true;
            });
    log.atInfo()
        .addKeyValue("blobGcCutoff", cutoff)
        .addKeyValue("millis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos))
        .log("space reclamation finished");
  }

  private void compact(ChunkDatabase.Handles handles, CompactRangeOptions options)
      throws RocksDBException {
    synchronized (this) {
      if (stopping) {
        return;
      }
      runningCompaction = Optional.of(options);
    }
    try {
      handles.db().compactRange(handles.blocks(), null, null, options);
    } finally {
      synchronized (this) {
        runningCompaction = Optional.empty();
      }
    }
  }

  /// Cancels a running compaction. Must be called before the database is closed.
  @Override
  public void close() {
    synchronized (this) {
      stopping = true;
      runningCompaction.ifPresent(options -> options.setCanceled(true));
    }
    executor.shutdown();
  }
}
