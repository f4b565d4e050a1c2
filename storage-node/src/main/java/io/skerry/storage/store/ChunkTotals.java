package io.skerry.storage.store;

import io.skerry.proto.types.ChunkDigest;
import io.skerry.storage.chunk.ChunkRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/// Digests of all chunks per placement group and metadata group, updated on every write. They are
/// loaded from a snapshot at startup, and concurrent changes are accumulated and merged in. A write
/// with an unknown outcome forces a reload.
///
/// The caller must hold the lock for all methods except [#lock].
final class ChunkTotals {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition stateChanged = lock.newCondition();
  private Map<Partition, ChunkDigest> totals = new HashMap<>();
  private long logicalBytes;
  private State state = State.INVALID;
  private boolean closed;

  /// Chunks of one metadata group in one placement group.
  record Partition(int pg, int group) {
    static Partition of(ChunkRecord chunk) {
      return new Partition(chunk.key().pg(), chunk.key().chunk().group());
    }
  }

  private enum State {
    /// The totals must be loaded.
    INVALID,
    /// A snapshot is being scanned; the totals contain only the changes made since.
    LOADING,
    /// The totals are complete.
    LOADED
  }

  void lock() {
    lock.lock();
  }

  void unlock() {
    lock.unlock();
  }

  /// Blocks until the totals need to be loaded.
  ///
  /// @return false if the store is closing
  boolean awaitInvalid() throws InterruptedException {
    while (state != State.INVALID && !closed) {
      stateChanged.await();
    }
    return !closed;
  }

  /// Starts a load. The caller must take its snapshot under the same lock hold.
  void startLoad() {
    totals = new HashMap<>();
    logicalBytes = 0;
    state = State.LOADING;
  }

  /// Merges in the snapshot's totals, unless they were invalidated during the scan.
  void finishLoad(Map<Partition, ChunkDigest> snapshot, long snapshotBytes) {
    if (state == State.LOADING) {
      logicalBytes += snapshotBytes;
      snapshot.forEach((partition, digest) -> totals.merge(partition, digest, ChunkDigest::plus));
      totals.values().removeIf(ChunkDigest.EMPTY::equals);
      state = State.LOADED;
    }
  }

  void add(ChunkRecord chunk) {
    logicalBytes += chunk.length();
    change(Partition.of(chunk), chunk.digest());
  }

  void remove(ChunkRecord chunk) {
    logicalBytes -= chunk.length();
    change(Partition.of(chunk), ChunkDigest.EMPTY.minus(chunk.digest()));
  }

  private void change(Partition partition, ChunkDigest delta) {
    if (state == State.INVALID) {
      return;
    }
    ChunkDigest changed = totals.getOrDefault(partition, ChunkDigest.EMPTY).plus(delta);
    if (changed.equals(ChunkDigest.EMPTY)) {
      totals.remove(partition);
    } else {
      totals.put(partition, changed);
    }
  }

  /// Forces a reload, for example after a write with an unknown outcome.
  void invalidate() {
    state = State.INVALID;
    stateChanged.signalAll();
  }

  /// Returns the total plaintext size of all chunks. Valid only if [#isLoaded].
  long logicalBytes() {
    return logicalBytes;
  }

  boolean isLoaded() {
    return state == State.LOADED;
  }

  Map<Partition, ChunkDigest> copy() {
    return Map.copyOf(totals);
  }

  void close() {
    closed = true;
    stateChanged.signalAll();
  }
}
