package io.skerry.transport.marshal;

import java.util.ArrayDeque;
import java.util.Deque;

/// Arrays that are used again: a stream would otherwise leave as much garbage as it moves, each
/// array would be cleared first, and the collector would copy what is in flight. Keeps arrays of
/// one size, the one that is asked for: another one is when it has been so many times in a row, so
/// that a single large message does not spoil it for all others.
public final class ArrayPool {
  private static final int MAX_OTHERS = 16;

  private final long maxIdleBytes;
  private final Deque<byte[]> idle = new ArrayDeque<>();
  private int size;
  private int others;

  /// @param maxIdleBytes of arrays that nobody uses
  public ArrayPool(long maxIdleBytes) {
    this.maxIdleBytes = maxIdleBytes;
  }

  /// An array of this length; what is in it is undefined.
  public byte[] take(int length) {
    synchronized (this) {
      follow(length);
      if (length == size && !idle.isEmpty()) {
        return idle.pop();
      }
    }
    return new byte[length];
  }

  private void follow(int length) {
    others = length == size ? 0 : others + 1;
    if (size == 0 || others > MAX_OTHERS) {
      size = length;
      others = 0;
      idle.clear();
    }
  }

  /// Nobody but the caller may hold the array any more.
  public synchronized void giveBack(byte[] array) {
    if (array.length == size && (idle.size() + 1L) * size <= maxIdleBytes) {
      idle.push(array);
    }
  }
}
