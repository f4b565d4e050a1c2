package io.skerry.storage.disks;

import io.skerry.proto.pacing.ExponentialBackoff;
import io.skerry.storage.chunk.ChunkKey;
import io.skerry.storage.store.FileOrderScan;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Empties draining disks and spreads chunks onto new ones, on its own thread. A chunk moves to the
/// first disk in its preference order that has space, so no state is needed to resume after a
/// restart. Thread-safe.
final class DiskBalancer implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(DiskBalancer.class);

  /// Chunks are spread if a disk holds less than this fraction of its share.
  private static final double MIN_SHARE = 0.95;

  /// The chunks of a batch share syncs, and cannot be deleted until it ends.
  private static final int BATCH_CHUNKS = 128;

  private static final long BATCH_BYTES = 8 << 20;
  private static final ExponentialBackoff BACKOFF = ExponentialBackoff.ofMillis(250, 16_000);

  private final MultiDiskStore store;
  private final DiskSet.Throttle throttle;
  private final Semaphore changes = new Semaphore(0);
  private final Thread thread =
      Thread.ofPlatform().name("disk-balancer").daemon().unstarted(this::run);
  private volatile boolean stopping;

  /// Whether the balance must be checked because the disks have changed.
  private boolean checkDue = true;

  private boolean spreading;

  /// The number of chunks that the current round has moved.
  private long moved;

  /// Whether the current round has found no disk for a chunk.
  private boolean outOfSpace;

  DiskBalancer(MultiDiskStore store, DiskSet.Throttle throttle) {
    this.store = store;
    this.throttle = throttle;
  }

  void start() {
    thread.start();
  }

  /// Ends the current round after its batch and starts another.
  void onDisksChanged() {
    changes.release();
  }

  private boolean isInterrupted() {
    return stopping || changes.availablePermits() > 0;
  }

  private void run() {
    int idlePasses = 0;
    while (!stopping) {
      boolean finished = tryRound();
      idlePasses = moved > 0 ? 0 : idlePasses + 1;
      pause(finished ? Long.MAX_VALUE : BACKOFF.after(idlePasses).toNanos());
      if (changes.drainPermits() > 0) {
        checkDue = true;
        idlePasses = 0;
      }
    }
  }

  /// Waits, but not beyond the next change of the disks.
  private void pause(long nanos) {
    try {
      if (changes.tryAcquire(nanos, TimeUnit.NANOSECONDS)) {
        changes.release();
      }
    } catch (InterruptedException e) {
      stopping = true;
    }
  }

  /// @return whether nothing is left to move
  private boolean tryRound() {
    moved = 0;
    try {
      return store.isDistinct() && round();
    } catch (RuntimeException e) {
      log.atWarn().addKeyValue("error", e.getMessage()).log("cannot move chunks between disks");
      return false;
    }
  }

  private boolean round() {
    List<Disk> draining = store.inUse().stream().filter(Disk::isDraining).toList();
    List<Disk> staying = store.inUse().stream().filter(disk -> !disk.isDraining()).toList();
    outOfSpace = false;
    draining.forEach(this::pass);
    staying.forEach(disk -> disk.space().setSpaceWanted(outOfSpace));
    if (checkDue) {
      spreading = staying.size() > 1 && (spreading || isUneven(staying));
      checkDue = false;
    }
    if (spreading) {
      spread(staying);
    }
    if (!spreading) {
      staying.forEach(disk -> disk.misplaced().set(0));
    }
    return draining.isEmpty() && !spreading;
  }

  private static boolean isUneven(List<Disk> disks) {
    double bytes = disks.stream().mapToLong(disk -> disk.store().logicalBytes()).sum();
    double weight = disks.stream().mapToLong(Disk::weight).sum();
    return disks.stream()
        .anyMatch(disk -> disk.store().logicalBytes() < MIN_SHARE * bytes * disk.weight() / weight);
  }

  /// A pass can miss chunks that are relocated within their disk, so it is repeated until it moves
  /// nothing.
  private void spread(List<Disk> disks) {
    if (!throttle.spreadPaused().getAsBoolean()) {
      long before = moved;
      disks.forEach(disk -> disk.misplaced().set(countMisplaced(disk)));
      disks.stream().filter(disk -> disk.misplaced().get() > 0).forEach(this::pass);
      spreading = moved > before || isInterrupted() || throttle.spreadPaused().getAsBoolean();
    }
  }

  private long countMisplaced(Disk source) {
    Targets targets = new Targets(source);
    FileOrderScan scan = source.store().scanInFileOrder();
    long count = 0;
    List<ChunkKey> keys;
    do {
      keys = scan.next(BATCH_CHUNKS);
      count += keys.stream().filter(key -> targets.of(key, 0).isPresent()).count();
    } while (!keys.isEmpty() && !isInterrupted());
    return count;
  }

  /// Visits each chunk of a disk once.
  private void pass(Disk source) {
    FileOrderScan scan = source.store().scanInFileOrder();
    Deque<ChunkKey> keys = new ArrayDeque<>();
    while (!isInterrupted()
        && !(source.isDraining() ? outOfSpace : throttle.spreadPaused().getAsBoolean())
        && (!keys.isEmpty() || keys.addAll(scan.next(BATCH_CHUNKS)))) {
      long startNanos = System.nanoTime();
      boolean busy = throttle.busy().getAsBoolean();
      long bytes = moveBatch(source, keys);
      long elapsed = System.nanoTime() - startNanos;
      long rate = throttle.bytesPerSecond();
      long limited = rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(bytes) / rate - elapsed;
      pause(Math.max(limited, busy || throttle.busy().getAsBoolean() ? elapsed : 0));
    }
  }

  /// Takes keys from the queue, and returns the number of bytes copied.
  private long moveBatch(Disk source, Deque<ChunkKey> keys) {
    Targets targets = new Targets(source);
    try (ChunkMover mover = new ChunkMover(store, source)) {
      try {
        while (!keys.isEmpty() && mover.bytes() < BATCH_BYTES) {
          ChunkKey key = keys.remove();
          Optional<Disk> target = targets.of(key, mover.bytes());
          target.ifPresent(disk -> mover.copy(key, disk));
          outOfSpace |= target.isEmpty() && source.isDraining();
        }
      } finally {
        int count = mover.finish();
        moved += count;
        source.misplaced().updateAndGet(left -> Math.max(0, left - count));
      }
      return mover.bytes();
    }
  }

  /// Selects disks for the chunks of one disk, from one measurement of their free space.
  private final class Targets {
    private final Disk source;
    private final Map<Disk, Long> spareBytes;

    Targets(Disk source) {
      this.source = source;
      this.spareBytes =
          store.inUse().stream().collect(Collectors.toMap(Function.identity(), Disk::spareBytes));
    }

    /// Returns empty if the chunk must stay.
    ///
    /// @param copiedBytes the bytes copied since the measurement
    Optional<Disk> of(ChunkKey key, long copiedBytes) {
      return store.preferenceOrder(key).stream()
          .filter(disk -> !disk.isDraining())
          .filter(disk -> disk.equals(source) || spareBytes.getOrDefault(disk, 0L) > copiedBytes)
          .findFirst()
          .filter(disk -> !disk.equals(source));
    }
  }

  /// Stops after the current batch.
  @Override
  public void close() {
    stopping = true;
    changes.release();
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
