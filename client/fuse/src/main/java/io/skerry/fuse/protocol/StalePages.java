package io.skerry.fuse.protocol;

import java.util.function.Consumer;

/// What the kernel may have to drop of a file before it gets an answer.
public interface StalePages {
  /// The pages with any of these bytes. The attributes go with every drop.
  ///
  /// @param to exclusive
  record Range(long from, long to) {
    public static final Range ALL = new Range(0, Long.MAX_VALUE);
    public static final Range NONE = new Range(Long.MAX_VALUE, 0);

    public boolean isEmpty() {
      return from >= to;
    }

    public boolean overlaps(Range other) {
      return from < other.to && other.from < to;
    }

    public boolean covers(Range other) {
      return from <= other.from && other.to <= to;
    }

    /// With what lies between them.
    public Range and(Range other) {
      return new Range(Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  /// Called on a thread that may wait.
  ///
  /// @param kernel drops pages, and returns when they are gone
  void drop(Consumer<Range> kernel);
}
