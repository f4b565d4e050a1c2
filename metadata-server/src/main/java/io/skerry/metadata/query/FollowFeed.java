package io.skerry.metadata.query;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.model.feed.FeedBatch.Kind;
import io.skerry.metadata.model.feed.FeedTimeline;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/// Reads the next change feed events for a directory tree or file that the caller may see.
///
/// @param root the watched inode
/// @param after sequence number of the last event that the caller has seen
/// @param limit maximum number of events to return
public record FollowFeed(Caller caller, int namespace, InodeId root, long after, int limit) {
  public static final int MAX_LIMIT = 4_096;

  /// A reader can relate its position to a backup that is up to this many leader changes older.
  private static final int MAX_TIMELINES = 128;

  /// Number of batches read per scan.
  private static final int PAGE = 16;

  /// Maximum number of events scanned per call, whether visible or not.
  private static final int MAX_SCANNED = 20_000;

  /// Maximum total path length per response, in UTF-16 units. A single path can reach 100,000.
  private static final int MAX_CHARACTERS = 1 << 20;

  /// An event as presented to the caller.
  ///
  /// @param kind a move into the caller's view is CREATED, and a move out of it is REMOVED
  /// @param path relative to the watched inode; empty for that inode itself
  /// @param from the previous path of a renamed entry
  public record VisibleEvent(
      long number,
      long timeNanos,
      Kind kind,
      EntryPath path,
      Optional<EntryPath> from,
      Event event) {}

  /// The relative path of an entry.
  ///
  /// @param parent the directory that contains the entry
  public record EntryPath(String path, InodeId parent) {}

  /// A page of events.
  ///
  /// @param last sequence number of the last event scanned, from which to resume
  /// @param lag number of events not yet scanned
  /// @param incomplete whether the caller could not list the watched directory during some event
  /// @param timeline the current timeline
  public record Page(
      List<VisibleEvent> events, long last, long lag, boolean incomplete, long timeline) {}

  /// Returns whether a position, even a trimmed one, is part of the feed's history.
  public static boolean includes(StateReader state, int namespace, long timeline, long sequence) {
    return timeline == state.counter(Counter.Kind.FEED_TIMELINE, namespace)
        ? sequence <= state.counter(Counter.Kind.FEED, namespace)
        : state
            .get(FeedTimeline.key(namespace, timeline))
            .filter(it -> sequence <= it.last())
            .isPresent();
  }

  /// Returns the latest timelines that have ended, newest first.
  public static List<FeedTimeline> formerTimelines(StateReader state, int namespace) {
    return state.scanAll(FeedTimeline.of(namespace)).stream()
        .sorted(Comparator.comparingLong(FeedTimeline::last).reversed())
        .limit(MAX_TIMELINES)
        .toList();
  }

  /// @throws RejectedException CURSOR_EXPIRED if `after` is outside the retained range; STALE if
  ///   the watched inode was deleted and all events have been delivered
  public Page execute(StateReader state) throws RejectedException {
    Namespaces.requireNotDeleted(state, namespace);
    FeedRetention.Bounds bounds = FeedRetention.Bounds.of(state, namespace);
    if (after < bounds.trimmed() || after > bounds.last()) {
      throw new RejectedException(
          ErrorCode.CURSOR_EXPIRED,
          "the change feed retains events "
              + (bounds.trimmed() + 1)
              + " to "
              + bounds.last()
              + " and cannot resume after event "
              + after);
    }
    FeedAccessFilter filter = new FeedAccessFilter(state, caller, namespace, root);
    boolean rootExists = filter.requireRoot();
    PageBuilder builder = new PageBuilder(Math.clamp(limit, 1, MAX_LIMIT));
    long last = after;
    long end = Math.min(bounds.last(), after + MAX_SCANNED);
    while (last < end && !builder.isFull()) {
      List<FeedBatch> page = state.scan(FeedBatch.after(namespace, last), PAGE);
      if (page.isEmpty()) {
        throw new IllegalStateException(
            "missing change feed event " + (last + 1) + " in " + bounds);
      }
      for (FeedBatch batch : page) {
        last = scanBatch(filter.viewOf(batch), batch, last, builder);
        if (last >= end || builder.isFull()) {
          break;
        }
      }
    }
    if (!rootExists && builder.events.isEmpty() && last == bounds.last()) {
      throw new RejectedException(ErrorCode.STALE, "the watched file or directory was deleted");
    }
    return new Page(
        List.copyOf(builder.events),
        last,
        bounds.last() - last,
        builder.incomplete,
        state.counter(Counter.Kind.FEED_TIMELINE, namespace));
  }

  /// Collects events until a limit is reached.
  private static final class PageBuilder {
    private final List<VisibleEvent> events = new ArrayList<>();
    private final int maxEvents;
    private long characters;
    private boolean ended;
    private boolean incomplete;

    PageBuilder(int maxEvents) {
      this.maxEvents = maxEvents;
    }

    void add(VisibleEvent event) {
      events.add(event);
      characters +=
          event.path().path().length()
              + event.from().map(entryPath -> entryPath.path().length()).orElse(0);
    }

    /// Ends the page before an event whose visibility cannot be determined. Fails only if there are
    /// no earlier events to deliver.
    void endBefore(long number) throws RejectedException {
      if (events.isEmpty()) {
        throw new RejectedException(
            ErrorCode.CURSOR_EXPIRED,
            "a directory's ACL has changed since event "
                + number
                + ", so access to that event can no longer be checked");
      }
      ended = true;
    }

    boolean isFull() {
      return ended || events.size() >= maxEvents || characters >= MAX_CHARACTERS;
    }
  }

  /// Collects a batch's events after `from` and returns the last sequence number scanned.
  private long scanBatch(
      FeedAccessFilter.BatchView view, FeedBatch batch, long from, PageBuilder builder)
      throws RejectedException {
    builder.incomplete |= view.hidesRoot();
    long number = from;
    while (number < batch.last() && !builder.isFull()) {
      Event event = batch.event(number + 1);
      if (view.isAccessUnknown(event, event.location())
          || view.isAccessUnknown(event, event.from())) {
        builder.endBefore(number + 1);
        break;
      }
      number++;
      toVisibleEvent(view, batch, event, number).ifPresent(builder::add);
    }
    return number;
  }

  private static Optional<VisibleEvent> toVisibleEvent(
      FeedAccessFilter.BatchView view, FeedBatch batch, Event event, long number) {
    Optional<EntryPath> location = view.visiblePath(event, event.location());
    Optional<EntryPath> from = view.visiblePath(event, event.from());
    if (location.isPresent()) {
      boolean movedIntoView = event.from().exists() && from.isEmpty();
      Kind kind = movedIntoView ? Kind.CREATED : event.kind();
      return Optional.of(
          new VisibleEvent(number, batch.timeNanos(), kind, location.get(), from, event));
    }
    // An exchange out of view is not a removal: the entry that took over the name has its own
    // event.
    return event.kind() == Kind.EXCHANGED
        ? Optional.empty()
        : from.map(entryPath ->
            new VisibleEvent(
                number, batch.timeNanos(), Kind.REMOVED, entryPath, Optional.empty(), event));
  }
}
