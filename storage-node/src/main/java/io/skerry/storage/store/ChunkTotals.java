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
  private final Condition news = lock.newCondition();
  private Map<Part, ChunkDigest> totals = new HashMap<>();
  private long contentBytes;
  private State state = State.UNKNOWN;
  private boolean closed;

  /// Chunks of one metadata group in one placement group.
  record Part(int pg, int group) {
    static Part of(ChunkRecord chunk) {
      return new Part(chunk.key().pg(), chunk.key().chunk().group());
    }
  }

  private enum State {
    /// The totals must be loaded.
    UNKNOWN,
    /// A snapshot is being scanned; the totals contain only the changes made since.
    COUNTING,
    /// The totals are complete.
    KNOWN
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
  boolean awaitUnknown() throws InterruptedException {
    while (state != State.UNKNOWN && !closed) {
      news.await();
    }
    return !closed;
  }

  /// Starts a load. The caller must take its snapshot under the same lock hold.
  void begin() {
    totals = new HashMap<>();
    contentBytes = 0;
    state = State.COUNTING;
  }

  /// Merges in the snapshot's totals, unless they were invalidated during the scan.
  void counted(Map<Part, ChunkDigest> snapshot, long snapshotBytes) {
    if (state == State.COUNTING) {
      contentBytes += snapshotBytes;
      snapshot.forEach((part, digest) -> totals.merge(part, digest, ChunkDigest::plus));
      totals.values().removeIf(ChunkDigest.EMPTY::equals);
      state = State.KNOWN;
    }
  }

  void added(ChunkRecord chunk) {
    contentBytes += chunk.length();
    change(Part.of(chunk), chunk.digest());
  }

  void removed(ChunkRecord chunk) {
    contentBytes -= chunk.length();
    change(Part.of(chunk), ChunkDigest.EMPTY.minus(chunk.digest()));
  }

  private void change(Part part, ChunkDigest by) {
    if (state == State.UNKNOWN) {
      return;
    }
    ChunkDigest changed = totals.getOrDefault(part, ChunkDigest.EMPTY).plus(by);
    if (changed.equals(ChunkDigest.EMPTY)) {
      totals.remove(part);
    } else {
      totals.put(part, changed);
    }
  }

  /// Forces a reload, for example after a write with an unknown outcome.
  void lost() {
    state = State.UNKNOWN;
    news.signalAll();
  }

  /// Returns the total plaintext size of all chunks. Valid only if [#isLoaded].
  long contentBytes() {
    return contentBytes;
  }

  boolean known() {
    return state == State.KNOWN;
  }

  Map<Part, ChunkDigest> copy() {
    return Map.copyOf(totals);
  }

  void close() {
    closed = true;
    news.signalAll();
  }
}
