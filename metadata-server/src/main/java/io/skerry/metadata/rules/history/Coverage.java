package io.skerry.metadata.rules.history;

import io.skerry.metadata.model.Counter;
import io.skerry.metadata.model.RowKey;
import io.skerry.metadata.model.RowRange;
import io.skerry.metadata.model.Table;
import io.skerry.metadata.model.history.FileVersion;
import io.skerry.metadata.model.history.HistoryRow;
import io.skerry.metadata.model.history.RestorePoint;
import io.skerry.metadata.model.history.Snapshot;
import io.skerry.metadata.rules.generation.RestorePointLookup;
import io.skerry.metadata.state.StateReader;
import io.skerry.proto.types.InodeId;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Finds the newest restore point that covers an inode. It caches its results, so it is valid only
/// while no restore point is created or deleted. Not thread-safe.
public final class Coverage {
  private final StateReader state;
  private final int namespace;
  private final long end;
  private final Optional<RestorePoint> snapshot;
  private final boolean hasVersions;
  private final Map<Long, Optional<RestorePoint>> byFile = new TreeMap<>();

  private Coverage(StateReader state, int namespace, long end, Optional<Snapshot> snapshot) {
    this.state = state;
    this.namespace = namespace;
    this.end = end;
    this.snapshot = snapshot.map(RestorePoint.class::cast);
    this.hasVersions = state.counter(Counter.Kind.FILE_VERSIONS, namespace) > 0;
  }

  /// Considers all restore points of a namespace.
  public static Coverage of(StateReader state, int namespace) {
    return new Coverage(
        state, namespace, Long.MAX_VALUE, RestorePointLookup.newestSnapshot(state, namespace));
  }

  /// Considers the restore points older than a generation.
  public static Coverage before(StateReader state, int namespace, long generation) {
    return new Coverage(
        state,
        namespace,
        generation,
        RestorePointLookup.snapshotBefore(state, namespace, generation));
  }

  /// Returns the newest restore point that covers the inode that owns a key.
  public Optional<RestorePoint> newest(RowKey<?> key) {
    long inode = HistoryRow.inodeOf(key);
    return hasVersions && key.table() != Table.DENTRY
        ? byFile.computeIfAbsent(inode, this::newestOfFile)
        : newestSnapshot(inode);
  }

  /// Inode numbers only grow, so no older snapshot covers an inode that the newest does not.
  Optional<RestorePoint> newestSnapshot(long inode) {
    return snapshot.filter(it -> it.covers(inode));
  }

  private Optional<RestorePoint> newestOfFile(long inode) {
    InodeId id = new InodeId(inode);
    RowRange<FileVersion> older =
        FileVersion.of(namespace, id).after(FileVersion.key(namespace, id, end));
    return Stream.<RestorePoint>concat(
            state.scan(older, 1).stream(), newestSnapshot(inode).stream())
        .max(Comparator.comparingLong(RestorePoint::generation));
  }
}
