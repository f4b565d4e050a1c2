package io.skerry.metadata.rules.generation;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.file.Inode;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.RestorePointIndex;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.model.history.VersionName;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.Name;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// Finds snapshots and file versions.
public final class RestorePointLookup {
  private RestorePointLookup() {}

  public static Optional<Snapshot> snapshotBefore(
      StateReader state, int namespace, long generation) {
    return state.scan(Snapshot.of(namespace).after(Snapshot.key(namespace, generation)), 1).stream()
        .findFirst();
  }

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
}
