package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.file.LastWrite;
import io.skerry.metadata.model.file.ObjectVersion;
import io.skerry.metadata.model.history.DeletedRestorePoint;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.model.namespace.DirectoryQuota;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.rules.permission.HistoryPermissions;
import io.skerry.metadata.state.Overlay;
import io.skerry.proto.types.InodeId;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;

/// Finds, creates and deletes snapshots and file versions, each in constant time. Callers check
/// permissions, limits and the uniqueness of names. A deleted restore point disappears from all
/// lookups at once; its history rows are reclaimed in the background.
public final class RestorePoints {
  private RestorePoints() {}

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
    } while (RestorePointLookup.snapshotByView(state, namespace, view).isPresent());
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
            object,
            FileVersion.Charge.NONE);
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
          RestorePointLookup.snapshotBefore(state, namespace, point.generation())
              .map(Snapshot::generation)
              .orElse(0L);
      state.put(new Counter(Counter.Kind.NEWEST_SNAPSHOT, namespace, newest));
    }
  }

  private static void insert(Overlay state, RestorePoint point) {
    state.put(point);
    point.indexRows().forEach(state::put);
    state.add(counter(point), point.namespace(), 1);
    charge(state, point, 1);
  }

  private static RestorePoint remove(Overlay state, RestorePoint point) {
    RestorePoint stored = (RestorePoint) state.get(point.key()).orElseThrow();
    state.delete(stored.key());
    stored.indexRows().forEach(entry -> state.delete(entry.key()));
    state.add(counter(stored), stored.namespace(), -1);
    charge(state, stored, -1);
    return stored;
  }

  /// A quota directory may have been deleted since its version was charged.
  private static void charge(Overlay state, RestorePoint point, int sign) {
    if (point instanceof FileVersion version) {
      long bytes = sign * version.charge().bytes();
      for (long quota : version.charge().quotas()) {
        if (quota == FileVersion.Charge.NAMESPACE) {
          state.add(Counter.Kind.VERSION_BYTES, version.namespace(), bytes);
        } else {
          state
              .get(DirectoryQuota.key(version.namespace(), new InodeId(quota)))
              .ifPresent(
                  it -> state.put(it.withVersionBytes(Math.max(0, it.versionBytes() + bytes))));
        }
      }
    }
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
