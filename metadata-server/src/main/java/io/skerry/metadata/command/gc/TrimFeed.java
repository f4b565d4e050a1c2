package io.skerry.metadata.command.gc;

import io.skerry.metadata.command.Command;
import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.state.Outcome;
import io.skerry.metadata.state.Overlay;

/// Deletes the oldest change feed events with one range delete. Cursors before the new start
/// expire. Outcome: the sequence number of the last trimmed event.
///
/// @param through sequence number of the last event to delete
public record TrimFeed(int namespace, long through) implements Command {
  @Override
  public Outcome execute(Overlay state) {
    long trimmed = state.counter(Counter.Kind.FEED_TRIMMED, namespace);
    long end = Math.min(through, state.counter(Counter.Kind.FEED, namespace));
    if (end <= trimmed) {
      return Outcome.done(trimmed);
    }
    state.deleteRange(FeedBatch.key(namespace, trimmed), FeedBatch.key(namespace, end + 1));
    state.put(new Counter(Counter.Kind.FEED_TRIMMED, namespace, end));
    return Outcome.done(end);
  }
}
