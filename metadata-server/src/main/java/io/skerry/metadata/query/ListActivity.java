package io.skerry.metadata.query;

import io.skerry.metadata.model.feed.Author;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.ErrorCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/// Reads the changes to a file or tree from the change feed. One call examines a bounded number of
/// events. Serves one request. Not thread-safe.
public final class ListActivity {
  public static final int MAX_LIMIT = 4_096;

  /// The events that one call examines, whether visible or not.
  private static final int MAX_SCANNED = 65_536;

  /// Total path length per response, in UTF-16 units. A single path can reach 100,000.
  private static final int MAX_CHARACTERS = 1 << 20;

  private static final int BATCHES_PER_SCAN = 64;

  private final StateReader state;
  private final int namespace;
  private final ActivityReader reader;
  private final ActivityScope scope;
  private final ActivityFilter filter;
  private final FeedRetention.Bounds bounds;

  /// The sequence number of the last event before the period.
  private final long start;

  /// @param selected whether the filter selects it
  /// @param inside whether it concerns the file or tree
  public record Entry(ActivityReader.Change change, boolean selected, boolean inside) {}

  /// How often an author did something.
  public record Count(Author author, ActivityAction action, LongSummaryStatistics nanos) {}

  /// @param next the position of the next page; 0 if there is none
  public record Page(List<Entry> entries, List<Count> counts, long next) {}

  private interface Visitor {
    /// Returns whether to continue.
    boolean visit(FeedBatch batch, long number);
  }

  public ListActivity(StateReader state, Caller caller, FileTarget target, ActivityFilter filter)
      throws RejectedException {
    this.state = state;
    this.namespace = target.namespace();
    this.reader = new ActivityReader(state, caller, namespace);
    this.scope = ActivityScope.of(state, caller, target);
    this.filter = filter;
    this.bounds = FeedRetention.Bounds.of(state, namespace);
    this.start = bounds.lastBefore(state, namespace, filter.sinceNanos());
  }

  public boolean exists() {
    return scope.inode().isPresent();
  }

  /// Returns the time of the oldest retained event if events of the period may have been trimmed.
  public OptionalLong retainedSinceNanos() {
    return start > bounds.trimmed() || start == 0
        ? OptionalLong.empty()
        : state.scan(FeedBatch.after(namespace, start), 1).stream()
            .mapToLong(FeedBatch::timeNanos)
            .findFirst();
  }

  /// Returns the newest selected changes.
  ///
  /// @param position the newest event to examine; 0 for the end of the period
  public Page newest(long position, int limit) {
    long high = end(position);
    PageBuilder page = new PageBuilder(limit);
    for (long floor = Math.max(start, high - MAX_SCANNED); high > floor; ) {
      long low = Math.max(floor, high - MAX_LIMIT);
      Deque<Map.Entry<FeedBatch, Long>> found = new ArrayDeque<>();
      var _ =
          scan(
              low,
              high,
              (batch, number) ->
                  !isListed(batch, number) || found.offerFirst(Map.entry(batch, number)));
      for (Map.Entry<FeedBatch, Long> event : found) {
        reader
            .read(event.getKey(), event.getValue())
            .ifPresent(it -> page.add(new Entry(it, true, true)));
        if (page.isFull()) {
          return new Page(page.entries, List.of(), before(event.getValue() - 1));
        }
      }
      high = low;
    }
    return new Page(page.entries, List.of(), before(high));
  }

  /// Counts the changes that [#newest] would return.
  public Page summary(long position) {
    long high = end(position);
    long low = Math.max(start, high - MAX_SCANNED);
    Map<Map.Entry<Author, ActivityAction>, LongSummaryStatistics> counts = new LinkedHashMap<>();
    var _ =
        scan(
            low,
            high,
            (batch, number) -> {
              if (isListed(batch, number)) {
                FeedBatch.Cause cause = batch.event(number).cause();
                Author author = new Author(cause.user(), cause.author().device());
                reader
                    .action(batch, number)
                    .ifPresent(action ->
                        counts
                            .computeIfAbsent(
                                Map.entry(author, action), _ -> new LongSummaryStatistics())
                            .accept(batch.timeNanos()));
              }
              return true;
            });
    return new Page(
        List.of(),
        counts.entrySet().stream()
            .map(it -> new Count(it.getKey().getKey(), it.getKey().getValue(), it.getValue()))
            .toList(),
        before(low));
  }

  /// Returns the oldest changes since the start of the period, by any author and until now.
  ///
  /// @param position the last event that the caller has seen; 0 for the start of the period
  /// @param everywhere whether to include changes outside the file or tree
  /// @throws RejectedException CURSOR_EXPIRED if the events after `position` have been trimmed
  public Page replay(long position, int limit, boolean everywhere) throws RejectedException {
    if (position != 0 && (position < bounds.trimmed() || position > bounds.last())) {
      throw new RejectedException(ErrorCode.CURSOR_EXPIRED);
    }
    long low = position == 0 ? start : position;
    PageBuilder page = new PageBuilder(limit);
    long last =
        scan(
            low,
            Math.min(bounds.last(), low + MAX_SCANNED),
            (batch, number) -> {
              Event event = batch.event(number);
              boolean inside = scope.contains(batch, event, it -> reader.isVisible(batch, it));
              if (inside || everywhere) {
                boolean selected = filter.selects(batch, event.cause());
                reader
                    .read(batch, number)
                    .ifPresent(it -> page.add(new Entry(it, selected, inside)));
              }
              return !page.isFull();
            });
    return new Page(page.entries, List.of(), last < bounds.last() ? last : 0);
  }

  /// The entry that takes the name of a replaced one stands for both.
  private boolean isListed(FeedBatch batch, long number) {
    Event event = batch.event(number);
    return !event.replaced()
        && filter.selects(batch, event.cause())
        && scope.contains(batch, event, it -> reader.isVisible(batch, it));
  }

  private long end(long position) {
    return position > 0
        ? Math.min(position, bounds.last())
        : bounds.lastBefore(state, namespace, filter.untilNanos());
  }

  private long before(long position) {
    return position > start ? position : 0;
  }

  /// Visits the events after `low` up to `high`, and returns the number of the last one visited.
  private long scan(long low, long high, Visitor visitor) {
    long number = low;
    for (int size = 1; number < high; size = Math.min(2 * size, BATCHES_PER_SCAN)) {
      List<FeedBatch> batches = state.scan(FeedBatch.after(namespace, number), size);
      if (batches.isEmpty()) {
        throw new IllegalStateException(
            "missing change feed event " + (number + 1) + " in " + bounds);
      }
      for (FeedBatch batch : batches) {
        while (number < Math.min(high, batch.last())) {
          if (!visitor.visit(batch, ++number)) {
            return number;
          }
        }
      }
    }
    return number;
  }

  private static final class PageBuilder {
    private final List<Entry> entries = new ArrayList<>();
    private final int limit;
    private long characters;

    PageBuilder(int limit) {
      this.limit = limit <= 0 ? MAX_LIMIT : Math.min(limit, MAX_LIMIT);
    }

    void add(Entry entry) {
      entries.add(entry);
      characters += length(entry.change().to()) + length(entry.change().from());
    }

    private static int length(Optional<FollowFeed.EntryPath> location) {
      return location.map(it -> it.path().length()).orElse(0);
    }

    boolean isFull() {
      return entries.size() >= limit || characters >= MAX_CHARACTERS;
    }
  }
}
