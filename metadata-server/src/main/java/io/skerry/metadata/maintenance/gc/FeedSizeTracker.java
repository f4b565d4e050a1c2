package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Weighs the rows of one namespace's change feed, each once and apart from the commit loop, and
/// says which are too many bytes. Nothing of it is stored: another leader weighs again. One thread.
final class FeedSizeTracker {
  /// Rows are remembered, and go, in so many parts of what may stay.
  private static final int SLICES = 64;

  /// Few, since a row may have megabytes.
  private static final int PAGE = 32;

  /// Rows up to the one that ends with this event.
  private record Slice(long last, long bytes) {}

  private final int namespace;
  private final long maxBytes;
  private final Deque<Slice> slices = new ArrayDeque<>();
  private long bytes;
  private long weighed;
  private long through;

  FeedSizeTracker(int namespace, long maxBytes) {
    this.namespace = namespace;
    this.maxBytes = maxBytes;
  }

  /// Goes on with rows that are new, about so many at most; answers how many these were.
  int weigh(StateReader state, int maxRows) {
    FeedRetention.Extent extent = FeedRetention.Extent.of(state, namespace);
    while (!slices.isEmpty() && slices.getFirst().last() <= extent.trimmed()) {
      bytes -= slices.removeFirst().bytes();
    }
    weighed = Math.max(weighed, extent.trimmed());
    int rows = 0;
    while (rows < maxRows && weighed < extent.last()) {
      List<FeedBatch> page = state.scan(FeedBatch.after(namespace, weighed), PAGE);
      if (page.isEmpty()) {
        break;
      }
      page.forEach(this::add);
      rows += page.size();
    }
    return rows;
  }

  /// Number of the last event that has to go for those weighed behind it to fit.
  long through() {
    return through;
  }

  private void add(FeedBatch row) {
    long own = row.bytes();
    boolean joins = !slices.isEmpty() && slices.getLast().bytes() + own <= maxBytes / SLICES;
    long before = joins ? slices.removeLast().bytes() : 0;
    slices.addLast(new Slice(row.last(), before + own));
    bytes += own;
    weighed = row.last();
    while (bytes > maxBytes) {
      Slice oldest = slices.removeFirst();
      bytes -= oldest.bytes();
      through = oldest.last();
    }
  }
}
