package io.skerry.fuse.ops;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Wraps an iterator so that it can be rewound over a bounded number of recent elements.
///
/// @param <T> the element type
final class RewindableIterator<T> {
  private final Iterator<? extends T> source;
  private final int capacity;

  /// Ring buffer of the most recent elements, indexed by position modulo capacity.
  private final List<T> buffer = new ArrayList<>();

  private long fetched;
  private long position;

  RewindableIterator(Iterator<? extends T> source, int capacity) {
    this.source = source;
    this.capacity = capacity;
  }

  /// Returns the current element without advancing, or null at the end.
  @Nullable T peek() {
    if (position == fetched) {
      if (!source.hasNext()) {
        return null;
      }
      T next = source.next();
      if (buffer.size() < capacity) {
        buffer.add(next);
      } else {
        buffer.set((int) (fetched % capacity), next);
      }
      fetched++;
    }
    return buffer.get((int) (position % capacity));
  }

  /// Advances past the element returned by {@link #peek}.
  void next() {
    position = Math.min(position + 1, fetched);
  }

  /// @return false, leaving the position unchanged, if the target is no longer buffered
  boolean rewindTo(long target) {
    if (target > position || target < fetched - buffer.size()) {
      return false;
    }
    position = target;
    return true;
  }
}
