package io.skerry.transport.marshal;

import java.util.ArrayDeque;
import java.util.Deque;

/// A pool of byte arrays for streamed messages. Avoids allocating, zeroing and garbage-collecting
/// one array per message. Thread-safe.
///
/// Only one array size is pooled. It changes after a run of requests for other sizes, so that a
/// single unusual message does not flush the pool.
public final class ArrayPool {
  private static final int MAX_MISMATCHES = 16;

  private final long maxIdleBytes;
  private final Deque<byte[]> idle = new ArrayDeque<>();
  private int size;
  private int mismatches;

  /// @param maxIdleBytes maximum total size of the pooled arrays
  public ArrayPool(long maxIdleBytes) {
    this.maxIdleBytes = maxIdleBytes;
  }

  /// Returns an array of exactly this length, with undefined contents.
  public byte[] acquire(int length) {
    synchronized (this) {
      adaptSize(length);
      if (length == size && !idle.isEmpty()) {
        return idle.pop();
      }
    }
    return new byte[length];
  }

  private void adaptSize(int length) {
    mismatches = length == size ? 0 : mismatches + 1;
    if (size == 0 || mismatches > MAX_MISMATCHES) {
      size = length;
      mismatches = 0;
      idle.clear();
    }
  }

  /// Returns an array to the pool. No reference to it may be used afterwards.
  public synchronized void release(byte[] array) {
    if (array.length == size && (idle.size() + 1L) * size <= maxIdleBytes) {
      idle.push(array);
    }
  }
}
