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

/// Reads every chunk of a disk in its turn, those that somebody doubts at once, and notes which are
/// damaged. One thread, which sleeps as long as its pace wants.
public final class Scrubber implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(Scrubber.class);

  /// Its last note may hang with the disk.
  private static final long STOP_MILLIS = 5_000;

  private static final int KEYS_AT_ONCE = 256;
  private static final long MAX_LOOK_MILLIS = 60_000;

  /// While nobody takes reports, or the disk does not do what it should.
  private static final long TROUBLE_MILLIS = 5_000;

  private static final long KEEP_NANOS = TimeUnit.SECONDS.toNanos(30);

  /// A copy that is being replaced or deleted looks damaged, too, but only once.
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

  /// The last chunk of the present run, as it was when the pass came there.
  private Optional<ChunkKey> lastOfRun = Optional.empty();

  /// Whether all damage here is known: a pass has ended since anybody could not tell.
  private boolean surveyed;

  private boolean gathering;

  /// What goes on around it.
  ///
  /// @param node the chunks of all disks: who is free first reads what somebody doubts
  /// @param busy whether clients are being served
  /// @param paused whether only what somebody doubts is to be read
  public record Around(ChunkStore node, BooleanSupplier busy, BooleanSupplier paused) {}

  /// @param file that keeps how far it is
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

  /// The store may have failed for what nobody had read yet: a node that starts again reads all.
  private long rest() {
    if (progress.beganMillis() != 0) {
      progress = ScrubProgress.NONE;
      surveyed = false;
      write();
    }
    return MAX_LOOK_MILLIS;
  }

  /// Goes some chunks further.
  ///
  /// @return milliseconds until there is more to do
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
      return TROUBLE_MILLIS; // what is found must be told to somebody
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
      log.atWarn().addKeyValue("why", e.getMessage()).log("chunks-not-listed");
      return TROUBLE_MILLIS;
    }
  }

  /// Such chunks wait for the next pass: they may come faster than they are read.
  private boolean cameLater(ChunkKey key) {
    if (lastOfRun.filter(last -> endOfRun(last).equals(endOfRun(key))).isEmpty()) {
      lastOfRun = store.upTo(endOfRun(key));
      return false;
    }
    return key.chunk().low() > lastOfRun.get().chunk().low();
  }

  /// A run is what one metadata group has put into one placement group; it grows at its end.
  private static ChunkKey endOfRun(ChunkKey key) {
    return new ChunkKey(key.pg(), new ChunkId(key.chunk().high(), Long.MAX_VALUE));
  }

  /// Lets the store free room as long as it cannot meet damage on the way.
  private void gather() {
    boolean allowed = sound();
    if (allowed != gathering) {
      try {
        store.gather(allowed);
        gathering = allowed;
      } catch (ChunkRefusedException e) {
        log.atWarn().addKeyValue("why", e.getMessage()).log("gathering-not-set");
      }
    }
  }

  /// Damage on other disks does not count: it may stay for good.
  private boolean sound() {
    try {
      return surveyed && damaged.all().stream().noneMatch(key -> store.find(key).isPresent());
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("why", e.getMessage()).log("damage-not-located");
      return false; // it may be here
    }
  }

  private void end() {
    progress = progress.ended(clock.millis());
    surveyed = true;
    keep();
    log.atInfo()
        .addKeyValue("millis", progress.endedMillis() - progress.beganMillis())
        .addKeyValue("damaged", damaged.size())
        .log("all-chunks-read");
  }

  /// Reads a chunk, if it is here.
  ///
  /// @return false if the process lacks something for that now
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
        throw new InterruptedException("in the midst of a chunk");
      }
      if (e instanceof ChunkRefusedException refusal && refusal.code() == ErrorCode.BUSY) {
        return false;
      }
      // It has its turn again in the next pass; if the disk has failed, the store knows.
      log.atWarn()
          .addKeyValue("chunk", key)
          .addKeyValue("why", e.getMessage())
          .log("chunk-not-read");
    }
    if (fault.isPresent() && damaged.add(key)) {
      found.increment();
      gather();
      log.atError()
          .addKeyValue("chunk", key)
          .addKeyValue("why", fault.get())
          .log("damaged-copy-found");
    }
    if (System.nanoTime() - keptAtNanos >= KEEP_NANOS) {
      keep();
    }
    return true;
  }

  /// What is wrong with the copy, if something is.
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

  /// Sleeps for what was read.
  private void read(int bytes, long bytesPerSecond) {
    bytesRead.add(bytes);
    try {
      TimeUnit.NANOSECONDS.sleep(TimeUnit.SECONDS.toNanos(bytes) / bytesPerSecond);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ChunkRefusedException(ErrorCode.NOT_SERVING, "the node is stopping", e);
    }
  }

  /// Writes down how far it is, unless somebody has yet to be told of what was found on the way.
  private void keep() {
    if (damaged.allTold()) {
      progress = progress.sound(sound());
      write();
    }
  }

  private void write() {
    keptAtNanos = System.nanoTime();
    try {
      progress.write(file);
    } catch (IOException e) {
      log.atWarn().addKeyValue("file", file).addKeyValue("why", e).log("progress-not-kept");
    }
  }

  /// Whether its disk has not failed.
  public boolean atWork() {
    return store.failure().isEmpty();
  }

  /// Bytes read since the node started.
  public LongAdder bytesRead() {
    return bytesRead;
  }

  /// Damaged copies found since the node started.
  public LongAdder found() {
    return found;
  }

  /// When the last complete pass ended, in milliseconds; 0 if there was none.
  public long endedMillis() {
    return progress.endedMillis();
  }

  /// Ends it; the store is still open.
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
