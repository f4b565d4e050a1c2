package io.skerry.fuse.writeback;

import io.skerry.client.error.SkerryException;
import io.skerry.proto.types.ErrorCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Orders the changes of one delegation, decides when they are sent, and limits how far the
/// application can run ahead. Guarded by the monitor passed to the constructor, which waits
// release.

final class ChangeQueue {
  /// How long a change waits for others to share its batch.
  private static final long BATCH_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

  /// How long a file that is still open may delay itself and the changes behind it.
  private static final long OPEN_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// Time for a program to finish with a new file: to close it, set its times and rename it.
  private static final long SETTLE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  static final long MIN_WINDOW_BYTES = 2 << 20;
  private static final long MAX_WINDOW_BYTES = 16 << 20;
  private static final int MAX_BATCH = 1_024;

  /// Open files grow without waiting for the window, so their number is limited.
  private static final int MAX_OPEN_FILES = 32;

  private final Object monitor;
  private final Duration timeout;
  private final SequencedSet<QueuedChange> unsent = new LinkedHashSet<>();
  private final Set<QueuedChange> open = new HashSet<>();
  private List<QueuedChange> inFlight = List.of();
  private long lastSequence;
  private long awaitedSequence;
  private long bytes;

  /// About one second of work at the measured rate, so that a recall is fast on a slow link too.
  private long windowBytes = MIN_WINDOW_BYTES;

  private long sentNanos;
  private long progressNanos = System.nanoTime();

  /// @param timeout how long a wait lasts while no batch completes
  ChangeQueue(Object monitor, Duration timeout) {
    this.monitor = monitor;
    this.timeout = timeout;
  }

  void add(QueuedChange change) {
    change.sequence = ++lastSequence;
    change.inode.lastChange = change.sequence;
    unsent.add(change);
    if (change.isOpen()) {
      open.add(change);
    }
    if (unsent.size() == 1) {
      monitor.notifyAll();
    }
    addBytes(change.bytes());
  }

  void addBytes(long added) {
    boolean wasFilling = isFilling();
    bytes += added;
    if (isFilling() && !wasFilling) {
      monitor.notifyAll();
    }
  }

  private boolean isFilling() {
    return bytes >= windowBytes / 2;
  }

  /// Withdraws an unsent change, unless a caller is waiting for it to commit.
  boolean withdraw(QueuedChange change) {
    if (isAwaited(change) || !unsent.remove(change)) {
      return false;
    }
    bytes -= change.bytes();
    monitor.notifyAll();
    return true;
  }

  private boolean isAwaited(QueuedChange change) {
    return change.sequence <= awaitedSequence;
  }

  void onOpened(QueuedChange change) {
    open.add(change);
  }

  boolean canOpenFile() {
    return open.size() < MAX_OPEN_FILES;
  }

  void onReleased(QueuedChange change) {
    if (!change.isOpen() && open.remove(change) && unsent.getFirst() == change) {
      monitor.notifyAll();
    }
  }

  boolean isEmpty() {
    return unsent.isEmpty() && inFlight.isEmpty();
  }

  void resetIdleTime() {
    progressNanos = System.nanoTime();
  }

  long idleNanos() {
    return System.nanoTime() - progressNanos;
  }

  /// Makes all queued changes due, and returns the last sequence number.
  long expedite() {
    if (awaitedSequence < lastSequence) {
      awaitedSequence = lastSequence;
      monitor.notifyAll();
    }
    return lastSequence;
  }

  /// Waits until the changes up to a sequence number have been committed or have failed.
  void await(long sequence) throws SkerryException {
    if (!isDone(sequence)) {
      awaitedSequence = Math.max(awaitedSequence, sequence);
      monitor.notifyAll();
      waitUntil(() -> isDone(sequence), timeout);
    }
  }

  private boolean isDone(long sequence) {
    return isEmpty() || (inFlight.isEmpty() ? unsent : inFlight).getFirst().sequence > sequence;
  }

  void awaitCapacity() throws SkerryException {
    waitUntil(() -> bytes < windowBytes, timeout);
  }

  void waitUntil(BooleanSupplier condition, Duration limit) throws SkerryException {
    long start = System.nanoTime();
    try {
      while (!condition.getAsBoolean()) {
        long remaining =
            TimeUnit.NANOSECONDS.convert(limit) - Math.min(System.nanoTime() - start, idleNanos());
        if (remaining <= 0) {
          throw new SkerryException(
              ErrorCode.UNAVAILABLE, "", "the cluster is not responding; changes remain queued");
        }
        TimeUnit.NANOSECONDS.timedWait(monitor, remaining);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new SkerryException(ErrorCode.UNAVAILABLE, "", "interrupted", e);
    }
  }

  /// Returns the time until the first change is due. The queue must not be empty.
  long nanosUntilDue() {
    return nanosUntilDue(unsent.getFirst(), isFilling() ? SETTLE_NANOS : BATCH_DELAY_NANOS);
  }

  private long nanosUntilDue(QueuedChange change, long closedDelay) {
    long delay;
    if (isAwaited(change)) {
      delay = change.isOpen() && !change.inode.synchronous ? SETTLE_NANOS : 0;
    } else {
      delay = change.isOpen() ? OPEN_DELAY_NANOS : closedDelay;
    }
    return change.queuedNanos + delay - System.nanoTime();
  }

  /// Removes the next batch, which the caller must commit and then [#finishBatch].
  List<QueuedChange> takeBatch() {
    inFlight = new ArrayList<>();
    do {
      QueuedChange change = unsent.removeFirst();
      open.remove(change);
      change.inode.unsent = null;
      change.inode.synchronous |= change.isOpen();
      inFlight.add(change);
    } while (!unsent.isEmpty()
        && inFlight.size() < MAX_BATCH
        && nanosUntilDue(unsent.getFirst(), SETTLE_NANOS) <= 0);
    sentNanos = System.nanoTime();
    return inFlight;
  }

  void finishBatch() {
    long batchBytes = inFlight.stream().mapToLong(QueuedChange::bytes).sum();
    progressNanos = System.nanoTime();
    long bytesPerSecond =
        batchBytes * TimeUnit.SECONDS.toNanos(1) / Math.max(1, progressNanos - sentNanos);
    windowBytes = Math.clamp(bytesPerSecond, MIN_WINDOW_BYTES, MAX_WINDOW_BYTES);
    bytes -= batchBytes;
    inFlight = List.of();
    monitor.notifyAll();
  }

  /// Returns the changes that have not completed, oldest first.
  List<QueuedChange> remaining() {
    return Stream.concat(inFlight.stream(), unsent.stream()).toList();
  }
}
