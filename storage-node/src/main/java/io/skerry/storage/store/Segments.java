package io.skerry.storage.store;

import io.skerry.proto.types.BlockLayout;
import io.skerry.storage.chunk.ChunkRefusedException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Deque;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Creates, seals and deletes the segments of one disk (ADR 0045). A writer has exclusive use of an
/// open segment until its rows are committed, so chunks are contiguous and a slow stream delays no
/// other. Keeps no state for intact sealed segments. Thread-safe.
final class Segments implements AutoCloseable {
  private static final long MIN_BYTES = 1L << 20;
  private static final long MAX_BYTES = 256L << 20;
  private static final Logger log = LoggerFactory.getLogger(Segments.class);
  private static final String SUFFIX = ".sst";
  private static final int MAX_QUEUED = 64;

  /// On a disk with this many files, large chunks share segments too. Each file takes up to 2 KiB
  /// of memory, so dedicated segments never cost a disk more than 4 MiB.
  private static final int MAX_FILES_FOR_DEDICATED = 2_048;

  private final ChunkDatabase database;
  private final Path directory;
  private final AtomicLong lastNumber;

  /// Segments that are in use, idle or being sealed.
  private final Map<Long, SegmentWriter> open = new ConcurrentHashMap<>();

  /// Most recently used first, so that few segments fill at a time.
  private final Deque<SegmentWriter> idle = new ConcurrentLinkedDeque<>();

  /// The sizes of the segments that RocksDB has not ingested.
  private final Map<Long, Long> unsealed = new ConcurrentHashMap<>();

  private final Set<Long> retired = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor sealer =
      new ThreadPoolExecutor(
          0,
          1,
          10,
          TimeUnit.SECONDS,
          new ArrayBlockingQueue<>(MAX_QUEUED),
          Thread.ofPlatform().name("segment-sealer").daemon().factory(),
          (task, _) -> task.run());
  private volatile long segmentBytes = MAX_BYTES;
  private volatile int minDedicatedBytes = BlockLayout.LARGE_CHUNK_BYTES;
  private volatile int maxFilesForDedicated = MAX_FILES_FOR_DEDICATED;
  private volatile Runnable retirementListener = () -> {};

  /// Retires the segments that a crash left open. Their chunks are readable immediately.
  ///
  /// @param directory holds the unsealed segments
  Segments(ChunkDatabase database, Path directory, Clock clock) throws IOException {
    this.database = database;
    this.directory = directory;
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
      for (Path file : files) {
        String name = file.getFileName().toString();
        if (name.matches("[0-7][0-9a-f]{15}\\" + SUFFIX)) {
          unsealed.put(HexFormat.fromHexDigitsToLong(name, 0, 16), Files.size(file));
        } else if (name.endsWith(".tmp")) {
          Files.delete(file);
        }
      }
    }
    retired.addAll(unsealed.keySet());
    long last = retired.stream().reduce(dropUnrecorded(), Math::max);
    // The clock keeps IDs unique even if the ledger is unreadable.
    this.lastNumber =
        new AtomicLong(Math.max(last / SegmentFamilies.MAX_FAMILIES, clock.millis() * 1_000));
  }

  /// Deletes sealed segments whose rows were all lost with a corrupt write-ahead log.
  ///
  /// @return the highest ID in the ledger, or 0 if there is none
  private long dropUnrecorded() {
    long last = 0;
    try {
      last = database.readIndex(Ledger::lastSegment);
      long first = last + 1;
      for (SegmentFamily family : database.use(handles -> handles.families().all())) {
        var _ =
            database.write(_ -> {
              family.drop(first, Long.MAX_VALUE);
              return true;
            });
      }
    } catch (ChunkRefusedException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot check for orphaned segments");
    }
    return last;
  }

  /// Sizes segments so that a full disk can rewrite one within its reserve, unless the reserve is
  /// so small that the disk would need too many files.
  void fitTo(long diskBytes, long reserveBytes) {
    setSegmentBytes(Math.clamp(Math.max(reserveBytes / 8, diskBytes >> 17), MIN_BYTES, MAX_BYTES));
  }

  /// Sets the size at which a shared segment is sealed.
  void setSegmentBytes(long bytes) {
    segmentBytes = bytes;
  }

  /// Scales the limits for dedicated segments down, for tests and measurements.
  void setDedicatedLimits(int minBytes, int maxFiles) {
    minDedicatedBytes = minBytes;
    maxFilesForDedicated = maxFiles;
  }

  void setRetirementListener(Runnable listener) {
    retirementListener = listener;
  }

  /// Returns a shared segment, which the caller must [#release].
  SegmentWriter acquire() {
    SegmentWriter writer = idle.pollFirst();
    return writer == null ? create(/* shared= */ true) : writer;
  }

  /// Returns a segment for one large chunk, which the caller must [#release].
  SegmentWriter acquireForLargeChunk() {
    boolean share = database.use(handles -> handles.families().hasFiles(maxFilesForDedicated));
    return share ? acquire() : create(/* shared= */ false);
  }

  private SegmentWriter create(boolean shared) {
    int family = database.write(handles -> handles.families().forNewFile().number());
    long id = lastNumber.incrementAndGet() * SegmentFamilies.MAX_FAMILIES + family;
    SegmentWriter writer = new SegmentWriter(database, id, unsealedFile(id), shared);
    open.put(id, writer);
    unsealed.put(id, 0L);
    try {
      writer.create();
      return writer;
    } catch (RuntimeException e) {
      release(writer, /* recorded= */ false);
      throw e;
    }
  }

  boolean isFull(SegmentWriter writer) {
    return writer.isFull(segmentBytes);
  }

  /// Ends the use of a segment.
  ///
  /// @param recorded whether the ledger accounts for everything that was appended
  void release(SegmentWriter writer, boolean recorded) {
    unsealed.put(writer.id(), (long) writer.size());
    if (!recorded || (!writer.isShared() && writer.size() < minDedicatedBytes)) {
      writer.retire();
    }
    if (writer.isRetired() || isFull(writer) || sealer.isShutdown()) {
      sealer.execute(() -> finish(writer));
    } else {
      idle.addFirst(writer);
    }
  }

  private void finish(SegmentWriter writer) {
    try (writer) {
      if (!writer.isRetired() && database.failure().isEmpty()) {
        writer.seal();
        unsealed.remove(writer.id());
      }
    } catch (ChunkRefusedException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot seal segment");
    } finally {
      open.remove(writer.id());
      if (!isSealed(writer.id())) {
        retire(writer.id());
      }
    }
  }

  /// Requests that a segment be rewritten even if it contains no garbage.
  void retire(long segment) {
    if (retired.add(segment)) {
      retirementListener.run();
    }
  }

  Set<Long> retired() {
    return Set.copyOf(retired);
  }

  /// Stops appends to a segment.
  ///
  /// @return false if it is still in use; the caller should try again later
  boolean tryFreeze(long segment) {
    SegmentWriter writer = open.get(segment);
    if (writer != null) {
      writer.retire();
      if (!idle.remove(writer)) {
        return false;
      }
      finish(writer);
    }
    return true;
  }

  /// Deletes a frozen segment. After a crash during ingestion, it may exist under both names.
  void drop(long segment) {
    var _ =
        database.write(handles -> {
          Files.deleteIfExists(unsealedFile(segment));
          handles.families().of(segment).drop(segment, segment + 1);
          return true;
        });
    unsealed.remove(segment);
    retired.remove(segment);
  }

  boolean isSealed(long segment) {
    return !unsealed.containsKey(segment);
  }

  Path unsealedFile(long segment) {
    return directory.resolve(HexFormat.of().toHexDigits(segment) + SUFFIX);
  }

  /// Returns the segment's current file, or empty if it was deleted.
  Optional<Path> file(long segment) {
    return isSealed(segment)
        ? database.use(handles -> handles.families().of(segment).file(segment))
        : Optional.of(unsealedFile(segment));
  }

  /// Returns the total size of all segments.
  long bytes() {
    return database.use(handles -> handles.families().bytes())
        + unsealed.values().stream().mapToLong(Long::longValue).sum();
  }

  /// Returns the free space of the file system, including the reserve.
  long usableBytes() {
    return database.use(_ -> directory.toFile().getUsableSpace());
  }

  /// Seals the idle segments.
  @Override
  public void close() {
    sealer.close();
    for (SegmentWriter writer = idle.poll(); writer != null; writer = idle.poll()) {
      finish(writer);
    }
  }
}
