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

  private static final int KEYS_AT_ONCE = 256;
  private static final long MAX_LOOK_MILLIS = 60_000;

  /// Delay while scrubbing is paused, reports are backed up, or the disk returns errors.
  private static final long TROUBLE_MILLIS = 5_000;

  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// A replica that is being replaced or deleted also fails verification, but only once.
  private static final int READS = 2;

  private final DiskStore store;
  private final CorruptReplicas damaged;
  private final PriorityScrubQueue doubts;
  private final ScrubSchedule pace;
  private final Around around;
  private final Path file;
  private final Clock clock;
  private final LongAdder bytesRead = new LongAdder();
  private final LongAdder found = new LongAdder();
  private final Thread thread;
  private volatile ScrubProgress progress;
  private long keptAtNanos = System.nanoTime();
  private long storedBytes;

  /// The last chunk of the current run (see [#endOfRun]) at the time the pass entered it.
  private Optional<ChunkKey> lastOfRun = Optional.empty();

  /// Whether a full pass has completed since the disk's state was last unknown.
  private boolean surveyed;

  private boolean gathering;

  /// The node-wide state that a scrubber depends on.
  ///
  /// @param allDisks the store spanning all disks; a suspect chunk is verified by the first idle
  ///   scrubber
  /// @param busy whether clients are being served
  /// @param paused whether only suspect chunks should be verified
  public record Around(ChunkStore node, BooleanSupplier busy, BooleanSupplier paused) {}

  /// @param file where progress is persisted
  public Scrubber(
      DiskStore store,
      CorruptReplicas damaged,
      PriorityScrubQueue doubts,
      ScrubSchedule pace,
      Around around,
      Path file,
      Clock clock) {
    this.store = store;
    this.damaged = damaged;
    this.doubts = doubts;
    this.pace = pace;
    this.around = around;
    this.file = file;
    this.clock = clock;
    this.progress = ScrubProgress.read(file);
    this.surveyed = progress.sound();
    this.thread = Thread.ofPlatform().name("scrub").daemon().unstarted(this::run);
  }

  public void start() {
    store.tellDoubts(doubts::noticed);
    thread.start();
  }

  private void run() {
    try {
      while (true) {
        long wait = store.failure().isPresent() ? rest() : step();
        Optional<ChunkKey> suspect = doubts.next(wait).filter(key -> !damaged.known(key));
        Optional<ChunkKey> next = suspect.or(damaged::unsure);
        if (next.isPresent()) {
          check(next.get(), pace::maxBytesPerSecond);
        }
      }
    } catch (InterruptedException e) {
      if (store.failure().isPresent()) {
        var _ = rest();
      } else {
        keep();
      }
    }
  }

  /// Forces a full pass after a restart, because undetected corruption may have caused the store's
  /// failure. Returns the time to wait.
  private long rest() {
    if (progress.beganMillis() != 0) {
      progress = ScrubProgress.NONE;
      surveyed = false;
      write();
    }
    return MAX_LOOK_MILLIS;
  }

  /// Verifies the next batch of chunks.
  ///
  /// @return milliseconds to wait before the next batch
  private long step() throws InterruptedException {
    gather();
    if (around.paused().getAsBoolean()) {
      return TROUBLE_MILLIS;
    }
    ScrubProgress now = progress;
    if (!now.under()) {
      long wait = pace.millisToPass(now.beganMillis(), clock.millis());
      if (wait > 0) {
        return Math.min(wait, MAX_LOOK_MILLIS);
      }
      progress = now.begun(clock.millis());
      lastOfRun = Optional.empty();
    }
    if (!damaged.room()) {
      return TROUBLE_MILLIS; // further corruption could not be reported
    }
    try {
      storedBytes = store.bytes();
      List<ChunkKey> next = store.behind(progress.last(), KEYS_AT_ONCE);
      for (ChunkKey key : next) {
        if (cameLater(key)) {
          progress = progress.at(endOfRun(key));
          return 0;
        }
        if (!check(key, () -> pace.bytesPerSecond(storedBytes, around.busy().getAsBoolean()))) {
          return TROUBLE_MILLIS;
        }
        progress = progress.at(key);
        if (doubts.any() || !damaged.room() || around.paused().getAsBoolean()) {
          return 0;
        }
      }
      if (next.size() < KEYS_AT_ONCE) {
        end();
      }
      return 0;
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("scrub cannot list chunks");
      return TROUBLE_MILLIS;
    }
  }

  /// Returns whether the chunk was written after the pass entered its run. Such chunks wait for the
  /// next pass, since they may arrive faster than they are scrubbed.
  private boolean cameLater(ChunkKey key) {
    if (lastOfRun.filter(last -> endOfRun(last).equals(endOfRun(key))).isEmpty()) {
      lastOfRun = store.upTo(endOfRun(key));
      return false;
    }
    return key.chunk().low() > lastOfRun.get().chunk().low();
  }

  /// A run is the chunks of one metadata group in one placement group. New chunks sort at its end.
  private static ChunkKey endOfRun(ChunkKey key) {
    return new ChunkKey(key.pg(), new ChunkId(key.chunk().high(), Long.MAX_VALUE));
  }

  /// Enables blob garbage collection only while the disk has no known corruption.
  private void gather() {
    boolean allowed = sound();
    if (allowed != gathering) {
      try {
        store.gather(allowed);
        gathering = allowed;
      } catch (ChunkRefusedException e) {
        log.atWarn().addKeyValue("error", e.getMessage()).log("cannot configure blob garbage collection");
      }
    }
  }

  /// Ignores corruption on other disks, which may never be repaired.
  private boolean sound() {
    try {
      return surveyed && damaged.all().stream().noneMatch(key -> store.find(key).isPresent());
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot locate corrupt replicas");
      return false; // they may be on this disk
    }
  }

  private void end() {
    progress = progress.ended(clock.millis());
    surveyed = true;
    keep();
    log.atInfo()
        .addKeyValue("millis", progress.endedMillis() - progress.beganMillis())
        .addKeyValue("corruptReplicas", damaged.size())
        .log("scrub pass completed");
  }

  /// Verifies a chunk if it exists.
  ///
  /// @return false if a temporary resource shortage prevented it
  private boolean check(ChunkKey key, LongSupplier bytesPerSecond) throws InterruptedException {
    Optional<String> fault = Optional.empty();
    try {
      for (int read = 0; read < READS; read++) {
        fault = fault(key, bytesPerSecond);
        if (fault.isEmpty()) {
          damaged.gone(key);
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
    if (fault.isPresent() && damaged.add(key)) {
      found.increment();
      gather();
      log.atError()
          .addKeyValue("chunk", key)
          .addKeyValue("error", fault.get())
          .log("corrupt replica found");
    }
    if (System.nanoTime() - keptAtNanos >= KEEP_NANOS) {
      keep();
    }
    return true;
  }

  /// Returns a description of the replica's corruption, or empty if it is intact or absent.
  private Optional<String> fault(ChunkKey key, LongSupplier bytesPerSecond) {
    try {
      Optional<ChunkRecord> chunk = around.node().find(key);
      chunk.ifPresent(
          copy ->
              ChunkVerification.verify(
                  around.node(), copy, bytes -> read(bytes, bytesPerSecond.getAsLong())));
      return Optional.empty();
    } catch (ChunkRefusedException e) {
      if (e.code() != ErrorCode.CHECKSUM_MISMATCH) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /// Counts the bytes and sleeps to enforce the rate.
  private void read(int bytes, long bytesPerSecond) {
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
  private void keep() {
    if (damaged.allTold()) {
      progress = progress.withClean(sound());
      write();
    }
  }

  private void write() {
    keptAtNanos = System.nanoTime();
    try {
      progress.write(file);
    } catch (IOException e) {
      log.atWarn().addKeyValue("file", file).addKeyValue("error", e).log("cannot save scrub progress");
    }
  }

  /// Returns false once the disk has failed.
  public boolean atWork() {
    return store.failure().isEmpty();
  }

  /// Bytes read since the node started.
  public LongAdder bytesRead() {
    return bytesRead;
  }

  /// Corrupt replicas found since the node started.
  public LongAdder found() {
    return found;
  }

  /// Returns the end of the last complete pass in epoch milliseconds, or 0 if there was none.
  public long endedMillis() {
    return progress.endedMillis();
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
