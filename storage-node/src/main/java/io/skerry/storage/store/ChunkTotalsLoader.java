package io.skerry.storage.store;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.store.ChunkTotals.Partition;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Snapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads {@link ChunkTotals} on a background thread. Scans in pages so that it does not delay
/// shutdown.
final class ChunkTotalsLoader implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(ChunkTotalsLoader.class);
  private static final int PAGE_ROWS = 8_192;
  private static final long RELOAD_DELAY_MILLIS = 1_000;

  private final ChunkDatabase database;
  private final ChunkTotals totals;
  private final Thread thread;

  ChunkTotalsLoader(ChunkDatabase database, ChunkTotals totals) {
    this.database = database;
    this.totals = totals;
    this.thread = Thread.ofPlatform().name("chunk-totals-loader").daemon().unstarted(this::run);
  }

  void start() {
    thread.start();
  }

  private void run() {
    try {
      while (awaitInvalid()) {
        try {
          load();
        } catch (ChunkRefusedException e) {
          log.atWarn().addKeyValue("error", e.getMessage()).log("cannot load chunk totals");
          invalidate();
        }
        Thread.sleep(RELOAD_DELAY_MILLIS); // avoid one rescan per write if every write fails
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt(); // closing
    }
  }

  private boolean awaitInvalid() throws InterruptedException {
    totals.lock();
    try {
      return totals.awaitInvalid();
    } finally {
      totals.unlock();
    }
  }

  private void invalidate() {
    totals.lock();
    try {
      totals.invalidate();
    } finally {
      totals.unlock();
    }
  }

  private void load() throws InterruptedException {
    Snapshot snapshot = database.use(this::startLoad);
    try {
      Map<Partition, ChunkDigest> digests = new HashMap<>();
      LongAdder bytes = new LongAdder();
      Optional<byte[]> next = Optional.of(new byte[0]);
      while (next.isPresent()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        byte[] from = next.get();
        next =
            database.readIndex(
                handles -> scanPage(handles, snapshot, from, it -> add(it, digests, bytes)));
      }
      totals.lock();
      try {
        totals.finishLoad(digests, bytes.sum());
      } finally {
        totals.unlock();
      }
    } finally {
      release(snapshot);
    }
  }

  private static void add(ChunkRecord chunk, Map<Partition, ChunkDigest> digests, LongAdder bytes) {
    digests.merge(Partition.of(chunk), chunk.digest(), ChunkDigest::plus);
    bytes.add(chunk.length());
  }

  private Snapshot startLoad(ChunkDatabase.Handles handles) {
    totals.lock();
    try {
      Snapshot snapshot = handles.db().getSnapshot();
      totals.startLoad();
      return snapshot;
    } finally {
      totals.unlock();
    }
  }

  /// Scans one page of rows.
  ///
  /// @return the key at which to continue, or empty at the end
  private static Optional<byte[]> scanPage(
      ChunkDatabase.Handles handles, Snapshot snapshot, byte[] from, Consumer<ChunkRecord> visitor)
      throws RocksDBException {
    try (ReadOptions options = new ReadOptions().setSnapshot(snapshot).setFillCache(false);
        RocksIterator rows = handles.db().newIterator(handles.chunks(), options)) {
      int scanned = 0;
      for (rows.seek(from); rows.isValid(); rows.next()) {
        if (scanned++ == PAGE_ROWS) {
          return Optional.of(Arrays.copyOf(rows.key(), rows.key().length));
        }
        ChunkRowCodec.tryDecode(rows.key(), rows.value()).ifPresent(visitor);
      }
      rows.status();
      return Optional.empty();
    }
  }

  private void release(Snapshot snapshot) {
    try {
      database.release(snapshot);
    } catch (ChunkRefusedException e) {
      log.atDebug().addKeyValue("error", e.getMessage()).log("cannot release snapshot");
    }
  }

  /// Stops the thread. Must be called before the database is closed.
  @Override
  public void close() {
    totals.lock();
    try {
      totals.close();
    } finally {
      totals.unlock();
    }
    thread.interrupt();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
