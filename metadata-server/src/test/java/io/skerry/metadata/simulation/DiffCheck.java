package io.skerry.metadata.simulation;

import static io.skerry.metadata.command.MetadataFixture.NAMESPACE;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.skerry.metadata.command.MetadataFixture;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.ExtendedAttribute;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.query.diff.DiffCursor;
import io.skerry.metadata.query.diff.DiffSnapshots;
import io.skerry.metadata.query.diff.Difference;
import io.skerry.metadata.query.diff.Difference.Kind;
import io.skerry.metadata.rules.generation.GenerationReader;
import io.skerry.metadata.rules.generation.HistoryView;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.MemoryStore;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;

/// Checks a diff against complete listings of both states.
final class DiffCheck {
  private DiffCheck() {}

  /// A directory entry with the state of its inode.
  private record Entry(Dentry dentry, long version, List<Object> attributes) {}

  /// Reads all pages, through encoded cursors, and drops repetitions as the client does.
  static List<Difference> read(
      StateReader state, DiffSnapshots first, Consumer<DiffSnapshots.Page> afterPage) {
    List<Difference> all = new ArrayList<>();
    Map<Long, Long> generations = new HashMap<>();
    Optional<DiffCursor> cursor = Optional.empty();
    do {
      var query =
          new DiffSnapshots(
              first.caller(), NAMESPACE, first.from(), first.to(), cursor, first.maxRows());
      DiffSnapshots.Page page = assertDoesNotThrow(() -> query.execute(state));
      for (DiffSnapshots.Group group : page.groups()) {
        if (generations.computeIfAbsent(group.inode(), _ -> group.generation())
            == group.generation()) {
          all.addAll(group.differences());
        }
      }
      cursor = page.next().map(it -> DiffCursor.decode(it.encode()));
      afterPage.accept(page);
    } while (cursor.isPresent());
    return all;
  }

  /// Compares a random snapshot with another or with the live tree.
  static void checkRandomPair(MemoryStore store, Random random) {
    List<Snapshot> snapshots = store.all(Snapshot.class);
    if (snapshots.isEmpty()) {
      return;
    }
    Snapshot from = snapshots.get(random.nextInt(snapshots.size()));
    Optional<Snapshot> to =
        Optional.of(snapshots.get(random.nextInt(snapshots.size()))).filter(it -> !it.equals(from));
    var query =
        new DiffSnapshots(
            MetadataFixture.ADMIN,
            NAMESPACE,
            from.name(),
            to.map(Snapshot::name),
            Optional.empty(),
            1 + random.nextInt(200));
    check(
        list(new GenerationReader(store, from)),
        list(to.isPresent() ? new GenerationReader(store, to.get()) : store),
        read(store, query, page -> assertFalse(page.incomplete())));
  }

  /// Every entry that only one state has, and every modified one, must be reported exactly once.
  private static void check(
      Map<String, Entry> before, Map<String, Entry> after, List<Difference> diff) {
    Map<Dentry, Entry> unmatched = new HashMap<>();
    before.values().forEach(entry -> unmatched.put(entry.dentry(), entry));
    Map<String, Entry> renamed = new HashMap<>();
    Map<String, Kind> kinds = new HashMap<>();
    for (Difference change : diff) {
      if (change.kind() == Kind.DELETED || change.kind() == Kind.RENAMED) {
        Entry old =
            Objects.requireNonNull(
                before.get(change.kind() == Kind.DELETED ? change.path() : change.oldPath()),
                change::toString);
        assertEquals(old, unmatched.remove(old.dentry()), change::toString);
        assertTrue(
            after.values().stream().noneMatch(it -> it.dentry().equals(old.dentry())),
            change::toString);
        assertTrue(
            change.kind() == Kind.DELETED || renamed.put(change.path(), old) == null,
            change::toString);
      } else {
        assertNull(kinds.put(change.path(), change.kind()), change::toString);
      }
    }
    after.forEach((path, entry) -> {
      Kind kind = kinds.remove(path);
      Entry old =
          renamed.containsKey(path) ? renamed.remove(path) : unmatched.remove(entry.dentry());
      if (old == null) {
        boolean replaced = unmatched.keySet().removeIf(it -> it.key().equals(entry.dentry().key()));
        assertEquals(replaced ? Kind.CONTENT : Kind.CREATED, kind, path);
      } else {
        assertEquals(old.dentry().child(), entry.dentry().child(), path);
        Kind ifSameData = old.attributes().equals(entry.attributes()) ? null : Kind.ATTRIBUTES;
        assertEquals(old.version() == entry.version() ? ifSameData : Kind.CONTENT, kind, path);
      }
    });
    assertEquals(List.of(Map.of(), Map.of(), Map.of()), List.of(unmatched, renamed, kinds));
  }

  private static Map<String, Entry> list(StateReader state) {
    Map<String, Entry> entries = new HashMap<>();
    add(
        state,
        "",
        new Dentry(
            NAMESPACE, InodeId.ROOT, HistoryView.DIRECTORY_NAME, InodeId.ROOT, FileType.DIRECTORY),
        entries);
    return entries;
  }

  private static void add(
      StateReader state, String path, Dentry dentry, Map<String, Entry> entries) {
    Inode inode = state.get(dentry.childKey()).orElseThrow();
    List<Object> attributes =
        List.of(
            inode.ownership(),
            inode.size(),
            inode.extras().limits(),
            inode.times().atimeNanos(),
            inode.times().mtimeNanos(),
            Acls.entries(state, NAMESPACE, inode.extras().acl()),
            Acls.entries(state, NAMESPACE, inode.extras().defaultAcl()),
            state.scanAll(ExtendedAttribute.of(NAMESPACE, inode.id())));
    entries.put(path, new Entry(dentry, inode.version(), attributes));
    for (Dentry child : state.scanAll(Dentry.of(NAMESPACE, inode.id()))) {
      add(state, path + "/" + child.name(), child, entries);
    }
  }
}
