package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.feed.FeedBatch.Cause;
import io.skerry.metadata.model.feed.FeedBatch.Event;
import io.skerry.metadata.model.feed.FeedBatch.Kind;
import io.skerry.metadata.model.feed.FeedBatch.Location;
import io.skerry.metadata.model.feed.FeedBatch.Prior;
import io.skerry.metadata.model.feed.FeedBatch.Subject;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LinkName;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Builds one namespace's {@link FeedBatch}, storing each referenced directory once.
final class FeedWriter {
  /// Changes nested more deeply are not reported, because every batch repeats all ancestors. Paths
  /// of up to 4,096 bytes normally stay below this depth.
  static final int MAX_DEPTH = 512;

  /// Maximum number of additional hard links for which a file change is reported.
  static final int MAX_LINKS = 1_000;

  /// Maximum number of directories read to resolve those links, each of which may have hundreds of
  /// ancestors.
  static final int MAX_DIRECTORIES = 4_096;

  private static final int UNKNOWN = -2;
  private static final int UNREACHABLE = -1;

  private final int namespace;
  private final List<FeedBatch.Directory> directories = new ArrayList<>();
  private final List<Integer> depths = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final Map<InodeId, Integer> positions = new LinkedHashMap<>();
  private long timeNanos = Long.MIN_VALUE;
  private long directoriesRead;

  FeedWriter(int namespace) {
    this.namespace = namespace;
  }

  int eventCount() {
    return events.size();
  }

  FeedBatch batch(long last) {
    return new FeedBatch(namespace, last, timeNanos, directories, events);
  }

  void advanceTime(long nanos) {
    timeNanos = Math.max(timeNanos, nanos);
  }

  /// Handles a directory that moved or changed permissions: later events take new snapshots of it
  /// and its descendants.
  void changed(InodeId directory) {
    // Restoring a directory from the trash makes its descendants reachable again.
    if (positions.containsKey(directory) || positions.containsValue(UNREACHABLE)) {
      positions.clear();
    }
  }

  void removed(StateReader state, Dentry entry, Cause cause, boolean replaced, Prior prior) {
    Subject subject = new Subject(entry.child(), entry.type(), 0, 0, /* hasChildren= */ false);
    Location location = locationOf(state, entry);
    write(new Event(Kind.REMOVED, location, Location.NONE, subject, cause, replaced, prior));
  }

  void added(StateReader state, Kind kind, Dentry entry, Optional<Dentry> from, Cause cause) {
    Inode inode = state.get(Inode.key(namespace, entry.child())).orElseThrow();
    Location old = from.map(entryBefore -> locationOf(state, entryBefore)).orElse(Location.NONE);
    Location location = locationOf(state, entry);
    if (kind == Kind.MOVED && !location.exists()) {
      // The target is nested too deeply.
      removed(state, from.orElseThrow(), cause, /* replaced= */ false, Prior.NONE);
    }
    write(new Event(kind, location, old, subjectOf(inode), cause, false, Prior.NONE));
  }

  /// Records a data or attribute change, once per link.
  void changed(StateReader state, Kind kind, Inode inode, Cause cause, Prior prior) {
    if (inode.links() == 0 || inode.parent() == 0) {
      return;
    }
    int parent = position(state, new InodeId(inode.parent()));
    Location primary = new Location(parent, inode.extras().name());
    write(new Event(kind, primary, Location.NONE, subjectOf(inode), cause, false, prior));
    if (inode.isDirectory() || inode.links() == 1) {
      return;
    }
    long end = directoriesRead + MAX_DIRECTORIES;
    for (LinkName name : state.scan(LinkName.of(namespace, inode.id()), MAX_LINKS)) {
      if (directoriesRead >= end) {
        return;
      }
      Location location = new Location(position(state, name.parent()), name.name().value());
      write(new Event(kind, location, Location.NONE, subjectOf(inode), cause, false, prior));
    }
  }

  private void write(Event event) {
    if (event.location().exists()) {
      events.add(event);
    }
  }

  private static Subject subjectOf(Inode inode) {
    return new Subject(
        inode.id(), inode.type(), inode.size(), inode.version(), inode.children() > 0);
  }

  private Location locationOf(StateReader state, Dentry entry) {
    return new Location(position(state, entry.parent()), entry.name().value());
  }

  /// Returns a directory's index in the batch, adding it and its ancestors if necessary. Returns
  /// UNREACHABLE if it is detached from the root or nested too deeply.
  private int position(StateReader state, InodeId id) {
    List<Inode> ancestors = new ArrayList<>();
    int parentIndex = positions.getOrDefault(id, UNKNOWN);
    InodeId current = id;
    while (parentIndex == UNKNOWN) {
      directoriesRead++;
      Optional<Inode> found = state.get(Inode.key(namespace, current)).filter(it -> it.links() > 0);
      if (found.isEmpty() || ancestors.size() == MAX_DEPTH) {
        return markUnreachable(id);
      }
      ancestors.add(found.get());
      if (current.equals(InodeId.ROOT)) {
        break;
      }
      current = new InodeId(found.get().parent());
      parentIndex = positions.getOrDefault(current, UNKNOWN);
    }
    int depth = parentIndex < 0 ? 0 : depths.get(parentIndex);
    if (parentIndex == UNREACHABLE || depth + ancestors.size() > MAX_DEPTH) {
      return markUnreachable(id);
    }
    for (int i = ancestors.size() - 1; i >= 0; i--) {
      parentIndex = add(ancestors.get(i), parentIndex);
    }
    return parentIndex;
  }

  private int markUnreachable(InodeId id) {
    positions.put(id, UNREACHABLE);
    return UNREACHABLE;
  }

  private int add(Inode directory, int parentIndex) {
    int index = directories.size();
    directories.add(
        new FeedBatch.Directory(
            directory.id(),
            Math.max(parentIndex, UNREACHABLE),
            directory.extras().name(),
            directory.ownership(),
            directory.extras().acl()));
    depths.add(parentIndex < 0 ? 1 : depths.get(parentIndex) + 1);
    positions.put(directory.id(), index);
    return index;
  }
}
