package io.skerry.metadata.state;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.rollback.Timeline;

/// Identifies an applied state of a metadata group, even across rollbacks (ADR 0055).
///
/// @param timeline 0 before the first entry
public record LogPosition(long timeline, long index) {
  public static LogPosition of(View view) {
    return new LogPosition(view.counter(Counter.Kind.TIMELINE, 0), view.index());
  }

  /// Returns whether this is the view's state or an earlier one. Otherwise the view lags, or the
  /// state was lost in a rollback.
  public boolean isIncludedIn(View view) {
    if (timeline == view.counter(Counter.Kind.TIMELINE, 0)) {
      return index <= view.index();
    }
    return timeline == 0
        || view.get(Timeline.key(timeline)).filter(it -> index <= it.lastIndex()).isPresent();
  }
}
