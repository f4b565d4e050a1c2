package io.skerry.metadata.query;

import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Location;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.rules.path.FileTarget;
import io.skerry.metadata.rules.path.PathWalk;
import io.skerry.metadata.rules.permission.Caller;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.ErrorCode;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import io.skerry.proto.types.NamespaceRole;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// The file or tree whose activity is read. It is matched by inode, which follows renames, and by
/// the path that entries had at the time, which covers what has been deleted or replaced.
///
/// @param inode what the path refers to now
/// @param path the components below the namespace's root; empty if only the inode is known
public record ActivityScope(Optional<InodeId> inode, List<String> path) {
  /// Resolves a path that need not exist.
  public static ActivityScope of(StateReader state, Caller caller, FileTarget target)
      throws RejectedException {
    List<String> path =
        target.base().equals(InodeId.ROOT)
            ? target.names().stream().map(Name::value).toList()
            : List.of();
    try {
      Inode found = new PathWalk(state, caller).lookUp(target, NamespaceRole.NONE);
      if (!found.id().isLive()) {
        throw RejectedException.invalid("A path in a snapshot has no activity; use the live path");
      }
      return new ActivityScope(Optional.of(found.id()), path);
    } catch (RejectedException e) {
      if (e.code() != ErrorCode.NOT_FOUND && e.code() != ErrorCode.NOT_A_DIRECTORY) {
        throw e;
      }
      return new ActivityScope(Optional.empty(), path);
    }
  }

  /// @param visible a location that the caller cannot see does not count
  boolean contains(FeedBatch batch, FeedBatch.Event event, Predicate<Location> visible) {
    return inode.equals(Optional.of(event.subject().inode()))
        || (contains(batch, event.location()) && visible.test(event.location()))
        || (contains(batch, event.from()) && visible.test(event.from()));
  }

  private boolean contains(FeedBatch batch, Location location) {
    return location.exists()
        && ((inode.isPresent() && batch.isBelow(location, inode.get()))
            || hasPath(batch, location));
  }

  private boolean hasPath(FeedBatch batch, Location location) {
    Deque<String> names = new ArrayDeque<>(List.of(location.name()));
    for (FeedBatch.Directory at = batch.directories().get(location.directory());
        at.parentIndex() >= 0;
        at = batch.directories().get(at.parentIndex())) {
      names.push(at.name());
    }
    return !path.isEmpty() && path.stream().allMatch(name -> name.equals(names.poll()));
  }
}
