package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds, creates and deletes snapshots and file versions, each in constant time. Callers check
/// permissions, limits and the uniqueness of names. A deleted restore point disappears from all
/// lookups at once; its history rows are reclaimed in the background.
public final class RestorePoints {
  private RestorePoints() {}

  /// Returns the snapshot or file version with this generation.
  public static Optional<RestorePoint> find(StateReader state, int namespace, long generation) {
    return state
        .get(Snapshot.key(namespace, generation))
        .map(RestorePoint.class::cast)
        .or(() -> version(state, namespace, generation));
  }

  public static Optional<Snapshot> snapshotByName(StateReader state, int namespace, Name name) {
    return resolve(state, RestorePointIndex.snapshotName(namespace, name), Snapshot.class);
  }

  public static Optional<Snapshot> snapshotByView(StateReader state, int namespace, int view) {
    return resolve(state, RestorePointIndex.snapshotView(namespace, view), Snapshot.class);
  }

  /// Returns a namespace's snapshots, newest first.
  public static List<Snapshot> snapshots(StateReader state, int namespace) {
    return state.scanAll(Snapshot.of(namespace));
  }

  public static Optional<Snapshot> newestSnapshot(StateReader state, int namespace) {
    long generation = state.counter(Counter.Kind.NEWEST_SNAPSHOT, namespace);
    return generation == 0 ? Optional.empty() : state.get(Snapshot.key(namespace, generation));
  }

  public static Optional<FileVersion> version(StateReader state, int namespace, long generation) {
    return resolve(state, RestorePointIndex.version(namespace, generation), FileVersion.class)
        .or(() ->
            resolve(
                state,
                RestorePointIndex.permanentVersion(namespace, generation),
                FileVersion.class));
  }

  /// Returns up to `limit` file versions from a range of [RestorePointIndex#versions].
  public static List<FileVersion> versions(
      StateReader state, RowRange<RestorePointIndex> range, int limit) {
    return state.scan(range, limit).stream()
        .map(entry -> (FileVersion) state.get(entry.target()).orElseThrow())
        .toList();
  }

  /// Returns all versions listed under a name, newest first, reading each on demand.
  public static Stream<FileVersion> versions(StateReader state, int namespace, VersionName name) {
    return state.scanAll(name.versions(namespace)).stream()
        .map(entry -> (FileVersion) state.get(entry.target()).orElseThrow());
  }

  /// Returns a file as it was at one of its versions.
  public static Inode inodeOf(StateReader state, FileVersion version) {
    return new GenerationReader(state.forHistory(), version)
        .get(Inode.key(version.namespace(), version.inode()))
        .orElseThrow();
  }

  private static <P> Optional<P> resolve(
      StateReader state, RowKey<RestorePointIndex> key, Class<P> type) {
    return state.get(key).flatMap(entry -> state.get(entry.target())).map(type::cast);
  }

  /// Creates an unlocked snapshot. The command must not also change files.
  public static Snapshot createSnapshot(
      Overlay state, int namespace, Name name, String creator, long nowNanos) {
    // Views skip ahead with the generations, because they are part of inode IDs.
    long previous = state.counter(Counter.Kind.GENERATION, namespace);
    long skipped = state.lastUsed(Counter.Kind.GENERATION, namespace) - previous;
    long lastView = state.counter(Counter.Kind.SNAPSHOT_VIEW, namespace) + skipped;
    int view = (int) (lastView % InodeId.MAX_SNAPSHOT_VIEW);
    do {
      view = view % InodeId.MAX_SNAPSHOT_VIEW + 1;
    } while (snapshotByView(state, namespace, view).isPresent());
    long generation = state.next(Counter.Kind.GENERATION, namespace);
    long lastInode = state.counter(Counter.Kind.INODE, namespace);
    Snapshot snapshot =
        new Snapshot(
            namespace, generation, view, name, nowNanos, creator, 0, "", lastInode, List.of());
    state.put(new Counter(Counter.Kind.SNAPSHOT_VIEW, namespace, view));
    state.put(new Counter(Counter.Kind.NEWEST_SNAPSHOT, namespace, generation));
    insert(state, snapshot);
    return snapshot;
  }

  /// Creates a version of a regular file as it was before the current command.
  public static FileVersion createVersion(
      Overlay state, Inode file, InodeId directory, Name name, long nowNanos) {
    return createVersion(
        state, file, List.of(new VersionName(directory, name)), nowNanos, Optional.empty());
  }

  /// Creates a version with several names, of which the last is the file's present one.
  ///
  /// @param object see [FileVersion#object]
  public static FileVersion createVersion(
      Overlay state,
      Inode file,
      List<VersionName> names,
      long nowNanos,
      Optional<ObjectVersion> object) {
    long generation = state.next(Counter.Kind.GENERATION, file.namespace());
    FileVersion version =
        new FileVersion(
            file.namespace(),
            file.id(),
            generation,
            names,
            nowNanos,
            HistoryPermissions.ancestors(state.forHistory(), file, names.getLast().directory()),
            LastWrite.of(file).uid(),
            object);
    insert(state, version);
    return version;
  }

  /// Stores a changed copy of an existing restore point and updates its index entries.
  public static void update(Overlay state, RestorePoint changed) {
    RestorePoint stored = remove(state, changed);
    insert(state, changed);
    releaseSuccessors(state, stored);
  }

  /// Deletes an existing restore point.
  public static void delete(Overlay state, RestorePoint point) {
    int namespace = point.namespace();
    releaseSuccessors(state, remove(state, point));
    state.put(new DeletedRestorePoint(namespace, point.generation()));
    state.add(Counter.Kind.DELETED_RESTORE_POINTS, namespace, 1);
    if (point.generation() == state.counter(Counter.Kind.NEWEST_SNAPSHOT, namespace)) {
      long newest =
          snapshotBefore(state, namespace, point.generation()).map(Snapshot::generation).orElse(0L);
      state.put(new Counter(Counter.Kind.NEWEST_SNAPSHOT, namespace, newest));
    }
  }

  static Optional<Snapshot> snapshotBefore(StateReader state, int namespace, long generation) {
    return state.scan(Snapshot.of(namespace).after(Snapshot.key(namespace, generation)), 1).stream()
        .findFirst();
  }

  private static void insert(Overlay state, RestorePoint point) {
    state.put(point);
    point.indexRows().forEach(state::put);
    state.add(counter(point), point.namespace(), 1);
  }

  private static RestorePoint remove(Overlay state, RestorePoint point) {
    RestorePoint stored = (RestorePoint) state.get(point.key()).orElseThrow();
    state.delete(stored.key());
    stored.indexRows().forEach(entry -> state.delete(entry.key()));
    state.add(counter(stored), stored.namespace(), -1);
    return stored;
  }

  private static void releaseSuccessors(Overlay state, RestorePoint removed) {
    if (removed instanceof FileVersion version) {
      version.names().forEach(it -> SuccessorTracker.release(state, version.namespace(), it));
    }
  }

  private static Counter.Kind counter(RestorePoint point) {
    return point instanceof Snapshot ? Counter.Kind.SNAPSHOTS : Counter.Kind.FILE_VERSIONS;
  }
}
