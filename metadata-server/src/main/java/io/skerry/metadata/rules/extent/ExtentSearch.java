package io.skerry.metadata.rules.extent;

import io.skerry.metadata.model.Extent;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.BlockLayout;
import java.util.List;

/// The extents of a file from a place on, page by page. Rows can only be read forwards, and the one
/// that reaches into the place may begin a whole chunk before it. In a file of many small pieces
/// those in between are jumped over.
public final class ExtentSearch {
  /// Most files have fewer extents near a place, and need one look.
  private static final int FIRST_PAGE = 16;

  private final StateReader state;
  private final Inode file;
  private final long start;
  private RowRange<Extent> rest;
  private boolean arrived;
  private boolean ended;

  /// @param seam a place that no extent reaches across; 0 if none is known
  public ExtentSearch(StateReader state, Inode file, long start, long seam) {
    this.state = state;
    this.file = file;
    this.start = start;
    this.rest = from(Math.max(seam <= start ? seam : 0, start - BlockLayout.MAX_CHUNK_BYTES));
  }

  /// The next extents that end behind the place, in order, at most so many; none after the last.
  public List<Extent> next(int limit) {
    List<Extent> found = List.of();
    while (found.isEmpty() && !ended) {
      int size = arrived ? limit : Math.min(limit, FIRST_PAGE);
      List<Extent> page = state.scan(rest, size);
      ended = page.size() < size;
      found = page.stream().filter(extent -> extent.end() > start).toList();
      arrived = !found.isEmpty();
      if (!ended) {
        rest = arrived ? rest.after(page.getLast().key()) : nearer(page);
      }
    }
    return found;
  }

  /// Whether it is known that none follows.
  public boolean ended() {
    return ended;
  }

  /// Where to go on behind extents that end before the place: about a page of such extents before
  /// it. They do not overlap, so any that begins up to the place is far enough back. The search
  /// gallops back from the place, then bisects.
  private RowRange<Extent> nearer(List<Extent> passed) {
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
