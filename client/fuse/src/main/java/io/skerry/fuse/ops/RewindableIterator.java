package io.skerry.fuse.ops;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Walks something once and can go back over what it has passed last.
///
/// @param <T> what is passed
final class RewindableIterator<T> {
  private final Iterator<? extends T> source;
  private final int maxKept;

  /// What was taken from the source last, each at its place modulo the size.
  private final List<T> kept = new ArrayList<>();

  private long taken;
  private long position;

  RewindableIterator(Iterator<? extends T> source, int maxKept) {
    this.source = source;
    this.maxKept = maxKept;
  }

  /// What stands here; null at the end.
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

  /// Passes what {@link #present} has shown.
  void next() {
    position = Math.min(position + 1, taken);
  }

  /// @return false if that is too far back; then nothing has changed
  boolean backTo(long wanted) {
    if (wanted > position || wanted < taken - kept.size()) {
      return false;
    }
    position = wanted;
    return true;
  }
}
