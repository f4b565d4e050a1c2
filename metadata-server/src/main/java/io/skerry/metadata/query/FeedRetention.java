package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.state.StateReader;
import java.util.List;

/// How long the events of a namespace's change feed are kept.
///
/// @param ageNanos older ones go
/// @param events no more than these stay
public record FeedRetention(long ageNanos, long events) {
  /// Three times the usual. Alone in its batch an event takes all directories above it along.
  private static final long EVENT_BYTES = 512;

  /// What there is of a feed.
  ///
  /// @param trimmed number of the last event that is gone
  /// @param last number of the newest event
  public record Extent(long trimmed, long last) {
    public static Extent of(StateReader state, int namespace) {
      return new Extent(
          counted(state, Counter.Kind.FEED_TRIMMED, namespace),
          counted(state, Counter.Kind.FEED, namespace));
    }

    private static long counted(StateReader state, Counter.Kind kind, int namespace) {
      return state.get(Counter.key(kind, namespace)).map(Counter::last).orElse(0L);
    }

    public long kept() {
      return last - trimmed;
    }
  }

  /// No more than these stay, however few events they are.
  public long bytes() {
    return events * EVENT_BYTES;
  }

  /// Number of the last event that should go by age or count; that of the last that is gone, if
  /// none should.
  public long through(StateReader state, int namespace, long nowNanos) {
    Extent extent = Extent.of(state, namespace);
    long low = Math.max(extent.trimmed(), extent.last() - events);
    long high = extent.last();
    // Times grow with the numbers, but for what leaders' clocks differ.
    while (low < high) {
      long middle = low + (high - low) / 2;
      List<FeedBatch> found = state.scan(FeedBatch.after(namespace, middle), 1);
      if (found.isEmpty() || found.get(0).timeNanos() >= nowNanos - ageNanos) {
        high = middle;
      } else {
        low = found.get(0).last();
      }
    }
    return low;
  }
}
