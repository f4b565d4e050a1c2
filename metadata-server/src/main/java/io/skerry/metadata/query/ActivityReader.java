package io.skerry.metadata.query;

import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.model.feed.FeedBatch.Kind;
import io.skerry.metadata.model.feed.FeedBatch.Location;
import io.skerry.metadata.rules.cluster.Namespaces;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.rules.permission.Permissions;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ActivityAction;
import io.skerry.proto.types.InodeId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads single change feed events as a caller may see them anywhere in a namespace. Serves one
/// request. Not thread-safe.
public final class ActivityReader {
  private final StateReader state;
  private final int namespace;
  private final FeedAccessFilter access;
  private @Nullable FeedBatch batch;
  private FeedAccessFilter.@Nullable BatchView view;

  /// An event of which the caller may see at least one end.
  ///
  /// @param to its location, relative to the namespace's root
  /// @param from the previous location of a renamed entry
  public record Change(
      long number,
      long timeNanos,
      Event event,
      Optional<FollowFeed.EntryPath> to,
      Optional<FollowFeed.EntryPath> from,
      ActivityAction action) {}

  /// @throws RejectedException if the caller's scope has been deleted
  public ActivityReader(StateReader state, Caller caller, int namespace) throws RejectedException {
    Namespaces.requireNotDeleted(state, namespace);
    Permissions.requireScopeExists(state, caller, namespace);
    this.state = state;
    this.namespace = namespace;
    this.access = new FeedAccessFilter(state, caller, namespace, InodeId.ROOT);
  }

  /// Returns an event, unless it is not retained or the caller may not see it.
  public Optional<Change> find(long number) {
    Optional<FeedBatch> found =
        Optional.ofNullable(batch)
            .filter(it -> it.first() <= number && number <= it.last())
            .or(() -> state.scan(FeedBatch.after(namespace, number - 1), 1).stream().findFirst());
    return found
        .filter(it -> it.first() <= number && number <= it.last())
        .flatMap(it -> read(it, number));
  }

  Optional<Change> read(FeedBatch row, long number) {
    FeedAccessFilter.BatchView visible = viewOf(row);
    Event event = row.event(number);
    Optional<FollowFeed.EntryPath> to = visible.visiblePath(event, event.location());
    Optional<FollowFeed.EntryPath> from = visible.visiblePath(event, event.from());
    return action(row, number)
        .map(action -> new Change(number, row.timeNanos(), event, to, from, action));
  }

  /// Returns what an event did, or empty if the caller may not see it or only timestamps or
  /// extended attributes changed. Unlike [#read], builds no paths.
  Optional<ActivityAction> action(FeedBatch row, long number) {
    Event event = row.event(number);
    boolean to = viewOf(row).isVisible(event.location());
    boolean from = viewOf(row).isVisible(event.from());
    if (!to && !from) {
      return Optional.empty();
    } else if (event.from().exists() && to != from) {
      return Optional.of(to ? ActivityAction.MOVED_IN : ActivityAction.MOVED_OUT);
    }
    boolean replaces = number > row.first() && isReplaced(row.event(number - 1), event.location());
    return switch (event.kind()) {
      case CREATED, LINKED ->
          Optional.of(replaces ? ActivityAction.REPLACED : ActivityAction.CREATED);
      case MOVED, EXCHANGED ->
          Optional.of(replaces ? ActivityAction.REPLACED : ActivityAction.RENAMED);
      case REMOVED -> Optional.of(ActivityAction.DELETED);
      case CONTENT -> Optional.of(ActivityAction.EDITED);
      case ATTRIBUTES ->
          Optional.of(ActivityAction.PERMISSIONS).filter(_ -> event.prior().permissions());
    };
  }

  boolean isVisible(FeedBatch row, Location location) {
    return viewOf(row).isVisible(location);
  }

  private static boolean isReplaced(Event earlier, Location location) {
    return earlier.kind() == Kind.REMOVED
        && earlier.replaced()
        && earlier.location().equals(location);
  }

  private FeedAccessFilter.BatchView viewOf(FeedBatch row) {
    if (view == null || batch == null || batch.last() != row.last()) {
      batch = row;
      view = access.viewOf(row);
    }
    return view;
  }
}
