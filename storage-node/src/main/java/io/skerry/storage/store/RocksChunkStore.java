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
import io.skerry.transport.marshal.ArrayPool;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Env;
import org.rocksdb.Priority;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Stores the chunks of one data directory in RocksDB.
public final class RocksChunkStore implements DiskStore {
  /// Chunks up to this encrypted size go through the write-ahead log; larger ones are ingested as
  /// SST files.
  static final int MAX_SMALL_ENCRYPTED_BYTES = 256 * 1024;

  /// Threshold for reporting a stall. A busy disk can block all I/O for several seconds.
  private static final long STALL_THRESHOLD_SECONDS = 10;

  private static final long MAX_POOLED_BYTES = 4 << 20;

  private static final Logger log = LoggerFactory.getLogger(RocksChunkStore.class);

  /// Placeholder for a row that exists but cannot be read.
  private static final byte[] CORRUPT_ROW = {0};

  /// Shared by all disks, because demand depends on the number of reading threads.
  private static final ArrayPool READ_BUFFERS = new ArrayPool(MAX_POOLED_BYTES);

  private final ChunkDatabase database;
  private final ChunkTotals totals = new ChunkTotals();
  private final ChunkTotalsLoader totalsLoader;
  private final CommitLoop commits;
  private final BulkFileDeleter bulkDeleter;
  private final SpaceReclaimer reclaimer;
  private final CacheEvictor evictor;
  private final Path temporary;
  private final Clock clock;
  private final Set<ChunkKey> inProgress = ConcurrentHashMap.newKeySet();
  private final RecentlyDeleted deleted = new RecentlyDeleted();
  private final AtomicLong fileNumber = new AtomicLong();
  private volatile Consumer<ChunkKey> suspectListener = key -> {};

  RocksChunkStore(ChunkDatabase database, Path files, Path temporary, Clock clock) {
    this.database = database;
    this.temporary = temporary;
    this.clock = clock;
    this.commits = new CommitLoop(database, totals);
    this.bulkDeleter = new BulkFileDeleter(database, commits);
    this.reclaimer = new SpaceReclaimer(database, files);
    this.evictor = new CacheEvictor(database, files, clock);
    this.totalsLoader = new ChunkTotalsLoader(database, totals);
    totalsLoader.start();
  }

  @Override
  public Optional<ChunkRecord> find(ChunkKey key) {
    byte[] row = row(key);
    if (row.length == 0) {
      return Optional.empty();
    }
    try {
      return Optional.of(ChunkRowCodec.decode(key, row));
    } catch (IllegalArgumentException e) {
      throw new ChunkRefusedException(
          ErrorCode.CHECKSUM_MISMATCH, "corrupt chunk row: " + e.getMessage(), e);
    }
  }

  @Override
  public List<ChunkKey> keysAfter(ChunkKey last, int max) {
    return database.readIndex(handles -> ChunkIndex.keysAfter(handles, last, max));
  }

  @Override
  public Optional<ChunkKey> floorKey(ChunkKey end) {
    return database.readIndex(handles -> ChunkIndex.floorKey(handles, end));
  }

  /// Returns the encoded row, or an empty array if there is none.
  private byte[] row(ChunkKey key) {
    return database.readIndex(h -> orEmpty(h.db().get(h.chunks(), ChunkKeys.row(key))));
  }

  private static byte[] orEmpty(byte @Nullable [] row) {
    return row == null ? new byte[0] : row;
  }

  @Override
  public ChunkWrite write(ChunkKey key, int blockBytes, int epoch) {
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
      return new RocksChunkWrite(this, key, blockBytes, epoch);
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
    int encryptedBytes = encryptedBytes(chunk, firstBlock, blocks);
    byte[] bytes = READ_BUFFERS.acquire(BlockValue.HEADER_BYTES + encryptedBytes);
    return new RunReader(database, chunk, bytes).read(firstBlock, blocks);
  }

  @Override
  public void evictFromCache(ChunkRecord chunk) {
    evictor.evict(chunk);
  }

  @Override
  public void release(EncryptedRun run) {
    READ_BUFFERS.release(run.payload().array());
  }

  private static int encryptedBytes(ChunkRecord chunk, int firstBlock, int blocks) {
    long from = (long) firstBlock * chunk.blockBytes();
    long to = Math.min(chunk.length(), from + (long) blocks * chunk.blockBytes());
    return (int) (to - from) + blocks * BlockLayout.TAG_BYTES;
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

  /// Small chunks' blocks are written and deleted atomically with their row. A bulk chunk's file is
  /// added before its row and deleted after it, so a row never lacks its blocks. Without a row,
  /// only an orphaned bulk file can remain, and deleting a chunk that never existed needs no write.
  private CompletableFuture<Void> drop(ChunkKey key) {
    byte[] row = rowOrPlaceholder(key);
    if (row.length == 0) {
      return database.use(handles -> !handles.bulk().mayContainAny(List.of(key)).isEmpty())
          ? bulkDeleter.submit(key)
          : CompletableFuture.completedFuture(null);
    }
    Optional<ChunkRecord> chunk = ChunkRowCodec.tryDecode(ChunkKeys.row(key), row);
    CompletableFuture<Void> rows = dropRows(key, chunk);
    boolean onlySmall = chunk.filter(it -> !it.isBulk()).isPresent();
    return onlySmall
        ? rows.thenRun(reclaimer::recordDelete)
        : rows.thenCompose(_ -> bulkDeleter.submit(key));
  }

  /// Returns a placeholder for an unreadable row so that it can still be deleted.
  private byte[] rowOrPlaceholder(ChunkKey key) {
    try {
      return row(key);
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return CORRUPT_ROW;
    }
  }

  private CompletableFuture<Void> dropRows(ChunkKey key, Optional<ChunkRecord> chunk) {
    return commits.submit(
        (handles, batch) -> {
          batch.delete(handles.chunks(), ChunkKeys.row(key));
          if (chunk.isPresent()) {
            dropSmall(handles, batch, chunk.get());
          } else {
            batch.deleteRange(
                handles.blocks(), ChunkKeys.block(key, 0), ChunkKeys.blockUpperBound(key));
          }
        },
        chunkTotals -> chunk.ifPresentOrElse(chunkTotals::remove, chunkTotals::invalidate));
  }

  /// Uses point deletes: after each range delete, the next read would sort all range tombstones in
  /// the memtable again.
  private static void dropSmall(ChunkDatabase.Handles handles, WriteBatch batch, ChunkRecord chunk)
      throws RocksDBException {
    int blocks = chunk.isBulk() ? 0 : BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    for (int block = 0; block < blocks; block++) {
      batch.delete(handles.blocks(), ChunkKeys.block(chunk.key(), block));
    }
  }

  @Override
  public <T> T withInventory(Function<ChunkInventory, T> query) {
    return RocksInventory.withSnapshot(database, totals, query);
  }

  @Override
  public void setBlobGcEnabled(boolean enabled) {
    var _ =
        database.use(
            handles -> {
              handles.db().setOptions(handles.blocks(), DatabaseSettings.blobGc(enabled));
              return true;
            });
    reclaimer.setRelocationAllowed(enabled);
  }

  @Override
  public void setSuspectListener(Consumer<ChunkKey> listener) {
    suspectListener = listener;
  }

  /// Requests that a chunk be verified ahead of schedule.
  public void markSuspect(ChunkKey key) {
    suspectListener.accept(key);
  }

  /// Marks the next bulk chunk as suspect after a failed ingestion, because RocksDB reads that
  /// chunk's first block when it ingests a file.
  void suspectNextBulkChunk(ChunkKey failed) {
    database
        .readIndex(handles -> ChunkIndex.nextBulkChunk(handles, failed))
        .ifPresent(suspectListener);
  }

  /// Starts reclaiming the space of deleted chunks in the background. Called while the disk is
  /// full.
  public void reclaimSpace() {
    reclaimer.trigger();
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
    return database.use(
        h ->
            h.bulk().bytes()
                + h.db().getLongProperty(h.blocks(), "rocksdb.live-sst-files-size")
                + h.db().getLongProperty(h.blocks(), "rocksdb.live-blob-file-size")
                + h.db().getLongProperty(h.blocks(), "rocksdb.cur-size-all-mem-tables"));
  }

  @Override
  public long chunks() {
    return database.use(h -> h.db().getLongProperty(h.chunks(), "rocksdb.estimate-num-keys"));
  }

  /// Returns the total plaintext size of all chunks, or 0 until the totals are loaded.
  public long logicalBytes() {
    return calls().call(this::readLogicalBytes); // the lock is held during disk writes
  }

  private long readLogicalBytes() {
    totals.lock();
    try {
      return totals.isLoaded() ? totals.logicalBytes() : 0;
    } finally {
      totals.unlock();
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

  long clockMillis() {
    return clock.millis();
  }

  Path temporaryFile(ChunkKey key) {
    return temporary.resolve(key.chunk() + "-" + fileNumber.incrementAndGet() + ".sst");
  }

  void release(ChunkKey key) {
    inProgress.remove(key);
  }

  void logLeakedFile(ChunkRefusedException reason) {
    log.atWarn().addKeyValue("error", reason.getMessage()).log("cannot delete temporary file");
  }

  @Override
  public void close() {
    reclaimer.close();
    if (calls().abandonReason().isPresent()) {
      bulkDeleter.close();
      commits.close();
      return; // blocked I/O threads are still using the database
    }
    totalsLoader.close();
    bulkDeleter.close();
    commits.close();
    database.close();
  }
}
