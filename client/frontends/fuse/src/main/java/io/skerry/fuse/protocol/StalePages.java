package io.skerry.fuse.protocol;

import java.util.function.Consumer;

/// Cached pages of a file that may need invalidating before a reply is sent.
public interface StalePages {
  /// A byte range. Invalidating it drops every page it overlaps, and always the attributes.
  ///
  /// @param to end offset, exclusive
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

    /// Returns the smallest range that covers both.
    public Range span(Range other) {
      return new Range(Math.min(from, other.from), Math.max(to, other.to));
    }
  }

  /// Invalidates the pages that are stale. May block.
  ///
  /// @param invalidator invalidates a range in the kernel and returns when that is complete
  void invalidate(Consumer<Range> invalidator);
}
