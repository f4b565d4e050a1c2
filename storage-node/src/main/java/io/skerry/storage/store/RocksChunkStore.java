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

/// The chunks of one data directory.
public final class RocksChunkStore implements DiskStore {
  /// Sealed bytes up to which a chunk goes through the write-ahead log.
  static final int MAX_SMALL_ENCRYPTED_BYTES = 256 * 1024;

  /// A busy disk may let everybody wait for some seconds.
  private static final long MAX_SILENT_SECONDS = 10;

  private static final long MAX_IDLE_RUNS_BYTES = 4 << 20;

  private static final Logger log = LoggerFactory.getLogger(RocksChunkStore.class);

  /// Stands for a row that the disk does not give: there is one, and nothing is known of it.
  private static final byte[] DAMAGED = {0};

  /// Memory for reads goes by the threads at work, however many disks there are.
  private static final ArrayPool RUNS = new ArrayPool(MAX_IDLE_RUNS_BYTES);

  private final ChunkDatabase database;
  private final ChunkTotals totals = new ChunkTotals();
  private final ChunkTotalsLoader count;
  private final CommitLoop commits;
  private final BulkFileDeleter drops;
  private final SpaceReclaimer room;
  private final Path temporary;
  private final Clock clock;
  private final Set<ChunkKey> underWay = ConcurrentHashMap.newKeySet();
  private final RecentlyDeleted deleted = new RecentlyDeleted();
  private final AtomicLong fileNumber = new AtomicLong();
  private volatile Consumer<ChunkKey> suspect = key -> {};

  RocksChunkStore(ChunkDatabase database, Path files, Path temporary, Clock clock) {
    this.database = database;
    this.temporary = temporary;
    this.clock = clock;
    this.commits = new CommitLoop(database, totals);
    this.drops = new BulkFileDeleter(database, commits);
    this.room = new SpaceReclaimer(database, files);
    this.count = new ChunkTotalsLoader(database, totals);
    count.start();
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
      throw new ChunkRefusedException(ErrorCode.CHECKSUM_MISMATCH, "damaged: " + e.getMessage(), e);
    }
  }

  @Override
  public List<ChunkKey> behind(ChunkKey last, int max) {
    return database.readList(handles -> ChunkList.behind(handles, last, max));
  }

  @Override
  public Optional<ChunkKey> upTo(ChunkKey end) {
    return database.readList(handles -> ChunkList.upTo(handles, end));
  }

  /// Empty if there is none.
  private byte[] row(ChunkKey key) {
    return database.readList(h -> present(h.db().get(h.chunks(), ChunkKeys.row(key))));
  }

  private static byte[] present(byte @Nullable [] row) {
    return row == null ? new byte[0] : row;
  }

  @Override
  public ChunkWrite write(ChunkKey key, int blockBytes, int epoch) {
    if (!underWay.add(key)) {
      throw new ChunkRefusedException(
          ErrorCode.CHUNK_CONFLICT, key + " is being written by somebody else");
    }
    boolean begun = false;
    try {
      if (deleted.contains(key) || find(key).isPresent()) {
        throw new ChunkRefusedException(
            ErrorCode.CHUNK_CONFLICT, key + " was written or deleted meanwhile");
      }
      begun = true;
      return new RocksChunkWrite(this, key, blockBytes, epoch);
    } finally {
      if (!begun) {
        release(key);
      }
    }
  }

  @Override
  public ChunkWrite restore(ChunkKey key, int blockBytes, int epoch) {
    deleted.forget(key);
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
    byte[] bytes = RUNS.take(BlockValue.HEADER_BYTES + encryptedBytes);
    return new RunReader(database, chunk, bytes).read(firstBlock, blocks);
  }

  @Override
  public void release(EncryptedRun run) {
    RUNS.giveBack(run.payload().array());
  }

  private static int encryptedBytes(ChunkRecord chunk, int firstBlock, int blocks) {
    long from = (long) firstBlock * chunk.blockBytes();
    long to = Math.min(chunk.length(), from + (long) blocks * chunk.blockBytes());
    return (int) (to - from) + blocks * BlockLayout.TAG_BYTES;
  }

  @Override
  public CompletableFuture<Void> delete(ChunkKey key) {
    if (!underWay.add(key)) {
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

  /// Small blocks come and go in one write with their row. The file of a bulk chunk is there before
  /// the row and goes after it, so that nobody ever finds a chunk without blocks: without a row
  /// only such a file can be left, and a chunk that never came costs no write.
  private CompletableFuture<Void> drop(ChunkKey key) {
    byte[] row = rowOrDamage(key);
    if (row.length == 0) {
      return database.use(handles -> !handles.bulk().holdersOfAny(List.of(key)).isEmpty())
          ? drops.submit(key)
          : CompletableFuture.completedFuture(null);
    }
    Optional<ChunkRecord> chunk = ChunkRowCodec.readable(ChunkKeys.row(key), row);
    CompletableFuture<Void> rows = dropRows(key, chunk);
    boolean onlySmall = chunk.filter(it -> !it.bulk()).isPresent();
    return onlySmall ? rows.thenRun(room::deleted) : rows.thenCompose(gone -> drops.submit(key));
  }

  /// A row that cannot be read is deleted all the same.
  private byte[] rowOrDamage(ChunkKey key) {
    try {
      return row(key);
    } catch (ChunkRefusedException e) {
      if (e.code() != ErrorCode.CHECKSUM_MISMATCH) {
        throw e;
      }
      return DAMAGED;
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
                handles.blocks(), ChunkKeys.block(key, 0), ChunkKeys.behindLastBlock(key));
          }
        },
        counted -> chunk.ifPresentOrElse(counted::removed, counted::lost));
  }

  /// One by one: after each new range, the next read would sort all ranges in memory again.
  private static void dropSmall(ChunkDatabase.Handles handles, WriteBatch batch, ChunkRecord chunk)
      throws RocksDBException {
    int blocks = chunk.bulk() ? 0 : BlockLayout.blocks(chunk.length(), chunk.blockBytes());
    for (int block = 0; block < blocks; block++) {
      batch.delete(handles.blocks(), ChunkKeys.block(chunk.key(), block));
    }
  }

  @Override
  public <T> T look(Function<ChunkInventory, T> question) {
    return RocksInventory.look(database, totals, question);
  }

  @Override
  public void gather(boolean allowed) {
    var _ =
        database.use(
            handles -> {
              handles.db().setOptions(handles.blocks(), DatabaseSettings.gathering(allowed));
              return true;
            });
    room.mayMove(allowed);
  }

  @Override
  public void tellDoubts(Consumer<ChunkKey> listener) {
    suspect = listener;
  }

  /// RocksDB takes no file without reading the first block of the one behind it.
  void doubtBulkBehind(ChunkKey refused) {
    database.readList(handles -> ChunkList.bulkBehind(handles, refused)).ifPresent(suspect);
  }

  /// To be called while there is no room for new chunks: frees what deleted ones still hold, in the
  /// background.
  public void makeRoom() {
    room.begin();
  }

  @Override
  public Optional<String> failure() {
    return database.failure();
  }

  /// What is wrong with the list of chunks, if something is. What can be read is served.
  public Optional<String> listDamage() {
    return database.listDamage();
  }

  /// That the disk hangs, if so: somebody waits for it, and it has not answered for a while.
  public Optional<String> silence() {
    long seconds = TimeUnit.NANOSECONDS.toSeconds(database.silentNanos());
    return seconds < MAX_SILENT_SECONDS || calls().givenUp().isPresent()
        ? Optional.empty()
        : Optional.of("the disk has not answered for " + seconds + " s");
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

  /// Bytes of plaintext in all chunks; 0 until they are counted.
  public long contentBytes() {
    return calls().call(this::countedBytes); // who writes holds the lock
  }

  private long countedBytes() {
    totals.lock();
    try {
      return totals.known() ? totals.contentBytes() : 0;
    } finally {
      totals.unlock();
    }
  }

  /// Whether the disk was full at the last write, and still is.
  public boolean outOfSpace() {
    return database.outOfSpace();
  }

  /// Whether a chunk is being written or deleted.
  public boolean underWay(ChunkKey key) {
    return underWay.contains(key);
  }

  /// Writes that wait for the disk.
  public int waitingCommits() {
    return commits.waiting();
  }

  /// Makes sure that this disk holds up no thread that others need: callers get deputies, and
  /// RocksDB, whose threads all databases of a process share, has some for each.
  ///
  /// @param disks of the node
  public void isolate(int disks) {
    calls().delegate();
    Env.getDefault()
        .incBackgroundThreadsIfNeeded(disks, Priority.HIGH)
        .incBackgroundThreadsIfNeeded(disks, Priority.LOW);
  }

  /// The way of everything that may wait for this disk.
  public DiskCalls calls() {
    return database.calls();
  }

  /// Completes when the disk has synced a write, or has refused it.
  public CompletableFuture<?> probe() {
    return database.probe();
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
    underWay.remove(key);
  }

  void leftBehind(ChunkRefusedException reason) {
    log.atWarn().addKeyValue("why", reason.getMessage()).log("temporary-file-left");
  }

  @Override
  public void close() {
    room.close();
    if (calls().givenUp().isPresent()) {
      drops.close();
      commits.close();
      return; // the database is in use by those who have stayed behind
    }
    count.close();
    drops.close();
    commits.close();
    database.close();
  }
}
