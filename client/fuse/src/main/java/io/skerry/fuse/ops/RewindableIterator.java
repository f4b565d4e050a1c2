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
  private final int maxKept;

  /// Ring buffer of the most recent elements, indexed by position modulo capacity.
  private final List<T> kept = new ArrayList<>();

  private long taken;
  private long position;

  RewindableIterator(Iterator<? extends T> source, int maxKept) {
    this.source = source;
    this.maxKept = maxKept;
  }

  /// Returns the current element without advancing, or null at the end.
  @Nullable T present() {
    if (position == taken) {
      if (!source.hasNext()) {
        return null;
      }
      T next = source.next();
      if (kept.size() < maxKept) {
        kept.add(next);
      } else {
        kept.set((int) (taken % maxKept), next);
      }
      taken++;
    }
    return kept.get((int) (position % maxKept));
  }

  /// Advances past the element returned by {@link #peek}.
  void next() {
    position = Math.min(position + 1, taken);
  }

  /// @return false, leaving the position unchanged, if the target is no longer buffered
  boolean backTo(long wanted) {
    if (wanted > position || wanted < taken - kept.size()) {
      return false;
    }
    position = wanted;
    return true;
  }
}
