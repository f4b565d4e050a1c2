package io.skerry.metadata.query;

import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FeedBatch.Event;
import io.skerry.metadata.model.FeedBatch.Kind;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The next events below a directory, or about one file, that the caller may know of.
///
/// @param root what is watched
/// @param after number of the last event that the caller has seen
/// @param limit events of the answer
public record FollowFeed(Caller caller, int namespace, InodeId root, long after, int limit) {
  public static final int MAX_LIMIT = 4_096;

  /// Batches that are fetched at once.
  private static final int PAGE = 16;

  /// Events that one call looks at, seen by the caller or not.
  private static final int MAX_LOOKED = 20_000;

  /// Of the paths of one answer, in UTF-16; one path may have a hundred thousand.
  private static final int MAX_CHARACTERS = 1 << 20;

  /// An event as the caller sees it.
  ///
  /// @param kind of what came from where the caller does not see, CREATED; of what went there,
  ///   REMOVED
  /// @param path from what is watched, without a slash in front; empty: that itself
  /// @param from of what was moved, the path before
  public record Seen(
      long number, long timeNanos, Kind kind, Way path, Optional<Way> from, Event event) {}

  /// A name and the way there.
  ///
  /// @param parent the directory that has the name
  public record Way(String path, InodeId parent) {}

  /// Some events.
  ///
  /// @param last number of the last event that was looked at: where to go on
  /// @param behind events that wait
  public record Page(List<Seen> events, long last, long behind) {}

  /// @throws RejectedException PLACE_LOST if events behind the given one are gone, or it never was;
  ///   STALE if what is watched is gone and everything was told
  public Page answer(StateReader state) throws RejectedException {
    FeedRetention.Extent extent = FeedRetention.Extent.of(state, namespace);
    if (after < extent.trimmed() || after > extent.last()) {
      throw new RejectedException(
          ErrorCode.PLACE_LOST,
          "the feed has the events from "
              + (extent.trimmed() + 1)
              + " to "
              + extent.last()
              + ", not what follows "
              + after);
    }
    FeedAccessFilter sight = new FeedAccessFilter(state, caller, namespace, root);
    boolean there = sight.requireRoot();
    Found seen = new Found(Math.clamp(limit, 1, MAX_LIMIT));
    long last = after;
    long end = Math.min(extent.last(), after + MAX_LOOKED);
    while (last < end && !seen.enough()) {
      List<FeedBatch> page = state.scan(FeedBatch.after(namespace, last), PAGE);
      if (page.isEmpty()) {
        throw new IllegalStateException("no event " + (last + 1) + " of " + extent);
      }
      for (FeedBatch batch : page) {
        last = look(sight.on(batch), batch, last, seen);
        if (last >= end || seen.enough()) {
          break;
        }
      }
    }
    if (!there && seen.events.isEmpty() && last == extent.last()) {
      throw new RejectedException(ErrorCode.STALE, "What was watched is gone");
    }
    return new Page(List.copyOf(seen.events), last, extent.last() - last);
  }

  /// The events of an answer so far.
  private static final class Found {
    private final List<Seen> events = new ArrayList<>();
    private final int wanted;
    private long characters;
    private boolean ended;

    Found(int wanted) {
      this.wanted = wanted;
    }

    void add(Seen event) {
      events.add(event);
      characters +=
          event.path().path().length() + event.from().map(way -> way.path().length()).orElse(0);
    }

    /// Nobody knows whether the caller may see this event; what he may see before it he gets.
    void endBefore(long number) throws RejectedException {
      if (events.isEmpty()) {
        throw new RejectedException(
            ErrorCode.PLACE_LOST,
            "the access list of a directory has changed since event "
                + number
                + ", and who might see that is no longer known");
      }
      ended = true;
    }

    boolean enough() {
      return ended || events.size() >= wanted || characters >= MAX_CHARACTERS;
    }
  }

  /// Goes through a batch from behind an event on; answers the number of the last one looked at.
  private long look(FeedAccessFilter.Glance glance, FeedBatch batch, long from, Found seen)
      throws RejectedException {
    long number = from;
    while (number < batch.last() && !seen.enough()) {
      Event event = batch.events().get((int) (number + 1 - batch.first()));
      if (glance.unsure(event, event.place()) || glance.unsure(event, event.from())) {
        seen.endBefore(number + 1);
        break;
      }
      number++;
      seen(glance, batch, event, number).ifPresent(seen::add);
    }
    return number;
  }

  private static Optional<Seen> seen(
      FeedAccessFilter.Glance glance, FeedBatch batch, Event event, long number) {
    Optional<Way> place = glance.way(event, event.place());
    Optional<Way> from = glance.way(event, event.from());
    if (place.isPresent()) {
      boolean arrived = event.from().exists() && from.isEmpty();
      Kind kind = arrived ? Kind.CREATED : event.kind();
      return Optional.of(new Seen(number, batch.timeNanos(), kind, place.get(), from, event));
    }
    // What was exchanged out of sight has left its name to something else, which is told.
    return event.kind() == Kind.EXCHANGED
        ? Optional.empty()
        : from.map(
            way -> new Seen(number, batch.timeNanos(), Kind.REMOVED, way, Optional.empty(), event));
  }
}
