package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Extent;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import java.util.List;

/// Pages through a file's extents from an offset. Rows can only be scanned forward, and the extent
/// that covers the offset may start up to one chunk size earlier. In a fragmented file, the extents
/// in between are skipped by a search.
public final class ExtentSearch {
  /// Large enough that most searches need a single scan.
  private static final int FIRST_PAGE = 16;

  private final StateReader state;
  private final Inode file;
  private final long start;
  private RowRange<Extent> remaining;
  private boolean reachedStart;
  private boolean exhausted;

  /// @param boundary an offset that no extent crosses; 0 if none is known
  public ExtentSearch(StateReader state, Inode file, long start, long boundary) {
    this.state = state;
    this.file = file;
    this.start = start;
    this.remaining =
        from(Math.max(boundary <= start ? boundary : 0, start - BlockLayout.MAX_CHUNK_BYTES));
  }

  /// Returns up to `limit` further extents that end after the start offset, in order; empty at the
  /// end.
  public List<Extent> next(int limit) {
    List<Extent> found = List.of();
    while (found.isEmpty() && !exhausted) {
      int size = reachedStart ? limit : Math.min(limit, FIRST_PAGE);
      List<Extent> page = state.scan(remaining, size);
      exhausted = page.size() < size;
      found = page.stream().filter(extent -> extent.end() > start).toList();
      reachedStart = !found.isEmpty();
      if (!exhausted) {
        remaining = reachedStart ? remaining.after(page.getLast().key()) : skipAhead(page);
      }
    }
    return found;
  }

  /// Returns whether it is known that no extents remain.
  public boolean isExhausted() {
    return exhausted;
  }

  /// Returns a range that begins about one page before the start offset. Extents do not overlap, so
  /// any extent that begins at or before that offset is a safe starting point. Gallops backward
  /// from the offset, then bisects.
  private RowRange<Extent> skipAhead(List<Extent> passed) {
    long low = passed.getLast().end();
    long high = start;
    long page = (low - passed.getFirst().offset()) / passed.size() * FIRST_PAGE;
    for (long back = page / 2; high - low > page; back *= 2) {
      long middle = Math.max(low + (high - low) / 2, high - back);
      List<Extent> next = state.scan(from(middle), 1);
      if (next.isEmpty() || next.getFirst().offset() > start) {
        high = middle;
      } else {
        low = next.getFirst().offset();
      }
    }
    return from(low);
  }

  private RowRange<Extent> from(long offset) {
    return Extent.from(file.namespace(), file.id(), offset);
  }
}
