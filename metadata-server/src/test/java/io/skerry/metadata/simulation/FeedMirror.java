package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.Scene;
import io.skerry.metadata.model.Dentry;
import io.skerry.metadata.model.ExtendedAttribute;
import io.skerry.metadata.model.FeedBatch;
import io.skerry.metadata.model.Inode;
import io.skerry.metadata.query.FeedRetention;
import io.skerry.metadata.query.FollowFeed;
import io.skerry.metadata.query.FollowFeed.EntryPath;
import io.skerry.metadata.query.FollowFeed.VisibleEvent;
import io.skerry.metadata.state.RejectedException;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;

/// A copy of a tree that somebody keeps who took a place in the feed, listed the tree some time
/// later, and follows since, at times far behind. Of what an event names it looks at the file as it
/// is then, so whatever is not told stays wrong.
final class FeedMirror {
  private final Random random;
  private final Map<InodeId, Map<Name, InodeId>> directories = new HashMap<>();
  private final Map<InodeId, List<Object>> files = new HashMap<>();

  /// Directories that were listed, and what came into them since.
  private final Set<InodeId> known = new HashSet<>();

  private long place;
  private boolean listed;

  FeedMirror(Random random, StateReader state) {
    this.random = random;
    this.place = FeedRetention.Bounds.of(state, Scene.NAMESPACE).last();
  }

  /// Number of the last event that was read.
  long place() {
    return place;
  }

  /// Something else has happened: perhaps it looks.
  void step(StateReader state) {
    if (random.nextInt(4) == 0) {
      if (!listed) {
        listed = true;
        list(state, InodeId.ROOT);
      }
      follow(state, 1 + random.nextInt(20));
    }
  }

  private void list(StateReader state, InodeId directory) {
    look(state, directory);
    Map<Name, InodeId> entries = new TreeMap<>();
    for (Dentry entry : state.scan(Dentry.of(Scene.NAMESPACE, directory), 1 << 20)) {
      entries.put(entry.name(), entry.child());
      list(state, entry.child());
    }
    directories.put(directory, entries);
    known.add(directory);
  }

  private void follow(StateReader state, int limit) {
    FollowFeed query = new FollowFeed(Scene.ADMIN, Scene.NAMESPACE, InodeId.ROOT, place, limit);
    try {
      FollowFeed.Page page = query.execute(state);
      page.events().forEach(event -> apply(state, event));
      place = page.last();
    } catch (RejectedException e) {
      throw new AssertionError(e.text(), e);
    }
  }

  private void apply(StateReader state, VisibleEvent seen) {
    assertEquals(place + 1, seen.number(), "an event is missing");
    place = seen.number();
    InodeId inode = seen.event().subject().inode();
    switch (seen.kind()) {
      case CREATED, LINKED, MOVED, EXCHANGED -> {
        seen.from().ifPresent(from -> remove(from, inode));
        entries(seen.path()).put(name(seen.path()), inode);
        boolean unknown = seen.kind() == FeedBatch.Kind.CREATED || !known.contains(inode);
        if (unknown && seen.event().subject().hasChildren()) {
          list(state, inode); // it was in the trash: of what is in it nothing else is told
        }
      }
      case REMOVED -> {
        remove(seen.path(), inode);
        forget(inode);
      }
      case CONTENT, ATTRIBUTES -> {}
    }
    look(state, inode);
  }

  /// Nothing is told of a removed tree. It may come back, and a part be moved out before it is
  /// listed again.
  private void forget(InodeId directory) {
    if (known.remove(directory)) {
      directories.getOrDefault(directory, Map.of()).values().forEach(this::forget);
    }
  }

  private Map<Name, InodeId> entries(EntryPath way) {
    return directories.computeIfAbsent(way.parent(), any -> new TreeMap<>());
  }

  private void remove(EntryPath way, InodeId inode) {
    entries(way).remove(name(way), inode);
  }

  private static Name name(EntryPath way) {
    return new Name(way.path().substring(way.path().lastIndexOf('/') + 1));
  }

  private void look(StateReader state, InodeId id) {
    Optional<Inode> inode = state.get(Inode.key(Scene.NAMESPACE, id));
    inode.ifPresentOrElse(it -> files.put(id, known(state, it)), () -> files.remove(id));
  }

  /// What an owner of the copy would keep: of a directory not the times, which entries change.
  private static List<Object> known(StateReader state, Inode inode) {
    return List.of(
        inode.type(),
        inode.ownership(),
        inode.size(),
        inode.version(),
        inode.isDirectory() ? 0L : inode.times().mtimeNanos(),
        inode.linkTarget(),
        inode.extras().acl(),
        inode.extras().defaultAcl(),
        state.scan(ExtendedAttribute.of(Scene.NAMESPACE, inode.id()), 1_000).stream()
            .map(row -> row.name() + row.value().length)
            .toList());
  }

  /// Reads to the end; then the copy is the tree.
  void compare(StateReader state) {
    if (!listed) {
      return;
    }
    while (place < FeedRetention.Bounds.of(state, Scene.NAMESPACE).last()) {
      follow(state, 1_000);
    }
    compare(state, InodeId.ROOT, "");
  }

  private void compare(StateReader state, InodeId id, String path) {
    Inode inode = state.get(Inode.key(Scene.NAMESPACE, id)).orElseThrow();
    assertEquals(known(state, inode), files.get(id), () -> "copy of /" + path);
    if (!inode.isDirectory()) {
      return;
    }
    Map<Name, InodeId> entries = new TreeMap<>();
    state
        .scan(Dentry.of(Scene.NAMESPACE, id), 1 << 20)
        .forEach(entry -> entries.put(entry.name(), entry.child()));
    assertEquals(
        entries, directories.getOrDefault(id, Map.of()), () -> "entries of the copy of /" + path);
    entries.forEach((name, child) -> compare(state, child, path + name + "/"));
  }
}
