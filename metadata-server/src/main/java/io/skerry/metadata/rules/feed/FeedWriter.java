package io.skerry.metadata.rules.feed;

import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.FeedBatch.Event;
import io.skerry.metadata.model.FeedBatch.Kind;
import io.skerry.metadata.model.FeedBatch.Place;
import io.skerry.metadata.model.FeedBatch.What;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.model.LinkName;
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
  static final int MAX_NAMES = 1_000;

  /// Maximum number of directories read to resolve those links, each of which may have hundreds of
  /// ancestors.
  static final int MAX_DIRECTORIES = 4_096;

  private static final int UNKNOWN = -2;
  private static final int NOWHERE = -1;

  private final int namespace;
  private final List<FeedBatch.Directory> directories = new ArrayList<>();
  private final List<Integer> depths = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private final Map<InodeId, Integer> positions = new LinkedHashMap<>();
  private long timeNanos = Long.MIN_VALUE;
  private long looked;

  FeedWriter(int namespace) {
    this.namespace = namespace;
  }

  int events() {
    return events.size();
  }

  FeedBatch batch(long last) {
    return new FeedBatch(namespace, last, timeNanos, directories, events);
  }

  void at(long nanos) {
    timeNanos = Math.max(timeNanos, nanos);
  }

  /// Handles a directory that moved or changed permissions: later events take new snapshots of it
  /// and its descendants.
  void changed(InodeId directory) {
    // Restoring a directory from the trash makes its descendants reachable again.
    if (positions.containsKey(directory) || positions.containsValue(NOWHERE)) {
      positions.clear();
    }
  }

  void removed(StateReader state, Dentry entry, String who) {
    What what = new What(entry.child(), entry.type(), 0, 0, /* hasChildren= */ false);
    write(new Event(Kind.REMOVED, place(state, entry), Place.NONE, what, who));
  }

  void come(StateReader state, Kind kind, Dentry entry, Optional<Dentry> from, String who) {
    Inode inode = state.get(Inode.key(namespace, entry.child())).orElseThrow();
    Place old = from.map(entryBefore -> place(state, entryBefore)).orElse(Place.NONE);
    write(new Event(kind, place(state, entry), old, what(inode), who));
  }

  /// Records a data or attribute change, once per link.
  void changed(StateReader state, Kind kind, Inode inode, String who) {
    if (inode.links() == 0 || inode.parent() == 0) {
      return;
    }
    int parent = position(state, new InodeId(inode.parent()));
    write(new Event(kind, new Place(parent, inode.extras().name()), Place.NONE, what(inode), who));
    if (inode.directory() || inode.links() == 1) {
      return;
    }
    long end = looked + MAX_DIRECTORIES;
    for (LinkName name : state.scan(LinkName.of(namespace, inode.id()), MAX_NAMES)) {
      if (looked >= end) {
        return;
      }
      Place place = new Place(position(state, name.parent()), name.name().value());
      write(new Event(kind, place, Place.NONE, what(inode), who));
    }
  }

  private void write(Event event) {
    if (event.place().exists()) {
      events.add(event);
    }
  }

  private static What what(Inode inode) {
    return new What(inode.id(), inode.type(), inode.size(), inode.version(), inode.children() > 0);
  }

  private Place place(StateReader state, Dentry entry) {
    return new Place(position(state, entry.parent()), entry.name().value());
  }

  /// Returns a directory's index in the batch, adding it and its ancestors if necessary. Returns
  /// UNREACHABLE if it is detached from the root or nested too deeply.
  private int position(StateReader state, InodeId id) {
    List<Inode> way = new ArrayList<>();
    int above = positions.getOrDefault(id, UNKNOWN);
    InodeId at = id;
    while (above == UNKNOWN) {
      looked++;
      Optional<Inode> found = state.get(Inode.key(namespace, at)).filter(it -> it.links() > 0);
      if (found.isEmpty() || way.size() == MAX_DEPTH) {
        return nowhere(id);
      }
      way.add(found.get());
      if (at.equals(InodeId.ROOT)) {
        break;
      }
      at = new InodeId(found.get().parent());
      above = positions.getOrDefault(at, UNKNOWN);
    }
    int depth = above < 0 ? 0 : depths.get(above);
    if (above == NOWHERE || depth + way.size() > MAX_DEPTH) {
      return nowhere(id);
    }
    for (int i = way.size() - 1; i >= 0; i--) {
      above = add(way.get(i), above);
    }
    return above;
  }

  private int nowhere(InodeId id) {
    positions.put(id, NOWHERE);
    return NOWHERE;
  }

  private int add(Inode directory, int above) {
    int own = directories.size();
    directories.add(
        new FeedBatch.Directory(
            directory.id(),
            Math.max(above, NOWHERE),
            directory.extras().name(),
            directory.ownership(),
            directory.extras().acl()));
    depths.add(above < 0 ? 1 : depths.get(above) + 1);
    positions.put(directory.id(), own);
    return own;
  }
}
