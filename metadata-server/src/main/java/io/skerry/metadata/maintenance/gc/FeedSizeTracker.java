package io.skerry.metadata.maintenance.gc;

import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.state.StateReader;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// Measures one namespace's change feed and determines how far it must be trimmed to fit its size
/// limit. Reads each row once, outside the commit loop. Nothing is persisted; a new leader measures
/// again. Not thread-safe.
final class FeedSizeTracker {
  /// Rows are tracked and trimmed in slices of this fraction of the limit.
  private static final int SLICES = 64;

  /// Small, because a row can be several megabytes.
  private static final int PAGE_SIZE = 32;

  /// Consecutive rows ending with event number `last`.
  private record Slice(long last, long bytes) {}

  private final int namespace;
  private final long maxBytes;
  private final Deque<Slice> slices = new ArrayDeque<>();
  private long bytes;
  private long measuredThrough;
  private long trimThrough;

  FeedSizeTracker(int namespace, long maxBytes) {
    this.namespace = namespace;
    this.maxBytes = maxBytes;
  }

  /// Measures up to about `maxRows` new rows and returns the number read.
  int measure(StateReader state, int maxRows) {
    FeedRetention.Bounds extent = FeedRetention.Bounds.of(state, namespace);
    while (!slices.isEmpty() && slices.getFirst().last() <= extent.trimmed()) {
      bytes -= slices.removeFirst().bytes();
    }
    measuredThrough = Math.max(measuredThrough, extent.trimmed());
    int rows = 0;
    while (rows < maxRows && measuredThrough < extent.last()) {
      List<FeedBatch> page = state.scan(FeedBatch.after(namespace, measuredThrough), PAGE_SIZE);
      if (page.isEmpty()) {
        break;
      }
      page.forEach(this::add);
      rows += page.size();
    }
    return rows;
  }

  /// Returns the last event that must be trimmed for the remaining measured rows to fit.
  long trimThrough() {
    return trimThrough;
  }

  private void add(FeedBatch row) {
    long rowBytes = row.bytes();
    boolean fitsLastSlice =
        !slices.isEmpty() && slices.getLast().bytes() + rowBytes <= maxBytes / SLICES;
    long before = fitsLastSlice ? slices.removeLast().bytes() : 0;
    slices.addLast(new Slice(row.last(), before + rowBytes));
    bytes += rowBytes;
    measuredThrough = row.last();
    while (bytes > maxBytes) {
      Slice oldest = slices.removeFirst();
      bytes -= oldest.bytes();
      trimThrough = oldest.last();
    }
  }
}
