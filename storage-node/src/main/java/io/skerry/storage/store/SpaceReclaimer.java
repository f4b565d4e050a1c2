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

/// Frees the room of small chunks that were deleted. RocksDB does so by itself in the course of
/// later writes, and a full node takes none.
final class SpaceReclaimer implements AutoCloseable {
  /// Of the files with blocks, what must be left over in them before the rest is moved.
  private static final int MIN_GARBAGE_PART = 8;

  /// Merging reads and writes all keys, so a node that stays full does it a fifth of the time.
  private static final int REST_FACTOR = 4;

  private static final long MIN_REST_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

  private final ChunkDatabase database;
  private final Path files;

  /// Takes one pass at a time and keeps none waiting.
  private final ThreadPoolExecutor executor =
      new ThreadPoolExecutor(
          0,
          1,
          1,
          TimeUnit.SECONDS,
          new SynchronousQueue<>(),
          Thread.ofPlatform().name("chunk-room").factory());

  /// After a start nobody knows.
  private volatile boolean deleted = true;

  /// Whether the last pass was of the first kind.
  private volatile boolean dropping;

  private volatile boolean mayMove;
  private volatile long endedNanos = System.nanoTime();
  private volatile long restNanos;
  private Optional<CompactRangeOptions> merging = Optional.empty();
  private boolean stopping;

  /// @param files folder of the database
  SpaceReclaimer(ChunkDatabase database, Path files) {
    this.database = database;
    this.files = files;
  }

  /// A small chunk was deleted.
  void deleted() {
    deleted = true;
  }

  /// Whether blocks may be read and written elsewhere.
  void mayMove(boolean allowed) {
    mayMove = allowed;
  }

  /// Begins to free room in the background, if there is any to free and nobody does.
  void begin() {
    boolean rested = System.nanoTime() - endedNanos >= restNanos;
    if (!rested || (!deleted && !(mayMove && leftOver()))) {
      return;
    }
    try {
      executor.execute(this::pass);
    } catch (RejectedExecutionException e) {
      // one is under way, or the node is stopping
    }
  }

  private boolean leftOver() {
    return database.use(
        handles -> {
          long garbage =
              handles.db().getLongProperty(handles.blocks(), "rocksdb.live-blob-file-garbage-size");
          long all = handles.db().getLongProperty(handles.blocks(), "rocksdb.live-blob-file-size");
          return garbage > all / MIN_GARBAGE_PART;
        });
  }

  /// First drops the files of which nothing is left, which costs no room; then, the next time,
  /// moves what is left in others, even if deletions go on.
  void pass() {
    long began = System.nanoTime();
    try {
      dropping = deleted && !(dropping && mayMove && leftOver());
      if (dropping) {
        deleted = false;
        merge(0, BottommostLevelCompaction.kIfHaveCompactionFilter);
      } else {
        double part = movable();
        if (part > 0) {
          merge(part, BottommostLevelCompaction.kForce);
        }
      }
    } catch (ChunkRefusedException | IOException e) {
      log.atWarn().addKeyValue("why", e.getMessage()).log("no-room-made");
    } finally {
      endedNanos = System.nanoTime();
      restNanos = Math.max(MIN_REST_NANOS, REST_FACTOR * (endedNanos - began));
    }
  }

  /// The part of the files, oldest first, whose blocks fit twice into what is free now: they are
  /// there twice until all of them have been moved.
  private double movable() throws IOException {
    List<Path> oldestFirst;
    try (Stream<Path> all = Files.list(files)) {
      oldestFirst = all.filter(file -> file.toString().endsWith(".blob")).sorted().toList();
    }
    long room = Files.getFileStore(files).getUsableSpace() / 2;
    int fitting = 0;
    for (Path file : oldestFirst) {
      room -= Files.size(file);
      if (room < 0) {
        break;
      }
      fitting++;
    }
    return oldestFirst.isEmpty() ? 0 : (double) fitting / oldestFirst.size();
  }

  /// Merges all tables of small blocks.
  ///
  /// @param moved part of the files whose blocks are moved to new ones
  private void merge(double moved, BottommostLevelCompaction bottom) {
    long before = System.nanoTime();
    var _ =
        database.useAtLength(
            handles -> {
              handles.db().setOptions(handles.blocks(), DatabaseSettings.gatheredPart(moved));
              try (CompactRangeOptions options =
                  new CompactRangeOptions()
                      .setCanceled(false) // RocksDB looks only at a flag that was there
                      .setExclusiveManualCompaction(false)
                      .setBottommostLevelCompaction(bottom)) {
                merge(handles, options);
              } finally {
                handles
                    .db()
                    .setOptions(
                        handles.blocks(),
                        DatabaseSettings.gatheredPart(DatabaseSettings.GATHERED_PART));
              }
              return true;
            });
    log.atInfo()
        .addKeyValue("movedPart", moved)
        .addKeyValue("millis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - before))
        .log("room-made");
  }

  private void merge(ChunkDatabase.Handles handles, CompactRangeOptions options)
      throws RocksDBException {
    synchronized (this) {
      if (stopping) {
        return;
      }
      merging = Optional.of(options);
    }
    try {
      handles.db().compactRange(handles.blocks(), null, null, options);
    } finally {
      synchronized (this) {
        merging = Optional.empty();
      }
    }
  }

  /// Ends what is under way; the database is still open.
  @Override
  public void close() {
    synchronized (this) {
      stopping = true;
      merging.ifPresent(options -> options.setCanceled(true));
    }
    executor.shutdown();
  }
}
