package io.skerry.storage.scrub;

import io.skerry.proto.types.ChunkId;
import io.skerry.proto.types.ErrorCode;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.chunk.ChunkRecord;
import io.skerry.storage.chunk.ChunkRefusedException;
import io.skerry.storage.chunk.ChunkStore;
import io.skerry.storage.chunk.ChunkVerification;
import io.skerry.storage.chunk.DiskStore;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Periodically verifies every chunk on a disk, verifies suspect chunks immediately, and records
/// corrupt replicas. Runs on one thread, throttled by a [ScrubSchedule].
public final class Scrubber implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

  /// Bounds the wait for the final progress write, which blocks if the disk is hung.
  private static final long STOP_MILLIS = 5_000;

  private static final int BATCH_KEYS = 256;
  private static final long MAX_WAIT_MILLIS = 60_000;

  /// Delay while scrubbing is paused, reports are backed up, or the disk returns errors.
  private static final long RETRY_MILLIS = 5_000;

  private static final long SAVE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// A replica that is being replaced or deleted also fails verification, but only once.
  private static final int READ_ATTEMPTS = 2;

  private final DiskStore store;
  private final CorruptReplicas corruptReplicas;
  private final PriorityScrubQueue suspects;
  private final ScrubSchedule schedule;
  private final NodeState nodeState;
  private final Path file;
  private final Clock clock;
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder corruptFound = new LongAdder();
  private final Thread thread;
  private volatile ScrubProgress progress;
  private long savedAtNanos = System.nanoTime();
  private long storedBytes;

  /// The last chunk of the current run (see [#endOfRun]) at the time the pass entered it.
  private Optional<ChunkKey> lastOfRun = Optional.empty();

  /// The node-wide state that a scrubber depends on.
  ///
  /// @param allDisks the store spanning all disks; a suspect chunk is verified by the first idle
  ///   scrubber
  /// @param busy whether clients are being served
  /// @param paused whether only suspect chunks should be verified
  public record NodeState(ChunkStore allDisks, BooleanSupplier busy, BooleanSupplier paused) {}

  /// @param file where progress is persisted
  public Scrubber(
      DiskStore store,
      CorruptReplicas corruptReplicas,
      PriorityScrubQueue suspects,
      ScrubSchedule schedule,
      NodeState nodeState,
      Path file,
      Clock clock) {
    this.store = store;
    this.corruptReplicas = corruptReplicas;
    this.suspects = suspects;
    this.schedule = schedule;
    this.nodeState = nodeState;
    this.file = file;
    this.clock = clock;
    this.progress = ScrubProgress.read(file);
    this.thread = Thread.ofPlatform().name("scrub").daemon().unstarted(this::run);
  }

  public void start() {
    store.setSuspectListener(suspects::add);
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        long wait = store.failure().isPresent() ? resetProgress() : scrubBatch();
        Optional<ChunkKey> suspect =
            suspects.poll(wait).filter(key -> !corruptReplicas.isKnownCorrupt(key));
        Optional<ChunkKey> next = suspect.or(corruptReplicas::nextToRecheck);
        if (next.isPresent()) {
          check(next.get(), schedule::maxBytesPerSecond);
          corruptReplicas.addSuspect(next.get());
        }
      }
    } catch (InterruptedException e) {
      if (store.failure().isPresent()) {
        var _ = resetProgress();
      } else {
        checkpoint();
      }
    }
  }

  /// Forces a full pass after a restart, because undetected corruption may have caused the store's
  /// failure. Returns the time to wait.
  private long resetProgress() {
    if (progress.startedMillis() != 0) {
      progress = ScrubProgress.NONE;
      saveProgress();
    }
    return MAX_WAIT_MILLIS;
  }

  /// Verifies the next batch of chunks.
  ///
  /// @return milliseconds to wait before the next batch
  private long scrubBatch() throws InterruptedException {
    if (nodeState.paused().getAsBoolean()) {
      return RETRY_MILLIS;
    }
    ScrubProgress current = progress;
    if (!current.inProgress()) {
      long wait = schedule.millisUntilNextPass(current.startedMillis(), clock.millis());
      if (wait > 0) {
        return Math.min(wait, MAX_WAIT_MILLIS);
      }
      progress = current.startPass(clock.millis());
      lastOfRun = Optional.empty();
    }
    if (!corruptReplicas.ensureCapacity()) {
      return RETRY_MILLIS; // further corruption could not be reported
    }
    try {
      storedBytes = store.bytes();
      List<ChunkKey> next = store.keysAfter(progress.last(), BATCH_KEYS);
      for (ChunkKey key : next) {
        if (isNewerThanPass(key)) {
          progress = progress.advanceTo(endOfRun(key));
          return 0;
        }
        if (!check(
            key, () -> schedule.bytesPerSecond(storedBytes, nodeState.busy().getAsBoolean()))) {
          return RETRY_MILLIS;
        }
        progress = progress.advanceTo(key);
        if (suspects.hasPending()
            || !corruptReplicas.ensureCapacity()
            || nodeState.paused().getAsBoolean()) {
          return 0;
        }
      }
      if (next.size() < BATCH_KEYS) {
        completePass();
      }
      return 0;
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("scrub cannot list chunks");
      return RETRY_MILLIS;
    }
  }

  /// Returns whether the chunk was written after the pass entered its run. Such chunks wait for the
  /// next pass, since they may arrive faster than they are scrubbed.
  private boolean isNewerThanPass(ChunkKey key) {
    if (lastOfRun.filter(last -> endOfRun(last).equals(endOfRun(key))).isEmpty()) {
      lastOfRun = store.floorKey(endOfRun(key));
      return false;
    }
    return key.chunk().low() > lastOfRun.get().chunk().low();
  }

  /// A run is the chunks of one metadata group in one placement group. New chunks sort at its end.
  private static ChunkKey endOfRun(ChunkKey key) {
    return new ChunkKey(key.pg(), new ChunkId(key.chunk().high(), Long.MAX_VALUE));
  }

  private void completePass() {
    progress = progress.completePass(clock.millis());
    checkpoint();
    log.atInfo()
        .addKeyValue("millis", progress.completedMillis() - progress.startedMillis())
        .addKeyValue("corruptReplicas", corruptReplicas.size())
        .log("scrub pass completed");
  }

  /// Verifies a chunk if it exists.
  ///
  /// @return false if a temporary resource shortage prevented it
  private boolean check(ChunkKey key, LongSupplier bytesPerSecond) throws InterruptedException {
    Optional<String> corruption = Optional.empty();
    try {
      for (int attempt = 0; attempt < READ_ATTEMPTS; attempt++) {
        corruption = findCorruption(key, bytesPerSecond);
        if (corruption.isEmpty()) {
          corruptReplicas.remove(key);
          break;
        }
      }
    } catch (RuntimeException e) {
      if (Thread.interrupted()) {
        throw new InterruptedException("interrupted while scrubbing a chunk");
      }
      if (e instanceof ChunkRefusedException refusal && refusal.code() == ErrorCode.BUSY) {
        return false;
      }
      // The next pass tries again. The store itself detects a failed disk.
      log.atWarn()
          .addKeyValue("chunk", key)
          .addKeyValue("error", e.getMessage())
          .log("scrub cannot read chunk");
    }
    if (corruption.isPresent() && corruptReplicas.add(key)) {
      corruptFound.increment();
      log.atError()
          .addKeyValue("chunk", key)
          .addKeyValue("error", corruption.get())
          .log("corrupt replica found");
    }
    if (System.nanoTime() - savedAtNanos >= SAVE_INTERVAL_NANOS) {
      checkpoint();
    }
    return true;
  }

  /// Returns a description of the replica's corruption, or empty if it is intact or absent.
  private Optional<String> findCorruption(ChunkKey key, LongSupplier bytesPerSecond) {
    try {
      Optional<ChunkRecord> chunk = nodeState.allDisks().find(key);
      chunk.ifPresent(replica ->
          ChunkVerification.verify(
              nodeState.allDisks(), replica, bytes -> throttle(bytes, bytesPerSecond.getAsLong())));
      return Optional.empty();
    } catch (ChunkRefusedException e) {
      e.rethrowUnlessCorruption();
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// Counts the bytes and sleeps to enforce the rate.
  private void throttle(int bytes, long bytesPerSecond) {
    bytesRead.add(bytes);
    try {
      TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e);
    }
  }

  /// Persists progress only if all corruption found so far has been reported, so that a restart
  /// does not skip it.
  private void checkpoint() {
    if (corruptReplicas.allReported()) {
      saveProgress();
    }
  }

  private void saveProgress() {
    savedAtNanos = System.nanoTime();
    try {
      progress.write(file);
    } catch (IOException e) {
      log.atWarn()
          .addKeyValue("file", file)
          .addKeyValue("error", e)
          .log("cannot save scrub progress");
    }
  }

  /// Returns false once the disk has failed.
  public boolean isActive() {
    return store.failure().isEmpty();
  }

  /// Bytes read since the node started.
  public LongAdder bytesRead() {
    return bytesRead;
  }

  /// Corrupt replicas found since the node started.
  public LongAdder corruptFound() {
    return corruptFound;
  }

  /// Returns the end of the last complete pass in epoch milliseconds, or 0 if there was none.
  public long lastCompletedMillis() {
    return progress.completedMillis();
  }

  /// Stops the thread. Must be called before the store is closed.
  @Override
  public void close() {
    thread.interrupt();
    try {
      thread.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
