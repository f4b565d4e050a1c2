package io.skerry.metadata.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.feed.FeedBatch;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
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

/// A mirror of the tree maintained from the change feed. It takes a cursor, lists the tree some
/// time later and then applies events, sometimes with a large lag. It refreshes only the inodes
/// that events refer to, so a missing event leaves the mirror stale.
final class FeedMirror {
  private final Random random;
  private final Map<InodeId, Map<Name, InodeId>> directories = new HashMap<>();
  private final Map<InodeId, List<Object>> files = new HashMap<>();

  /// Inodes that have been listed and not removed since.
  private final Set<InodeId> listedInodes = new HashSet<>();

  private long cursor;
  private boolean listed;

  FeedMirror(Random random, StateReader state) {
    this.random = random;
    this.cursor = FeedRetention.Bounds.of(state, MetadataFixture.NAMESPACE).last();
  }

  /// Returns the sequence number of the last event read.
  long cursor() {
    return cursor;
  }

  /// Reads a few events, on one call in four.
  void step(StateReader state) {
    if (random.nextInt(4) == 0) {
      if (!listed) {
        listed = true;
        list(state, InodeId.ROOT);
      }
      poll(state, 1 + random.nextInt(20));
    }
  }

  private void list(StateReader state, InodeId directory) {
    refresh(state, directory);
    Map<Name, InodeId> entries = new TreeMap<>();
    for (Dentry entry : state.scan(Dentry.of(MetadataFixture.NAMESPACE, directory), 1 << 20)) {
      entries.put(entry.name(), entry.child());
      list(state, entry.child());
    }
    directories.put(directory, entries);
    listedInodes.add(directory);
  }

  private void poll(StateReader state, int limit) {
    FollowFeed query =
        new FollowFeed(
            MetadataFixture.ADMIN, MetadataFixture.NAMESPACE, InodeId.ROOT, cursor, limit);
    try {
      FollowFeed.Page page = query.execute(state);
      page.events().forEach(event -> apply(state, event));
      cursor = page.last();
    } catch (RejectedException e) {
      throw new AssertionError(e.text(), e);
    }
  }

  private void apply(StateReader state, VisibleEvent event) {
    assertEquals(cursor + 1, event.number(), "an event is missing");
    cursor = event.number();
    InodeId inode = event.event().subject().inode();
    switch (event.kind()) {
      case CREATED, LINKED, MOVED, EXCHANGED -> {
        event.from().ifPresent(from -> remove(from, inode));
        entries(event.path()).put(name(event.path()), inode);
        boolean unknown = event.kind() == FeedBatch.Kind.CREATED || !listedInodes.contains(inode);
        if (unknown && event.event().subject().hasChildren()) {
          // Restored from the trash, which emits no events for descendants.
          list(state, inode);
        }
      }
      case REMOVED -> {
        remove(event.path(), inode);
        invalidate(inode);
      }
      case CONTENT, ATTRIBUTES -> {}
    }
    refresh(state, inode);
  }

  /// Marks a removed tree as unlisted, because it emits no events. It may be restored, and part of
  /// it moved elsewhere, before it is listed again.
  private void invalidate(InodeId directory) {
    if (listedInodes.remove(directory)) {
      directories.getOrDefault(directory, Map.of()).values().forEach(this::invalidate);
    }
  }

  private Map<Name, InodeId> entries(EntryPath path) {
    return directories.computeIfAbsent(path.parent(), any -> new TreeMap<>());
  }

  private void remove(EntryPath path, InodeId inode) {
    entries(path).remove(name(path), inode);
  }

  private static Name name(EntryPath path) {
    return new Name(path.path().substring(path.path().lastIndexOf('/') + 1));
  }

  private void refresh(StateReader state, InodeId id) {
    Optional<Inode> inode = state.get(Inode.key(MetadataFixture.NAMESPACE, id));
    inode.ifPresentOrElse(it -> files.put(id, attributes(state, it)), () -> files.remove(id));
  }

  /// Returns the mirrored attributes. Excludes a directory's mtime, which changes with its entries.
  private static List<Object> attributes(StateReader state, Inode inode) {
    return List.of(
        inode.type(),
        inode.ownership(),
        inode.size(),
        inode.version(),
        inode.isDirectory() ? 0L : inode.times().mtimeNanos(),
        inode.linkTarget(),
        inode.extras().limits(),
        inode.extras().acl(),
        inode.extras().defaultAcl(),
        state.scan(ExtendedAttribute.of(MetadataFixture.NAMESPACE, inode.id()), 1_000).stream()
            .map(row -> row.name() + row.value().length)
            .toList());
  }

  /// Reads all remaining events and asserts that the mirror matches the tree.
  void assertMatches(StateReader state) {
    if (!listed) {
      return;
    }
    while (cursor < FeedRetention.Bounds.of(state, MetadataFixture.NAMESPACE).last()) {
      poll(state, 1_000);
    }
    assertMatches(state, InodeId.ROOT, "");
  }

  private void assertMatches(StateReader state, InodeId id, String path) {
    Inode inode = state.get(Inode.key(MetadataFixture.NAMESPACE, id)).orElseThrow();
    assertEquals(attributes(state, inode), files.get(id), () -> "mirrored attributes of /" + path);
    if (!inode.isDirectory()) {
      return;
    }
    Map<Name, InodeId> entries = new TreeMap<>();
    state
        .scan(Dentry.of(MetadataFixture.NAMESPACE, id), 1 << 20)
        .forEach(entry -> entries.put(entry.name(), entry.child()));
    assertEquals(
        entries, directories.getOrDefault(id, Map.of()), () -> "mirrored entries of /" + path);
    entries.forEach((name, child) -> assertMatches(state, child, path + name + "/"));
  }
}
