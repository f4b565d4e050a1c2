package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.Row;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.AccessControl;
import io.skerry.metadata.model.file.Dentry;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.DeletedDentry;
import io.skerry.metadata.model.history.DeletedDirectory;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.Successor;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.Acls;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.FileType;
import io.skerry.proto.types.InodeId;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Maintains [Successor] rows when entries leave their names. Creating an entry costs nothing,
/// because readers look up the present holder of a name themselves.
public final class SuccessorTracker {
  /// Bounds the earlier names and directories that one entry succeeds.
  private static final int MAX_ORIGINS = 16;

  /// Bounds the ancestors that are examined for having been created again.
  private static final int MAX_DEPTH = 32;

  private final Overlay state;
  private final StateReader before;
  private final int namespace;
  private final long generation;
  private final boolean directoriesChanged;
  private final Map<Long, List<InodeId>> predecessors = new TreeMap<>();

  private record Origin(VersionName name, long generation) {}

  private SuccessorTracker(Overlay state, StateReader before, int namespace) {
    this.state = state;
    this.before = before;
    this.namespace = namespace;
    this.generation = state.counter(Counter.Kind.GENERATION, namespace);
    this.directoriesChanged =
        exists(before, Successor.directories(namespace))
            || (hasVersions(state, namespace) && exists(before, DeletedDirectory.of(namespace)));
  }

  /// Records the entries that a command removed. Runs after [HistoryCapture].
  ///
  /// @param before the state before the command
  public static void apply(
      Overlay state, StateReader before, List<Dentry> removed, List<Dentry> added) {
    SuccessorTracker tracker = null;
    for (Dentry entry : removed) {
      int namespace = entry.namespace();
      if ((entry.type() == FileType.REGULAR || entry.type() == FileType.DIRECTORY)
          && (state.counter(Counter.Kind.SNAPSHOTS, namespace) > 0
              || hasVersions(state, namespace))) {
        if (tracker == null || tracker.namespace != namespace) {
          tracker = new SuccessorTracker(state, before, namespace);
        }
        tracker.track(entry, added);
      }
    }
  }

  /// Deletes the rows of a name if it no longer has history.
  static void release(Overlay state, int namespace, VersionName origin) {
    List<Successor> rows = state.scanAll(Successor.of(namespace, origin));
    if (!rows.isEmpty() && !hasHistory(state, namespace, origin)) {
      rows.forEach(row -> delete(state, row));
    }
  }

  /// Returns whether a name has history rows or file versions.
  public static boolean hasHistory(StateReader state, int namespace, VersionName name) {
    return isVersioned(state, namespace, name)
        || exists(state, HistoryRow.from(name.dentryKey(namespace), 0));
  }

  private void track(Dentry entry, List<Dentry> added) {
    VersionName name = VersionName.of(entry);
    Inode last = before.get(entry.childKey()).orElseThrow();
    Optional<VersionName> destination =
        added.stream()
            .filter(it -> it.child().equals(last.id()))
            .findFirst()
            .map(VersionName::of)
            .or(() ->
                state
                    .get(last.key())
                    .filter(
                        it -> !it.isDirectory() && it.links() > 0 && !it.extras().name().isEmpty())
                    .map(VersionName::of));
    for (Origin origin : origins(name, last.isDirectory(), 0)) {
      boolean needed =
          hasHistory(state, namespace, origin.name())
              ? destination.isPresent() || !tombstoneSuffices(origin.name(), entry)
              : !origin.name().equals(name) && preserve(origin.name());
      if (needed) {
        var access =
            new AccessControl(
                last.ownership(), Acls.entries(before, namespace, last.extras().acl()));
        var holder =
            new Successor.Holder(last.id(), last.isDirectory(), access, destination.isEmpty());
        put(origin, name, holder);
        destination.ifPresent(it -> put(origin, it, holder));
      }
    }
  }

  /// Returns whether a deleted file is the only one in the history of its name.
  private boolean tombstoneSuffices(VersionName origin, Dentry entry) {
    return entry.type() == FileType.REGULAR
        && !isVersioned(state, namespace, origin)
        && state.scan(HistoryRow.from(origin.dentryKey(namespace), 0), 2).stream()
            .map(HistoryRow::value)
            .toList()
            .equals(List.of(Optional.<Row>of(entry)));
  }

  /// Gives an unchanged entry of a trashed or renamed directory a history row, with which its
  /// successors are reclaimed. Returns false if the entry is in no snapshot.
  private boolean preserve(VersionName name) {
    Optional<Dentry> entry = state.get(name.dentryKey(namespace));
    Optional<Snapshot> snapshot =
        RestorePointLookup.newestSnapshot(state, namespace)
            .filter(it ->
                it.covers(name.directory().value()) && entry.filter(it::canContain).isPresent());
    snapshot.ifPresent(it ->
        HistoryTables.insert(
            state,
            new HistoryRow(
                name.dentryKey(namespace), it.generation(), entry.map(Row.class::cast))));
    return snapshot.isPresent();
  }

  /// Returns the names whose history, if any, an entry at `name` governs.
  private Set<Origin> origins(VersionName name, boolean isDirectory, int depth) {
    Set<Origin> origins = new LinkedHashSet<>(List.of(new Origin(name, generation)));
    for (InodeId directory : predecessors(name.directory(), depth)) {
      origins.add(new Origin(new VersionName(directory, name.name()), generation));
    }
    for (Origin alias : List.copyOf(origins)) {
      for (Successor row :
          before.scan(Successor.at(namespace, alias.name(), isDirectory), MAX_ORIGINS)) {
        if (origins.size() < 2 * MAX_ORIGINS
            && !origins.contains(new Origin(row.origin(), generation))) {
          origins.add(new Origin(row.origin(), row.generation()));
        }
      }
    }
    return origins;
  }

  /// Returns the directories that had the path of this one.
  private List<InodeId> predecessors(InodeId directory, int depth) {
    if (!directoriesChanged || directory.equals(InodeId.ROOT) || depth == MAX_DEPTH) {
      return List.of();
    }
    List<InodeId> found = predecessors.get(directory.value());
    if (found == null) {
      found =
          before
              .get(Inode.key(namespace, directory))
              .filter(it -> it.parent() != 0 && !it.extras().name().isEmpty())
              .map(it -> origins(VersionName.of(it), true, depth + 1))
              .map(it -> it.stream().map(Origin::name))
              .orElseGet(() -> originsOfDeleted(directory))
              .flatMap(this::directoriesAt)
              .filter(it -> !it.equals(directory))
              .distinct()
              .limit(MAX_ORIGINS)
              .toList();
      predecessors.put(directory.value(), found);
    }
    return found;
  }

  private Stream<VersionName> originsOfDeleted(InodeId directory) {
    return before.scan(Successor.ofDeleted(namespace, directory), MAX_ORIGINS).stream()
        .map(Successor::origin);
  }

  private Stream<InodeId> directoriesAt(VersionName name) {
    RowKey<Dentry> key = name.dentryKey(namespace);
    Stream<Dentry> past =
        before.scan(HistoryRow.from(key, 0), MAX_ORIGINS).stream()
            .flatMap(it -> it.value().stream())
            .map(Dentry.class::cast);
    var deleted = DeletedDentry.of(namespace, name.directory().value(), name.name());
    return Stream.concat(
        Stream.concat(past, before.get(key).stream())
            .filter(it -> it.type() == FileType.DIRECTORY)
            .map(Dentry::child),
        hasVersions(state, namespace)
            ? before.scan(deleted, MAX_ORIGINS).stream().map(DeletedDentry::child)
            : Stream.empty());
  }

  private void put(Origin origin, VersionName name, Successor.Holder holder) {
    // The original directory stands for those created in its place, which leave no tombstones.
    InodeId original = origin.name().directory();
    VersionName location =
        predecessors(name.directory(), 0).contains(original)
            ? new VersionName(original, name.name())
            : name;
    var row = new Successor(namespace, origin.name(), location, origin.generation(), holder, false);
    Optional<Successor> old = state.get(row.key());
    if (old.isPresent() && old.get().generation() > row.generation()) {
      row =
          new Successor(namespace, origin.name(), location, old.get().generation(), holder, false);
    }
    if (old.isPresent() || makeRoom(row)) {
      old.ifPresent(it -> state.delete(it.counterpart().key()));
      state.put(row);
      state.put(row.counterpart());
    }
  }

  /// Near the limit, drops a vacated location or one that `added` resembles, as in log rotation.
  private boolean makeRoom(Successor added) {
    List<Successor> rows = state.scanAll(Successor.of(namespace, added.origin()));
    if (rows.size() == Successor.MAX_PER_ORIGIN - 1) {
      rows.stream()
          .filter(it -> isRedundant(it, added))
          .min(Comparator.comparingLong(Successor::generation))
          .ifPresent(it -> delete(state, it));
    }
    return rows.size() < Successor.MAX_PER_ORIGIN;
  }

  private boolean isRedundant(Successor row, Successor added) {
    return isVacated(row)
        || (row.location().directory().equals(added.location().directory())
            && row.holder().access().equals(added.holder().access()));
  }

  private boolean isVacated(Successor row) {
    String name = row.location().name().value();
    // The holder may have this name in a directory that was created again.
    return !row.holder().deleted()
        && state.get(row.location().dentryKey(namespace)).isEmpty()
        && state
            .get(Inode.key(namespace, row.holder().id()))
            .filter(it -> it.extras().name().equals(name))
            .isEmpty();
  }

  private static void delete(Overlay state, Successor row) {
    state.delete(row.key());
    state.delete(row.counterpart().key());
  }

  private static boolean isVersioned(StateReader state, int namespace, VersionName name) {
    return hasVersions(state, namespace) && exists(state, name.versions(namespace));
  }

  private static boolean hasVersions(StateReader state, int namespace) {
    return state.counter(Counter.Kind.FILE_VERSIONS, namespace) > 0;
  }

  private static boolean exists(StateReader state, RowRange<?> range) {
    return !state.scan(range, 1).isEmpty();
  }
}
