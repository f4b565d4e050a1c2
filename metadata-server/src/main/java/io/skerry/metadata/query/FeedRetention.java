package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// The retention limits of a namespace's change feed.
///
/// @param ageNanos maximum age of an event
/// @param events maximum number of events
public record FeedRetention(long ageNanos, long events) {
  /// Three times the typical event size, because an event that is alone in its batch is stored with
  /// all its ancestor directories.
  private static final long EVENT_BYTES = 512;

  /// The range of retained events.
  ///
  /// @param trimmed sequence number of the last trimmed event
  /// @param last sequence number of the newest event
  public record Bounds(long trimmed, long last) {
    public static Bounds of(StateReader state, int namespace) {
      return new Bounds(
          state.counter(Counter.Kind.FEED_TRIMMED, namespace),
          state.counter(Counter.Kind.FEED, namespace));
    }

    public long size() {
      return last - trimmed;
    }

    /// Returns the sequence number of the last event before a time, or `trimmed` if none is
    /// retained.
    public long lastBefore(StateReader state, int namespace, long nanos) {
      long low = trimmed;
      long high = last;
      // Binary search: timestamps increase with sequence numbers, apart from clock skew between
      // leaders.
      while (low < high) {
        long middle = low + (high - low) / 2;
        List<FeedBatch> found = state.scan(FeedBatch.after(namespace, middle), 1);
        if (found.isEmpty() || found.get(0).timeNanos() >= nanos) {
          high = middle;
        } else {
          low = found.get(0).last();
        }
      }
      return low;
    }
  }

  /// Returns the maximum size of the feed, which applies regardless of the event count.
  public long maxBytes() {
    return events * EVENT_BYTES;
  }

  /// Returns the sequence number of the last event that exceeds the age or count limit, or the
  /// current trim position if none does.
  public long trimPosition(StateReader state, int namespace, long nowNanos) {
    Bounds bounds = Bounds.of(state, namespace);
    return new Bounds(Math.max(bounds.trimmed(), bounds.last() - events), bounds.last())
        .lastBefore(state, namespace, nowNanos - ageNanos);
  }
}
