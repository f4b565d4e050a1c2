package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkInventory;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkWrite;
import io.skerry.storage.chunk.DiskStore;
import io.skerry.storage.chunk.EncryptedRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the chunks of one data directory in RocksDB.
public final class RocksChunkStore implements DiskStore {
  /// Chunks up to this encrypted size are buffered in memory, so that they can share a sync.
  private static final int MAX_BUFFERED_BYTES = 256 * 1024;

  /// Threshold for reporting a stall. A busy disk can block all I/O for several seconds.
  private static final long STALL_THRESHOLD_SECONDS = 10;

  private static final boolean LINUX = System.getProperty("os.name").equals("Linux");
  private static final Logger log = LoggerFactory.getLogger(RocksChunkStore.class);

  private final ChunkDatabase database;
  private final Segments segments;
  private final ChunkReader reader;
  private final CommitLoop commits;
  private final SpaceReclaimer reclaimer;
  private final Clock clock;
  private final Set<ChunkKey> inProgress = ConcurrentHashMap.newKeySet();
  private final RecentlyDeleted deleted = new RecentlyDeleted();
  private volatile Consumer<ChunkKey> suspectListener = key -> {};
  private volatile int maxBufferedBytes = MAX_BUFFERED_BYTES;

  RocksChunkStore(ChunkDatabase database, Segments segments, Clock clock) {
    this.database = database;
    this.segments = segments;
    this.clock = clock;
    this.reader = new ChunkReader(database, segments);
    this.commits = new CommitLoop(database, segments);
    this.reclaimer = new SpaceReclaimer(this, segments);
    reclaimer.start();
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    return reader.locate(key).map(StoredChunk::chunk);
  }

  @Override
  public List<ChunkKey> keysAfter(ChunkKey last, int max) {
    return database.readIndex(handles -> ChunkIndex.keysAfter(handles, last, max));
  }

  @Override
  public Optional<ChunkKey> floorKey(ChunkKey end) {
    return database.readIndex(handles -> ChunkIndex.floorKey(handles, end));
  }

  @Override
  public ChunkWrite write(ChunkKey key, int blockBytes, int epoch) {
    return write(key, blockBytes, epoch, clock::millis);
  }

  /// Starts writing a chunk from another disk. Like [#restore], but keeps the whole record.
  public ChunkWrite copy(ChunkRecord chunk) {
    deleted.remove(chunk.key());
    return write(chunk.key(), chunk.blockBytes(), chunk.epoch(), chunk::writtenAtMillis);
  }

  private ChunkWrite write(ChunkKey key, int blockBytes, int epoch, LongSupplier writtenAtMillis) {
    if (!inProgress.add(key)) {
      throw new ChunkRefusedException(ErrorCode.CHUNK_CONFLICT, key + " is already being written");
    }
    boolean started = false;
    try {
      if (deleted.contains(key) || find(key).isPresent()) {
        throw new ChunkRefusedException(
            ErrorCode.CHUNK_CONFLICT, key + " already exists or was recently deleted");
      }
      started = true;
      return new RocksChunkWrite(this, key, blockBytes, epoch, writtenAtMillis);
    } finally {
      if (!started) {
        release(key);
      }
    }
  }

  @Override
  public ChunkWrite restore(ChunkKey key, int blockBytes, int epoch) {
    deleted.remove(key);
    return write(key, blockBytes, epoch);
  }

  @Override
  public EncryptedRun read(ChunkRecord chunk, int firstBlock, int blocks) {
    int total = BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    if (firstBlock < 0 || blocks < 0 || firstBlock > total - blocks) {
      throw new ChunkRefusedException(
          ErrorCode.INVALID_ARGUMENT, chunk.key() + " has " + total + " blocks");
    }
    return reader.read(chunk, firstBlock, blocks);
  }

  /// Blocks enter neither a memtable nor RocksDB's cache, so only the page cache can hold them.
  @Override
  public void evictFromCache(ChunkRecord chunk) {
    reader
        .locate(chunk.key())
        .flatMap(stored -> segments.file(stored.location().segment()))
        .ifPresent(this::evict);
  }

  private void evict(Path file) {
    if (LINUX && !calls().call(() -> PageCache.evict(file) || Files.notExists(file))) {
      throw new ChunkRefusedException(
          ErrorCode.BUSY, "cannot evict " + file + " from the page cache");
    }
  }

  @Override
  public void release(EncryptedRun run) {
    reader.release(run);
  }

  @Override
  public CompletableFuture<Void> delete(ChunkKey key) {
    if (!inProgress.add(key)) {
      throw new ChunkRefusedException(ErrorCode.BUSY, key + " is being written");
    }
    boolean submitted = false;
    try {
      deleted.add(key);
      CompletableFuture<Void> done = drop(key);
      submitted = true;
      return done.whenComplete((ok, failure) -> release(key));
    } finally {
      if (!submitted) {
        release(key);
      }
    }
  }

  /// Deleting a chunk that never existed needs no write.
  private CompletableFuture<Void> drop(ChunkKey key) {
    Optional<StoredChunk> stored;
    try {
      stored = reader.locate(key);
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return dropUnreadable(key);
    }
    if (stored.isEmpty()) {
      return CompletableFuture.completedFuture(null);
    }
    long segment = stored.get().location().segment();
    return commits.submit(update -> update.remove(key)).thenRun(() -> reclaimer.onGarbage(segment));
  }

  /// Deletes a corrupt row and recounts its placement group. Waits for the commit, so that two
  /// calls cannot apply the same correction.
  private synchronized CompletableFuture<Void> dropUnreadable(ChunkKey key) {
    Ledger.Total surplus = surplus(key);
    CompletableFuture<Void> done =
        commits.submit(update -> {
          update.removeRow(key);
          update.changeTotal(key, total -> total.minus(surplus));
        });
    var _ = done.handle((_, _) -> true).join();
    return done;
  }

  private Ledger.Total surplus(ChunkKey key) {
    try {
      return RocksInventory.withSnapshot(database, it -> it.surplus(key.pg(), key.chunk().group()));
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption(); // reported as index corruption
      return Ledger.Total.EMPTY;
    }
  }

  @Override
  public <T> T withInventory(Function<ChunkInventory, T> query) {
    return RocksInventory.withSnapshot(database, query);
  }

  @Override
  public void setSuspectListener(Consumer<ChunkKey> listener) {
    suspectListener = listener;
  }

  /// Requests that a chunk be verified ahead of schedule.
  public void markSuspect(ChunkKey key) {
    suspectListener.accept(key);
  }

  /// Sets whether the disk is full, in which case even segments with little garbage are rewritten.
  public void setFull(boolean full) {
    reclaimer.setFull(full);
  }

  @Override
  public Optional<String> failure() {
    return database.failure();
  }

  /// Describes any corruption in the chunk index. Readable chunks are still served.
  public Optional<String> indexCorruption() {
    return database.indexCorruption();
  }

  /// Describes the stall if I/O has been pending without progress for too long.
  public Optional<String> stall() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(database.stalledNanos());
    return seconds < STALL_THRESHOLD_SECONDS || calls().abandonReason().isPresent()
        ? Optional.empty()
        : Optional.of("the disk has been unresponsive for " + seconds + " s");
  }

  @Override
  public long bytes() {
    return segments.bytes();
  }

  @Override
  public long chunks() {
    return total().digest().count();
  }

  /// Returns the total plaintext size of all chunks, or 0 if it is unreadable.
  public long logicalBytes() {
    return total().bytes();
  }

  private Ledger.Total total() {
    try {
      return database.readIndex(Ledger::diskTotal);
    } catch (ChunkRefusedException e) {
      return Ledger.Total.EMPTY; // the health check reports the cause
    }
  }

  /// Returns whether the last write failed for lack of space and the disk is still full.
  public boolean isOutOfSpace() {
    return database.isOutOfSpace();
  }

  /// Returns whether the chunk is being written or deleted.
  public boolean isBeingModified(ChunkKey key) {
    return inProgress.contains(key);
  }

  /// Returns whether the chunk was deleted so recently that [#write] rejects it.
  public boolean wasDeleted(ChunkKey key) {
    return deleted.contains(key);
  }

  /// Returns whether the disk has no chunk, and none is being written.
  public boolean isEmpty() {
    // Check in this order: a write stays in progress until its chunk is visible.
    return inProgress.isEmpty() && keysAfter(ChunkKey.BEFORE_ALL, 1).isEmpty();
  }

  /// Starts listing the chunks in the order in which they are stored.
  public FileOrderScan scanInFileOrder() {
    return new FileOrderScan(database);
  }

  /// Returns the number of writes queued for group commit.
  public int queuedCommits() {
    return commits.queued();
  }

  /// Prevents a hang of this disk from blocking threads that other disks need. Moves calls to I/O
  /// threads and sizes RocksDB's process-wide background pools to one thread per disk.
  ///
  /// @param disks number of disks in the node
  public void isolate(int disks) {
    calls().enableOffloading();
    Env.getDefault()
        .incBackgroundThreadsIfNeeded(disks, Priority.HIGH)
        .incBackgroundThreadsIfNeeded(disks, Priority.LOW);
  }

  /// Returns the runner for all operations that may block on this disk.
  public DiskCalls calls() {
    return database.calls();
  }

  /// Starts a synced write to test whether the disk is responsive.
  public CompletableFuture<?> probe() {
    return database.probe();
  }

  public DiskLatency latency() {
    return database.latency();
  }

  ChunkDatabase database() {
    return database;
  }

  CommitLoop commits() {
    return commits;
  }

  Segments segments() {
    return segments;
  }

  ChunkReader reader() {
    return reader;
  }

  SpaceReclaimer reclaimer() {
    return reclaimer;
  }

  int maxBufferedBytes() {
    return maxBufferedBytes;
  }

  /// Scales the limit down for measurements. Must be called before the first write.
  void setMaxBufferedBytes(int bytes) {
    maxBufferedBytes = bytes;
  }

  void release(ChunkKey key) {
    inProgress.remove(key);
  }

  @Override
  public void close() {
    reclaimer.close();
    commits.close();
    segments.close();
    try {
      if (failure().isEmpty()) {
        database.flush();
      }
    } catch (ChunkRefusedException e) {
      log.atDebug().addKeyValue("error", e.getMessage()).log("the next start will replay the log");
    }
    // Blocked I/O threads of an abandoned disk are still using the database.
    if (calls().abandonReason().isEmpty()) {
      database.close();
    }
  }
}
