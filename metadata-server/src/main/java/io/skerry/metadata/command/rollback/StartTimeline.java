package io.skerry.metadata.command.rollback;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.rollback.Timeline;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;
import java.time.Duration;

/// The first change of a term. It starts a [Timeline] and advances the ID clock, above which all
/// later IDs are issued.
///
/// A leader cannot know whether its disk was rolled back, so it skips all IDs that could have been
/// issued since the start of the last term that it knows (ADR 0055).
///
/// @param id random and positive
/// @param appliedIndex the index of the previous timeline's last entry
public record StartTimeline(long id, long appliedIndex, long nowMillis) implements Command {
  /// At this rate, the inode numbers of a namespace last for 69 years.
  static final long TICKS_PER_MILLI = 2;

  /// Limits the IDs that a wrong clock wastes.
  static final long MAX_STEP_MILLIS = Duration.ofDays(365).toMillis();

  /// The clock starts at a random value below this, so that the IDs of two clusters differ.
  private static final long MAX_INITIAL_TICKS = 1L << 30;

  @Override
  public Outcome execute(Overlay state) {
    long previous = state.counter(Counter.Kind.TIMELINE, 0);
    state.put(new Counter(Counter.Kind.TIMELINE, 0, id));
    long startedMillis = state.counter(Counter.Kind.TIMELINE_STARTED, 0);
    long ticks =
        startedMillis == 0
            ? id % MAX_INITIAL_TICKS
            : Math.clamp(nowMillis - startedMillis, 1, MAX_STEP_MILLIS) * TICKS_PER_MILLI;
    state.add(Counter.Kind.ID_CLOCK, 0, ticks);
    state.put(new Counter(Counter.Kind.TIMELINE_STARTED, 0, nowMillis));
    if (previous != 0) {
      long lastChunk = state.counter(Counter.Kind.CHUNK, 0);
      long skippedThrough = state.lastUsed(Counter.Kind.CHUNK, 0);
      state.put(new Timeline(previous, appliedIndex, lastChunk, skippedThrough, nowMillis));
    }
    long lastInode =
        state.scanAll(Counter.of(Counter.Kind.INODE)).stream()
            .mapToLong(Counter::value)
            .max()
            .orElse(0);
    state.put(new Counter(Counter.Kind.INHERITED_INODES, 0, lastInode));
    return Outcome.done();
  }
}
