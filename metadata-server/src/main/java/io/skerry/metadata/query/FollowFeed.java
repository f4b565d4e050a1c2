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

/// Reads the next change feed events for a directory tree or file that the caller may see.
///
/// @param root the watched inode
/// @param after sequence number of the last event that the caller has seen
/// @param limit maximum number of events to return
public record FollowFeed(Caller caller, int namespace, InodeId root, long after, int limit) {
  public static final int MAX_LIMIT = 4_096;

  /// Number of batches read per scan.
  private static final int PAGE = 16;

  /// Maximum number of events scanned per call, whether visible or not.
  private static final int MAX_LOOKED = 20_000;

  /// Maximum total path length per response, in UTF-16 units. A single path can reach 100,000.
  private static final int MAX_CHARACTERS = 1 << 20;

  /// An event as presented to the caller.
  ///
  /// @param kind a move into the caller's view is CREATED, and a move out of it is REMOVED
  /// @param path relative to the watched inode; empty for that inode itself
  /// @param from the previous path of a renamed entry
  public record Seen(
      long number, long timeNanos, Kind kind, Way path, Optional<Way> from, Event event) {}

  /// The relative path of an entry.
  ///
  /// @param parent the directory that contains the entry
  public record Way(String path, InodeId parent) {}

  /// A page of events.
  ///
  /// @param last sequence number of the last event scanned, from which to resume
  /// @param lag number of events not yet scanned
  public record Page(List<Seen> events, long last, long behind) {}

  /// @throws RejectedException CURSOR_EXPIRED if `after` is outside the retained range; STALE if
  ///   the watched inode was deleted and all events have been delivered
  public Page answer(StateReader state) throws RejectedException {
    FeedRetention.Extent extent = FeedRetention.Extent.of(state, namespace);
    if (after < extent.trimmed() || after > extent.last()) {
      throw new RejectedException(
          ErrorCode.PLACE_LOST,
          "the change feed retains events "
              + (extent.trimmed() + 1)
              + " to "
              + extent.last()
              + " and cannot resume after event "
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
        throw new IllegalStateException("missing change feed event " + (last + 1) + " in " + extent);
      }
      for (FeedBatch batch : page) {
        last = look(sight.on(batch), batch, last, seen);
        if (last >= end || seen.enough()) {
          break;
        }
      }
    }
    if (!there && seen.events.isEmpty() && last == extent.last()) {
      throw new RejectedException(ErrorCode.STALE, "The watched file or directory was deleted");
    }
    return new Page(List.copyOf(seen.events), last, extent.last() - last);
  }

  /// Collects events until a limit is reached.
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

    /// Ends the page before an event whose visibility cannot be determined. Fails only if there are
    /// no earlier events to deliver.
    void endBefore(long number) throws RejectedException {
      if (events.isEmpty()) {
        throw new RejectedException(
            ErrorCode.PLACE_LOST,
            "a directory's ACL has changed since event "
                + number
                + ", so access to that event can no longer be checked");
      }
      ended = true;
    }

    boolean enough() {
      return ended || events.size() >= wanted || characters >= MAX_CHARACTERS;
    }
  }

  /// Collects a batch's events after `from` and returns the last sequence number scanned.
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
    // An exchange out of view is not a removal: the entry that took over the name has its own
    // event.
    return event.kind() == Kind.EXCHANGED
        ? Optional.empty()
        : from.map(
            way -> new Seen(number, batch.timeNanos(), Kind.REMOVED, way, Optional.empty(), event));
  }
}
